package io.balsa.typed.internal.tree;

import java.util.ArrayList;
import java.util.List;

/** Packs entries that come in key order into new {@linkplain Leaf leaves}. */
final class LeafPacker {
    private final EntryCodec codec;
    private final long epoch;
    private final int targetSize;
    private final List<Subtree> leaves = new ArrayList<>();
    private final List<Slice> pending = new ArrayList<>();
    private int pendingSize;

    /** Creates a packer that ends a leaf once it has reached {@code targetSize}, or cannot take the next entry. */
    LeafPacker(EntryCodec codec, long epoch, int targetSize) {
        this.codec = codec;
        this.epoch = epoch;
        this.targetSize = targetSize;
    }

    /** Returns few leaves of similar sizes that hold {@code entries}. */
    static List<Subtree> packEvenly(List<Slice> entries, EntryCodec codec, long epoch) {
        long total = 0;
        for (final Slice entry : entries) {
            total += Leaf.sizeOfEntry(entry.length());
        }
        final long count = Math.max(1, Math.ceilDiv(total, Leaf.MAX_SIZE));
        final LeafPacker packer = new LeafPacker(codec, epoch, (int) Math.ceilDiv(total, count));
        for (final Slice entry : entries) {
            packer.add(entry);
        }
        return packer.finish();
    }

    /** Adds an entry, whose bytes must stay as they are until {@link #finish}. */
    void add(Slice entry) {
        final int size = Leaf.sizeOfEntry(entry.length());
        if (pendingSize >= targetSize || size > Leaf.MAX_SIZE - pendingSize) {
            endLeaf();
        }
        pending.add(entry);
        pendingSize += size;
    }

    List<Subtree> finish() {
        endLeaf();
        return leaves;
    }

    private void endLeaf() {
        if (!pending.isEmpty()) {
            final byte[] leaf = Leaf.of(pending, epoch);
            leaves.add(new Subtree(leaf, pending.size(), codec.key(leaf, 0)));
            pending.clear();
            pendingSize = 0;
        }
    }
}
