package exchange;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.balsa.raft.spi.StateHash;
import io.balsa.typed.TypedMachine;
import org.agrona.collections.Object2IntHashMap;

/** Keeps the sums of {@link Tally} with a copy on write of its own, as services did before they had a StateMap. */
public final class LargeTally implements TypedMachine<Tally.Add, Long, Map<String, Long>> {
    private static final int PART_BITS = 12;
    private static final int ABSENT = -1;

    private final Part[] parts = new Part[1 << PART_BITS];
    private final BitSet sharedSlots = new BitSet();
    private final BitSet sharedSums = new BitSet();
    private long hash;

    public LargeTally() {
        restore(Map.of());
    }

    /** Returns the sum of a name, or null. Call it within a {@code read} or a query. */
    public Long sum(String name) {
        return parts[partOf(name)].sum(name);
    }

    @Override
    public Long apply(Tally.Add add) {
        return add(add.name(), add.amount());
    }

    private long add(String name, long amount) {
        final int at = partOf(name);
        if (sharedSums.get(at)) {
            parts[at] = new Part(parts[at].slots, parts[at].sums.clone());
            sharedSums.clear(at);
        }
        final Part part = parts[at];
        final long nameHash = StateHash.of(name);
        int slot = part.slots.getValue(name);
        if (slot == ABSENT) {
            if (sharedSlots.get(at)) {
                part.slots = new Object2IntHashMap<>(part.slots);
                sharedSlots.clear(at);
            }
            slot = part.append(name);
        } else {
            hash -= StateHash.of(nameHash, part.sums[slot]);
        }
        part.sums[slot] += amount;
        hash += StateHash.of(nameHash, part.sums[slot]);
        return part.sums[slot];
    }

    @Override
    public Map<String, Long> snapshot() {
        sharedSlots.set(0, parts.length);
        sharedSums.set(0, parts.length);
        return new Frozen(parts.clone());
    }

    @Override
    public void restore(Map<String, Long> state) {
        // A view may still hold the old parts.
        Arrays.setAll(parts, at -> new Part(new Object2IntHashMap<>(ABSENT), new long[4]));
        sharedSlots.clear();
        sharedSums.clear();
        hash = 0;
        state.forEach(this::add);
    }

    @Override
    public long stateHash() {
        return hash == 0 ? 1 : hash; // 0 would mean "no hash"
    }

    private static int partOf(String name) {
        return (name.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - PART_BITS); // a String's is equal in all JVMs
    }

    /** Maps names to slots of an array. So every long is a legal sum, and a copy of the sums holds no references. */
    private static final class Part {
        Object2IntHashMap<String> slots;
        long[] sums;

        Part(Object2IntHashMap<String> slots, long[] sums) {
            this.slots = slots;
            this.sums = sums;
        }

        int append(String name) {
            final int slot = slots.size();
            slots.put(name, slot);
            if (slot == sums.length) {
                sums = Arrays.copyOf(sums, slot + slot / 2);
            }
            return slot;
        }

        Long sum(String name) {
            final int slot = slots.getValue(name);
            return slot == ABSENT ? null : sums[slot];
        }

        /** Returns the entries by name, since the order of a hash map depends on its history. */
        Stream<Map.Entry<String, Long>> entries() {
            final Stream.Builder<Map.Entry<String, Long>> entries = Stream.builder();
            // Agrona reuses a map's iterator, so two views would share it.
            slots.forEachInt((name, slot) -> entries.add(Map.entry(name, sums[slot])));
            return entries.build().sorted(Map.Entry.comparingByKey());
        }
    }

    /** Shows frozen parts as one read-only map. Its iterator holds the entries of one part at a time. */
    private static final class Frozen extends AbstractMap<String, Long> {
        private final Part[] parts;

        Frozen(Part[] parts) {
            this.parts = parts;
        }

        @Override
        public Long get(Object key) {
            return key instanceof String name ? parts[partOf(name)].sum(name) : null;
        }

        @Override
        public boolean containsKey(Object key) {
            return get(key) != null;
        }

        @Override
        public Set<Entry<String, Long>> entrySet() {
            return new AbstractSet<>() {
                @Override
                public Iterator<Entry<String, Long>> iterator() {
                    return Arrays.stream(parts).flatMap(Part::entries).iterator();
                }

                @Override
                public int size() {
                    return Arrays.stream(parts).mapToInt(part -> part.slots.size()).sum();
                }
            };
        }
    }
}
