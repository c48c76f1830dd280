package io.balsa.typed;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/** Holds the children of an inner page of a {@link PageTree}. Their number is fixed, so a split makes new branches. */
final class Branch {
    /** The width of a child's index in the path of a {@link Position}. */
    static final int INDEX_BITS = 6;
    static final int MAX_CHILDREN = 1 << INDEX_BITS;
    /** A branch with fewer children is joined with a neighbour. */
    static final int MIN_CHILDREN = MAX_CHILDREN / 4;

    /** Either all are branches, or all are leaves. */
    final Object[] children;
    /**
     * The first key below each child, and null for child 0. These are decoded copies that no caller gets. A removed key
     * leaves them too, since it may be large.
     */
    final @Nullable Object[] firstKeys;
    /** The number of entries below each child. */
    final int[] sizes;
    private final long epoch;

    private Branch(Object[] children, @Nullable Object[] firstKeys, int[] sizes, long epoch) {
        this.children = children;
        this.firstKeys = firstKeys;
        this.sizes = sizes;
        this.epoch = epoch;
    }

    /** Returns the root of a tree whose pages of one level are {@code level}. */
    static Object rootOf(List<Subtree> level, long epoch) {
        List<Subtree> top = level;
        while (top.size() > 1) {
            top = group(top, epoch);
        }
        Object root = top.isEmpty() ? Leaf.EMPTY : top.getFirst().page();
        while (root instanceof Branch branch && branch.children.length == 1) {
            root = branch.children[0];
        }
        return root;
    }

    /** Spreads {@code children} evenly over the fewest new branches. */
    static List<Subtree> group(List<Subtree> children, long epoch) {
        final int count = Math.ceilDiv(children.size(), MAX_CHILDREN);
        final List<Subtree> branches = new ArrayList<>(count);
        for (long at = 0; at < count; at++) {
            branches.add(of(
                children.subList((int) (at * children.size() / count), (int) ((at + 1) * children.size() / count)),
                epoch));
        }
        return branches;
    }

    private static Subtree of(List<Subtree> children, long epoch) {
        final int count = children.size();
        final Branch branch = new Branch(new Object[count], new Object[count], new int[count], epoch);
        int size = 0;
        for (int index = 0; index < count; index++) {
            final Subtree child = children.get(index);
            branch.children[index] = child.page();
            branch.firstKeys[index] = index == 0 ? null : child.firstKey();
            branch.sizes[index] = child.size();
            size += child.size();
        }
        return new Subtree(branch, size, children.getFirst().firstKey());
    }

    /** Returns the children in a new list. {@code firstKey} is that of this branch. */
    List<Subtree> subtrees(@Nullable Object firstKey) {
        final List<Subtree> all = new ArrayList<>(children.length + 2);
        for (int index = 0; index < children.length; index++) {
            all.add(new Subtree(children[index], sizes[index], index == 0 ? firstKey : firstKeys[index]));
        }
        return all;
    }

    /** Returns this branch if it is of {@code writerEpoch}, and otherwise a copy that is. */
    Branch writable(long writerEpoch) {
        return epoch == writerEpoch ? this
            : new Branch(children.clone(), firstKeys.clone(), sizes.clone(), writerEpoch);
    }

    /** Returns the index of the child that has {@code key}, or would get it. */
    @SuppressWarnings("NullAway") // only child 0 lacks a first key
    int indexOf(Object key) {
        int low = 0;
        int high = children.length - 1;
        while (low < high) {
            final int middle = (low + high + 1) >>> 1;
            if (KeyOrder.compare(key, firstKeys[middle]) >= 0) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
