package io.balsa.typed;

import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.Versioned;
import org.pcollections.TreePVector;

/** Lists the parcels that it has received. Their contents make the log long while the state stays small. */
final class Depot implements TypedMachine<Depot.Parcel, Integer, Depot.State>, Versioned {
    /** So many parcels fill 65 MiB of the log, which is enough for a snapshot at the stop. */
    static final int LONG_LOG = 130;
    static final int PARCEL_BYTES = 512 << 10;

    record Parcel(int number, byte[] contents) {
        /** Its contents are zeros, which a packed directory leaves out. */
        static Parcel of(int number) {
            return new Parcel(number, new byte[PARCEL_BYTES]);
        }
    }

    record State(TreePVector<Integer> numbers, long bytes) {
    }

    /** Counts the parcels that came from the log, so a snapshot leaves it out. */
    int applied;
    int version;
    private State state = new State(TreePVector.empty(), 0);

    @Override
    public int newestVersion() {
        return 1;
    }

    @Override
    public void onVersion(int from, int to) {
        version = to;
    }

    @Override
    public Integer apply(Parcel parcel) {
        applied++;
        state = new State(state.numbers().plus(parcel.number()), state.bytes() + parcel.contents().length);
        return state.numbers().size();
    }

    @Override
    public long stateHash() {
        return StateHash.of(state.numbers().size(), state.bytes());
    }

    @Override
    public State snapshot() {
        return state;
    }

    @Override
    public void restore(State restored) {
        state = restored;
    }
}
