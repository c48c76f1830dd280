package locks;

import java.util.List;
import java.util.Objects;

import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.Timed;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateIndex;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedMachine;

/** Grants each name to one caller at a time, until its timer fires. */
public final class Locks implements TypedMachine<Locks.Acquire, Boolean, Locks.State>, Timed {
    public record Acquire(String name, int millis) { public Acquire { Objects.requireNonNull(name); } }
    public record State(long now, FrozenMap<String, Long> ends) {}

    private long now;
    private final StateMap<String, Long> ends = StateMap.of(String.class, Long.class);
    private final StateIndex<Long, String> timers = ends.index(Long.class, (name, end) -> List.of(end));

    @Override public Boolean apply(Acquire acquire) {
        if (acquire.millis() <= 0 || ends.containsKey(acquire.name())) {
            return false;
        }
        ends.put(acquire.name(), now + acquire.millis());
        return true;
    }

    @Override public void onTime(long index, long millis) {
        now = millis;
        while (!timers.isEmpty() && timers.getFirst().indexKey() <= now) {
            ends.remove(timers.getFirst().key());
        }
    }
    @Override public long now() { return now; }
    @Override public long wakeAt() { return timers.isEmpty() ? NEVER : timers.getFirst().indexKey(); }
    @Override public boolean countsLifetimes() { return true; }

    @Override public long stateHash() { return StateHash.of(now, ends.hash()); }
    @Override public State snapshot() { return new State(now, ends.freeze()); }
    @Override public void restore(State state) {
        now = state.now();
        ends.restore(state.ends());
    }
}
