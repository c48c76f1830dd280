package heartbeats;

import java.util.Objects;

import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.Timed;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import io.balsa.typed.TypedMachine;

/** Lists the workers that send heartbeats. After an outage of the group, each worker gets a new period. */
public final class Workers implements TypedMachine<Workers.Heartbeat, Boolean, Workers.State>, Timed {
    public record Heartbeat(String worker) { public Heartbeat { Objects.requireNonNull(worker); } }
    public record State(long now, FrozenMap<String, Long> ends) {}

    static final long TICK = 1_000;
    static final long PERIOD = 6 * TICK;

    private long now;
    private final StateMap<String, Long> ends = StateMap.of(String.class, Long.class);

    /** Returns whether the worker was listed already. */
    @Override public Boolean apply(Heartbeat beat) { return ends.put(beat.worker(), now + PERIOD) != null; }

    @Override public void onTime(long index, long millis) {
        if (millis - now > 3 * TICK) { // a group that serves tells the time at each tick
            ends.replaceAll((worker, end) -> millis + PERIOD);
        } else if (millis / TICK > now / TICK) {
            ends.values().removeIf(end -> end <= millis);
        }
        now = millis;
    }
    @Override public long wakeAt() { return ends.isEmpty() ? NEVER : (now / TICK + 1) * TICK; }
    @Override public boolean countsLifetimes() { return true; }
    @Override public long now() { return now; }

    @Override public long stateHash() { return StateHash.of(now, ends.hash()); }
    @Override public State snapshot() { return new State(now, ends.freeze()); }
    @Override public void restore(State state) {
        now = state.now();
        ends.restore(state.ends());
    }
}
