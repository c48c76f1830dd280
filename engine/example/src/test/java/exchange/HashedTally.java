package exchange;

import io.balsa.raft.spi.StateHash;
import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** Adds a state hash to {@link PersistentTally}. It walks all entries, so it also checks a running hash. */
final class HashedTally implements TypedMachine<Tally.Add, Long, TreePMap<String, Long>> {
    private final PersistentTally tally = new PersistentTally();

    @Override
    public Long apply(Tally.Add add) {
        return tally.apply(add);
    }

    @Override
    public TreePMap<String, Long> snapshot() {
        return tally.snapshot();
    }

    @Override
    public void restore(TreePMap<String, Long> state) {
        tally.restore(state);
    }

    @Override
    public long stateHash() {
        final long sum = tally.sums.entrySet().stream()
            .mapToLong(entry -> StateHash.of(StateHash.of(entry.getKey()), entry.getValue())).sum();
        return sum == 0 ? 1 : sum;
    }
}
