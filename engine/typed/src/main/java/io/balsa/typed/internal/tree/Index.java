package io.balsa.typed.internal.tree;

import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;

import io.balsa.typed.internal.codec.DigestWalk;
import io.balsa.typed.internal.codec.Shape;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one index of a map in a {@link PageTree} of its own. An entry of that tree has an index key as its key, the
 * map's key as its value, and no digest. The index does not remember which keys an entry of the map has; it asks its
 * function again.
 */
final class Index {
    private static final Object[] NO_KEYS = {};

    final PageTree tree;
    private final String name;
    private final IndexFunction function;
    private int lastEntryLength;

    /** Adds one entry to an index, or removes it. */
    record Step(Index index, IndexKey entry, boolean adds) {
        void apply() {
            index.write(entry, adds);
        }

        void undo() {
            index.write(entry, !adds);
        }
    }

    Index(EntryCodec map, EntryType keys, BiFunction<Object, Object, ? extends @Nullable Collection<?>> function) {
        tree = new PageTree(EntryCodec.ofIndex(keys, map.keys()));
        name = "the index by " + keys.raw().getSimpleName() + " of " + map.name();
        this.function = IndexFunction.of(name, keys.raw(), function);
    }

    /** Appends the steps that follow a change of an entry's value, and changes nothing. Null stands for no entry. */
    void plan(Object key, @Nullable Object before, @Nullable Object after, List<Step> steps) {
        final Object[] old = before == null ? NO_KEYS : function.keysOf(key, before);
        final Object[] next = after == null ? NO_KEYS : function.keysOf(key, after);
        int left = 0;
        int right = 0;
        while (left < old.length || right < next.length) {
            final int sign = left == old.length ? 1
                : right == next.length ? -1 : KeyOrder.compare(old[left], next[right]);
            // A key that only compares as equal is replaced, since a restore would give the new one.
            final boolean stays = sign == 0 && isStoredAlike(old[left], next[right]);
            if (sign <= 0 && !stays) {
                steps.add(new Step(this, IndexKey.of(old[left], key), false));
            }
            if (sign >= 0 && !stays) {
                steps.add(new Step(this, IndexKey.of(next[right], key), true));
            }
            left += sign <= 0 ? 1 : 0;
            right += sign >= 0 ? 1 : 0;
        }
    }

    /** Asks the digests of two keys that compare as equal, since a key's own {@code equals} may ignore as much. */
    private boolean isStoredAlike(Object one, Object other) {
        final Shape shape = tree.codec.keys().shape();
        return tree.codec.order() != KeyOrder.DECODED
            || shape.digestPresent(one, DigestWalk.NONE) == shape.digestPresent(other, DigestWalk.NONE);
    }

    /** Returns a frozen tree that indexes the entries of {@code map}. */
    PageTree build(PageTree map) {
        final IndexLoader loader = new IndexLoader(tree.codec);
        for (int rank = 0; rank < map.size();) {
            final byte[] leaf = map.at(rank).leaf();
            for (int slot = 0; slot < Leaf.count(leaf); slot++, rank++) {
                final Object key = map.codec.key(leaf, slot);
                for (final Object indexKey : function.keysOf(key, map.codec.value(leaf, slot))) {
                    loader.makeRoom();
                    try {
                        loader.add(indexKey, leaf, slot);
                    } catch (IllegalArgumentException e) {
                        throw refusal(e);
                    }
                }
            }
        }
        return loader.build();
    }

    private void write(IndexKey entry, boolean adds) {
        final Position at = tree.find(entry);
        if (at.isFound() == adds) {
            throw new IllegalStateException("the function of " + name + " gives other keys for an entry"
                + " than it did before; let it depend on key and value alone");
        }
        tree.write(at, adds ? encode(entry.indexKey(), entry.key()) : null);
    }

    private Slice encode(Object indexKey, Object key) {
        try {
            final Slice entry = tree.codec.encodeWithoutDigest(indexKey, key, lastEntryLength);
            lastEntryLength = Math.min(entry.length(), PageTree.MAX_GUESSED_LENGTH);
            return entry;
        } catch (IllegalArgumentException e) {
            throw refusal(e);
        }
    }

    private IllegalArgumentException refusal(IllegalArgumentException cause) {
        return new IllegalArgumentException("a key cannot be kept in " + name + ": " + cause.getMessage(), cause);
    }
}
