package exchange;

import java.util.LinkedHashMap;
import java.util.Map;

import io.balsa.raft.spi.StateHash;
import io.balsa.typed.TypedMachine;

/** Keeps the sums of {@link Tally} in an unsorted map, with a running hash that equals that of {@link HashedTally}. */
final class MapTally implements TypedMachine<Tally.Add, Long, Map<String, Long>> {
    private final Map<String, Long> sums = new LinkedHashMap<>();
    private long hash;

    @Override
    public Long apply(Tally.Add add) {
        return add(add.name(), add.amount());
    }

    private long add(String name, long amount) {
        final long nameHash = StateHash.of(name);
        if (sums.containsKey(name)) {
            hash -= StateHash.of(nameHash, sums.get(name));
        }
        final long sum = sums.merge(name, amount, Long::sum);
        hash += StateHash.of(nameHash, sum);
        return sum;
    }

    @Override
    public Map<String, Long> snapshot() {
        return new LinkedHashMap<>(sums);
    }

    @Override
    public void restore(Map<String, Long> state) {
        sums.clear();
        hash = 0;
        state.forEach(this::add);
    }

    @Override
    public long stateHash() {
        return hash == 0 ? 1 : hash; // 0 would mean "no hash"
    }
}
