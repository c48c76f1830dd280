package io.balsa.benchmarks.rig.peers;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import org.agrona.collections.Object2IntHashMap;

/**
 * Keeps the sums in place, with the layout of the manual's {@code LargeTally}. That class lies in a project outside
 * this build, so a change of its layout belongs here too. The views differ: this one sorts a part's names and looks up
 * their sums, where {@code LargeTally} sorts the entries.
 */
final class CopyOnWriteSums implements Sums<Map<String, Long>> {
    private static final int PART_BITS = 12;
    private static final int ABSENT = -1;

    private final Part[] parts = new Part[1 << PART_BITS];
    private final BitSet sharedSlots = new BitSet();
    private final BitSet sharedSums = new BitSet();

    CopyOnWriteSums() {
        clear();
    }

    private void clear() {
        sharedSlots.clear();
        sharedSums.clear();
        Arrays.setAll(parts, at -> new Part(new Object2IntHashMap<>(8, 0.65f, ABSENT, false), new long[4]));
    }

    @Override
    public void add(String name, long amount) {
        final int at = (name.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - PART_BITS);
        if (sharedSums.get(at)) {
            parts[at] = new Part(parts[at].slots, parts[at].sums.clone());
            sharedSums.clear(at);
        }
        final int found = parts[at].slots.getValue(name);
        final int slot = found == ABSENT ? append(at, name) : found;
        parts[at].sums[slot] += amount;
    }

    private int append(int at, String name) {
        final Part part = parts[at];
        if (sharedSlots.get(at)) {
            part.slots = new Object2IntHashMap<>(part.slots);
            sharedSlots.clear(at);
        }
        final int slot = part.slots.size();
        part.slots.put(name, slot);
        if (slot == part.sums.length) {
            part.sums = Arrays.copyOf(part.sums, slot + slot / 2);
        }
        return slot;
    }

    @Override
    public Map<String, Long> freeze() {
        sharedSlots.set(0, parts.length);
        sharedSums.set(0, parts.length);
        final Entries entries = new Entries(List.of(parts));
        return new AbstractMap<>() {
            @Override
            public Set<Entry<String, Long>> entrySet() {
                return entries;
            }
        };
    }

    @Override
    public long restore(Map<String, Long> state) {
        clear();
        state.forEach(this::add);
        return SumType.NUMBER.total(state);
    }

    private static final class Part {
        Object2IntHashMap<String> slots;
        long[] sums;

        Part(Object2IntHashMap<String> slots, long[] sums) {
            this.slots = slots;
            this.sums = sums;
        }

        Stream<Map.Entry<String, Long>> entries() {
            return slots.keySet().stream().sorted().map(name -> Map.entry(name, sums[slots.getValue(name)]));
        }
    }

    private static final class Entries extends AbstractSet<Map.Entry<String, Long>> {
        private final List<Part> parts;

        Entries(List<Part> parts) {
            this.parts = parts;
        }

        @Override
        public Iterator<Map.Entry<String, Long>> iterator() {
            return parts.stream().flatMap(Part::entries).iterator();
        }

        @Override
        public int size() {
            return parts.stream().mapToInt(part -> part.slots.size()).sum();
        }
    }
}
