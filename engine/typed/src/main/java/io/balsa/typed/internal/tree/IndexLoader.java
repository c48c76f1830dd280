package io.balsa.typed.internal.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

import io.balsa.typed.internal.codec.CborOutput;
import org.jspecify.annotations.Nullable;

/**
 * Builds the tree of an {@link Index} by a merge sort. It sorts runs of entries into leaves, which a {@link RunMerge}
 * drops as it goes, so it needs little more heap than its result. Entries must come in the order of the map: the sort
 * is stable, and never compares the map's keys.
 */
final class IndexLoader {
    private static final int PLACE_BITS = 14;
    /** Keeps the objects of one run within the processor's cache, and lets them die young. */
    static final int RUN_ENTRIES = 1 << PLACE_BITS;
    /** Ends a run of long keys earlier, for the same reasons. */
    private static final int RUN_BYTES = 1 << 20;
    /** No search meets the leaves of a run, so they are large, which leaves the collector fewer objects to move. */
    private static final int RUN_LEAF_BYTES = 4 << 10;

    private final PageTree tree;
    /** The index keys of the open run. An entry's <i>place</i> is its position here. */
    private final List<Object> keys = new ArrayList<>();
    /** The entries of the open run. That of a place lies from its offset to just before the next. */
    private final CborOutput entries = new CborOutput(64, 1);
    private int[] offsets = new int[8];
    /** The head of each key, taken while that is in the cache. The first {@code staleHeads} skip too long a prefix. */
    private long[] heads = new long[offsets.length];
    private int staleHeads;
    private final List<Deque<byte[]>> runs = new ArrayList<>();
    /** The first index key, if it is a text. All keys so far begin with {@code prefixLength} of its characters. */
    private @Nullable String firstText;
    private int prefixLength;
    private int size;

    IndexLoader(EntryCodec codec) {
        tree = PageTree.forLoading(codec);
    }

    /** Prepares for an {@link #add}. It may sort, and so throw whatever a key's {@code compareTo} does. */
    void makeRoom() {
        if (keys.size() == RUN_ENTRIES || entries.length() >= RUN_BYTES) {
            endRun();
        } else if (keys.size() + 1 == offsets.length) {
            offsets = Arrays.copyOf(offsets, 2 * offsets.length);
            heads = Arrays.copyOf(heads, offsets.length);
        }
    }

    /**
     * Adds an index key of the map's entry at {@code slot}, whose key it copies as bytes.
     *
     * @throws IllegalArgumentException if the index key would not come back equal
     */
    void add(Object indexKey, byte[] leaf, int slot) {
        tree.codec.keys().shape().writePresent(indexKey, entries);
        final int keyLength = entries.length() - offsets[keys.size()];
        entries.putAll(leaf, Leaf.start(leaf, slot), Leaf.valueStart(leaf, slot));
        Leaf.endEntry(entries, keyLength, 0);
        if (indexKey instanceof String text) {
            shortenPrefix(text);
        }
        heads[keys.size()] = Heads.of(indexKey, prefixLength);
        keys.add(indexKey);
        offsets[keys.size()] = entries.length();
        size = Math.incrementExact(size);
    }

    private void shortenPrefix(String text) {
        if (firstText == null) {
            firstText = text;
            prefixLength = text.length();
        }
        final int common = Heads.commonLength(firstText, text, prefixLength);
        if (common < prefixLength) {
            prefixLength = common;
            staleHeads = keys.size();
        }
    }

    /** Returns a frozen tree of the entries. */
    PageTree build() {
        endRun();
        final LeafPacker packer = new LeafPacker(tree.codec, tree.epoch(), TreeLoader.TARGET_SIZE);
        new RunMerge(tree.codec.keys(), prefixLength, runs).passTo(packer);
        tree.replaceBy(Branch.rootOf(packer.finish(), tree.epoch()), size, 0, 1);
        return tree.freeze();
    }

    private void endRun() {
        final Deque<byte[]> leaves = new ArrayDeque<>();
        final List<Slice> pending = new ArrayList<>();
        final long[] items = sortedItems();
        int pendingBytes = 0;
        for (int at = 0; at < items.length; at++) {
            final int place = placeOf(items[at]);
            pending.add(new Slice(entries.buffer(), offsets[place], offsets[place + 1]));
            pendingBytes += offsets[place + 1] - offsets[place];
            if (pendingBytes >= RUN_LEAF_BYTES || at == items.length - 1) {
                leaves.add(Leaf.of(pending, tree.epoch()));
                pending.clear();
                pendingBytes = 0;
            }
        }
        runs.add(leaves);
        keys.clear();
        entries.rewind();
        staleHeads = 0;
    }

    /**
     * Returns an <i>item</i> for each entry of the run, in order. It has the entry's place in its low bits, and above
     * them what fits of its head. So a sort of numbers does most of the work.
     */
    private long[] sortedItems() {
        final long[] items = new long[keys.size()];
        long least = Long.MAX_VALUE;
        long greatest = Long.MIN_VALUE;
        for (int place = 0; place < items.length; place++) {
            items[place] = place < staleHeads ? Heads.of(keys.get(place), prefixLength) : heads[place];
            least = Math.min(least, items[place]);
            greatest = Math.max(greatest, items[place]);
        }
        final int droppedBits = Math.max(0, PLACE_BITS + 1 - Long.numberOfLeadingZeros(greatest - least));
        for (int place = 0; place < items.length; place++) {
            items[place] = (items[place] - least) >>> droppedBits << PLACE_BITS | place;
        }
        Arrays.sort(items);
        int from = 0;
        for (int to = 1; to <= items.length; to++) {
            if (to == items.length || items[to] >>> PLACE_BITS != items[from] >>> PLACE_BITS) {
                sortByKeys(items, from, to);
                from = to;
            }
        }
        return items;
    }

    /** Sorts items that their heads do not tell apart. Often their keys are equal, so that they are in order. */
    private void sortByKeys(long[] items, int from, int to) {
        int sorted = from + 1;
        while (sorted < to && compareKeys(items[sorted - 1], items[sorted]) <= 0) {
            sorted++;
        }
        if (sorted < to) {
            final Long[] boxes = new Long[to - from];
            Arrays.setAll(boxes, at -> items[from + at]);
            Arrays.sort(boxes, this::compareKeys);
            for (int at = from; at < to; at++) {
                items[at] = boxes[at - from];
            }
        }
    }

    private int compareKeys(long one, long other) {
        return KeyOrder.compare(keys.get(placeOf(one)), keys.get(placeOf(other)));
    }

    private static int placeOf(long item) {
        return (int) item & (RUN_ENTRIES - 1);
    }
}
