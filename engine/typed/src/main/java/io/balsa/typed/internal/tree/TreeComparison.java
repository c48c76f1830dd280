package io.balsa.typed.internal.tree;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;

import io.balsa.typed.internal.codec.Differences;
import org.jspecify.annotations.Nullable;

/**
 * Finds the entries in which two frozen {@link PageTree}s differ. It walks both in key order, and skips each page that
 * both have next. A shared page that one side has had to open early costs only its first leaf: the other side opens it
 * too, and the two are level again at that leaf's end.
 */
public final class TreeComparison {
    /** Gets each difference, in key order. A value is null where its tree lacks the key. */
    @FunctionalInterface
    public interface Listener {
        void onChange(Object key, @Nullable Object before, @Nullable Object after);
    }

    private final Walk earlier;
    private final Walk later;
    private final Listener listener;

    private TreeComparison(PageTree earlier, PageTree later, Listener listener) {
        this.earlier = new Walk(earlier);
        this.later = new Walk(later);
        this.listener = listener;
    }

    /** Compares two trees of the same types, and returns how many pages that has opened. */
    public static int compare(PageTree earlier, PageTree later, Listener listener) {
        final TreeComparison comparison = new TreeComparison(earlier, later, listener);
        while (!comparison.earlier.isAtEnd() || !comparison.later.isAtEnd()) {
            comparison.step();
        }
        return comparison.earlier.openedPages + comparison.later.openedPages;
    }

    private void step() {
        final Page one = earlier.nextPage();
        final Page other = later.nextPage();
        if (one != null && other != null && one.content == other.content) {
            earlier.pages.pop();
            later.pages.pop();
        } else if (one != null && (other == null || one.height >= other.height)) {
            earlier.open(); // the higher page first, since the lower one may be a part of it
        } else if (other != null) {
            later.open();
        } else if (earlier.isAtEnd()) {
            reportAdded();
        } else if (later.isAtEnd()) {
            reportRemoved();
        } else if (earlier.hasBytesOf(later)) {
            earlier.slot++;
            later.slot++;
        } else {
            compareEntries();
        }
    }

    private void compareEntries() {
        final Object oldKey = earlier.key();
        final Object key = later.key();
        final int sign = KeyOrder.compare(oldKey, key);
        if (sign > 0) {
            reportAdded();
        } else if (sign < 0 || differ(oldKey, key)) {
            reportRemoved();
        } else {
            final Object before = earlier.value();
            final Object after = later.value();
            // Equal digests prove nothing. Different ones show what the equals of a set's elements may hide.
            if (earlier.digest() != later.digest() || differ(before, after)) {
                listener.onChange(key, before, after);
            }
            earlier.slot++;
            later.slot++;
        }
    }

    private static boolean differ(Object one, Object other) {
        return Differences.first(one, other, "") != null;
    }

    private void reportAdded() {
        listener.onChange(later.key(), null, later.value());
        later.slot++;
    }

    private void reportRemoved() {
        listener.onChange(earlier.key(), earlier.value(), null);
        earlier.slot++;
    }

    /** Holds a branch, or at height 0 a leaf. */
    private record Page(Object content, int height) {}

    /** Holds what is left of one tree: the entries of an open leaf from {@code slot} on, and then whole pages. */
    private static final class Walk {
        private final EntryCodec codec;
        private final Deque<Page> pages = new ArrayDeque<>();
        private byte[] leaf = Leaf.EMPTY;
        private int slot;
        private int openedPages;

        Walk(PageTree tree) {
            codec = tree.codec;
            int height = 0;
            for (Object page = tree.root(); page instanceof Branch branch; page = branch.children[0]) {
                height++;
            }
            pages.push(new Page(tree.root(), height));
        }

        boolean isAtEnd() {
            return slot == Leaf.count(leaf) && pages.isEmpty();
        }

        /** Returns null if an entry comes next, or nothing. */
        @Nullable
        Page nextPage() {
            return slot < Leaf.count(leaf) ? null : pages.peek();
        }

        void open() {
            final Page page = pages.pop();
            openedPages++;
            if (page.content instanceof Branch branch) {
                for (int index = branch.children.length - 1; index >= 0; index--) {
                    pages.push(new Page(branch.children[index], page.height - 1));
                }
            } else {
                leaf = (byte[]) page.content;
                slot = 0;
            }
        }

        boolean hasBytesOf(Walk other) {
            return Arrays.equals(leaf, Leaf.start(leaf, slot), Leaf.valueEnd(leaf, slot),
                other.leaf, Leaf.start(other.leaf, other.slot), Leaf.valueEnd(other.leaf, other.slot));
        }

        Object key() {
            return codec.key(leaf, slot);
        }

        Object value() {
            return codec.value(leaf, slot);
        }

        long digest() {
            return Leaf.digest(leaf, slot);
        }
    }
}
