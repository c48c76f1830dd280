package locks;

import static java.util.Comparator.comparingLong;

import java.util.Objects;
import java.util.TreeSet;

import io.balsa.raft.spi.Timed;
import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** Grants each name to one caller at a time, until its timer fires. */
public final class Locks implements TypedMachine<Locks.Acquire, Boolean, Locks.State>, Timed {
    public record Acquire(String name, int millis) { public Acquire { Objects.requireNonNull(name); } }
    public record State(long now, TreePMap<String, Long> ends) {}
    private record Timer(long end, String name) {}

    private long now;
    private TreePMap<String, Long> ends = TreePMap.empty();
    private final TreeSet<Timer> timers = new TreeSet<>(comparingLong(Timer::end).thenComparing(Timer::name));

    @Override public Boolean apply(Acquire acquire) {
        if (acquire.millis() <= 0 || ends.containsKey(acquire.name())) {
            return false;
        }
        ends = ends.plus(acquire.name(), now + acquire.millis());
        timers.add(new Timer(now + acquire.millis(), acquire.name()));
        return true;
    }

    @Override public void onTime(long index, long millis) {
        now = millis;
        while (!timers.isEmpty() && timers.first().end() <= now) {
            ends = ends.minus(timers.removeFirst().name());
        }
    }
    @Override public long now() { return now; }
    @Override public long wakeAt() { return timers.isEmpty() ? NEVER : timers.first().end(); }
    @Override public boolean countsLifetimes() { return true; }

    @Override public State snapshot() { return new State(now, ends); }
    @Override public void restore(State state) {
        now = state.now();
        ends = state.ends();
        timers.clear();
        ends.forEach((name, end) -> timers.add(new Timer(end, name)));
    }
}
