package exchange;

import exchange.Tally.Add;
import io.balsa.typed.TypedMachine;
import org.pcollections.TreePMap;

/** Keeps the sums of {@link Tally} in a persistent map, without a hash. */
final class PersistentTally implements TypedMachine<Add, Long, TreePMap<String, Long>> {
    TreePMap<String, Long> sums = TreePMap.empty();

    @Override public Long apply(Add add) {
        sums = sums.plus(add.name(), sums.getOrDefault(add.name(), 0L) + add.amount());
        return sums.get(add.name());
    }
    @Override public TreePMap<String, Long> snapshot() { return sums; }
    @Override public void restore(TreePMap<String, Long> state) { sums = state; }
}
