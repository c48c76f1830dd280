package io.balsa.typed.internal.tree;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Builds the tree of an {@link Index} by a merge sort. It sorts runs of entries into leaves, and drops each leaf of a
 * run once it is merged, so it needs little more heap than its result. Entries must come in the order of the map: the
 * sort is stable, and never compares the map's keys.
 */
final class IndexLoader {
    /** Keeps the objects of one run within the processor's cache, and lets them die young. */
    static final int RUN_ENTRIES = 1 << 13;

    private final PageTree tree;
    private final List<Item> pending = new ArrayList<>();
    private final List<List<Subtree>> runs = new ArrayList<>();
    private int size;

    private record Item(long head, Object indexKey, Slice entry) implements Comparable<Item> {
        Item(Object indexKey, Slice entry) {
            this(Heads.of(indexKey, 0), indexKey, entry);
        }

        @Override
        public int compareTo(Item other) {
            return head == other.head ? KeyOrder.compare(indexKey, other.indexKey) : Long.compare(head, other.head);
        }
    }

    /** Walks one sorted run. */
    private final class Run implements Comparable<Run> {
        private final int number;
        private final Deque<Subtree> leaves;
        private int slot;
        private Item item;

        Run(int number, List<Subtree> leaves) {
            this.number = number;
            this.leaves = new ArrayDeque<>(leaves);
            item = read();
        }

        /** Moves to the next entry, and returns false if there is none. */
        boolean advance() {
            if (++slot == leaves.getFirst().size()) {
                leaves.removeFirst();
                slot = 0;
            }
            if (leaves.isEmpty()) {
                return false;
            }
            item = read();
            return true;
        }

        private Item read() {
            final byte[] leaf = (byte[]) leaves.getFirst().page();
            return new Item(tree.codec.keys().read(leaf, Leaf.start(leaf, slot)), Leaf.entry(leaf, slot));
        }

        @Override
        public int compareTo(Run other) {
            final int sign = item.compareTo(other.item);
            return sign != 0 ? sign : number - other.number;
        }
    }

    IndexLoader(EntryCodec codec) {
        tree = PageTree.forLoading(codec);
    }

    void add(Object indexKey, Slice entry) {
        if (pending.size() == RUN_ENTRIES) {
            endRun();
        }
        pending.add(new Item(indexKey, entry));
        size = Math.incrementExact(size);
    }

    /** Returns a frozen tree of the entries. */
    PageTree build() {
        endRun();
        tree.replaceBy(Branch.rootOf(runs.size() == 1 ? runs.getFirst() : merge(), tree.epoch()), size, 0, 1);
        return tree.freeze();
    }

    private void endRun() {
        pending.sort(null);
        final LeafPacker packer = newPacker();
        for (final Item item : pending) {
            packer.add(item.entry());
        }
        runs.add(packer.finish());
        pending.clear();
    }

    private List<Subtree> merge() {
        final PriorityQueue<Run> open = new PriorityQueue<>(runs.size());
        while (!runs.isEmpty()) {
            open.add(new Run(runs.size(), runs.removeLast()));
        }
        final LeafPacker packer = newPacker();
        while (!open.isEmpty()) {
            final Run run = open.remove();
            final Run next = open.peek();
            boolean hasMore;
            do {
                packer.add(run.item.entry());
                hasMore = run.advance();
            } while (hasMore && (next == null || run.compareTo(next) < 0));
            if (hasMore) {
                open.add(run);
            }
        }
        return packer.finish();
    }

    private LeafPacker newPacker() {
        return new LeafPacker(tree.codec, tree.epoch(), TreeLoader.TARGET_SIZE);
    }
}
