package locks;

import java.util.Objects;

import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.Timed;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedMachine;

/** Grants each name to one caller at a time, until its timer fires. */
public final class Locks implements TypedMachine<Locks.Acquire, Boolean, Locks.State>, Timed {
    public record Acquire(String name, int millis) { public Acquire { Objects.requireNonNull(name); } }
    public record State(long now, FrozenMap<String, Long> ends) {}
    private record Timer(long end, String name) implements Comparable<Timer> {
        @Override public int compareTo(Timer other) {
            return end != other.end ? Long.compare(end, other.end) : name.compareTo(other.name);
        }
    }

    private long now;
    private final StateMap<String, Long> ends = StateMap.of(String.class, Long.class);
    private final StateMap<Timer, Boolean> timers = StateMap.of(Timer.class, Boolean.class); // serves as a set

    @Override public Boolean apply(Acquire acquire) {
        if (acquire.millis() <= 0 || ends.containsKey(acquire.name())) {
            return false;
        }
        ends.put(acquire.name(), now + acquire.millis());
        timers.put(new Timer(now + acquire.millis(), acquire.name()), true);
        return true;
    }

    @Override public void onTime(long index, long millis) {
        now = millis;
        while (!timers.isEmpty() && timers.firstKey().end() <= now) {
            ends.remove(timers.pollFirstEntry().getKey().name());
        }
    }
    @Override public long now() { return now; }
    @Override public long wakeAt() { return timers.isEmpty() ? NEVER : timers.firstKey().end(); }
    @Override public boolean countsLifetimes() { return true; }

    @Override public long stateHash() { return StateHash.of(now, ends.hash()); }
    @Override public State snapshot() { return new State(now, ends.freeze()); }
    @Override public void restore(State state) {
        now = state.now();
        ends.restore(state.ends());
        timers.clear();
        ends.forEach((name, end) -> timers.put(new Timer(end, name), true));
    }
}
