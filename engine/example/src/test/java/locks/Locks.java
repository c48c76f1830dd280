package locks;

import java.util.Objects;

import io.balsa.raft.spi.Timed;
import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** Grants each name to one caller at a time, until its timer fires. */
public final class Locks implements TypedMachine<Locks.Acquire, Boolean, Locks.State>, Timed {
    public record Acquire(String name, int millis) { public Acquire { Objects.requireNonNull(name); } }
    public record State(long now, TreePMap<String, Long> ends) {}

    private long now;
    private TreePMap<String, Long> ends = TreePMap.empty();

    @Override public Boolean apply(Acquire acquire) {
        if (acquire.millis() <= 0 || ends.containsKey(acquire.name())) {
            return false;
        }
        ends = ends.plus(acquire.name(), now + acquire.millis());
        return true;
    }

    @Override public void onTime(long index, long millis) {
        now = millis;
        ends = ends.minusAll(ends.keySet().stream().filter(name -> ends.get(name) <= now).toList());
    }
    @Override public long now() { return now; }
    @Override public long wakeAt() { return ends.values().stream().min(Long::compare).orElse(NEVER); }
    @Override public boolean countsLifetimes() { return true; }

    @Override public State snapshot() { return new State(now, ends); }
    @Override public void restore(State state) {
        now = state.now();
        ends = state.ends();
    }
}
