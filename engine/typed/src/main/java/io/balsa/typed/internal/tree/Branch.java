package io.balsa.typed.internal.tree;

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
     * The first key below each child, and null for child 0. These are decoded copies that no caller gets. A removal
     * replaces its key here too, since that key may be large.
     */
    final @Nullable Object[] firstKeys;
    /** The number of entries below each child. */
    final int[] sizes;
    private final long epoch;
    /** The {@linkplain Heads head} of each first key, by which a search rarely has to load the key itself. */
    private final long[] heads;
    /**
     * How many characters all first keys begin with, and so leave out of their heads. It is 0 unless they are texts.
     */
    private int prefixLength;

    private Branch(int count, long epoch) {
        children = new Object[count];
        firstKeys = new Object[count];
        sizes = new int[count];
        heads = new long[count];
        this.epoch = epoch;
    }

    private Branch(Branch origin, long epoch) {
        children = origin.children.clone();
        firstKeys = origin.firstKeys.clone();
        sizes = origin.sizes.clone();
        heads = origin.heads.clone();
        prefixLength = origin.prefixLength;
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
        final Branch branch = new Branch(count, epoch);
        for (int index = 0; index < count; index++) {
            final Subtree child = children.get(index);
            branch.children[index] = child.page();
            branch.firstKeys[index] = index == 0 ? null : child.firstKey();
            branch.sizes[index] = child.size();
        }
        branch.computeHeads();
        return new Subtree(branch, branch.size(), children.getFirst().firstKey());
    }

    /** Returns the number of entries below this branch. */
    int size() {
        int size = 0;
        for (final int ofChild : sizes) {
            size += ofChild;
        }
        return size;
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
        return epoch == writerEpoch ? this : new Branch(this, writerEpoch);
    }

    /** Returns a copy in which {@code child} has taken the place of the child at {@code index}. */
    Branch with(int index, Subtree child, long writerEpoch) {
        final Branch copy = new Branch(this, writerEpoch);
        copy.children[index] = child.page();
        copy.sizes[index] = child.size();
        if (index > 0 && child.firstKey() != firstKeys[index]) {
            copy.setFirstKey(index, child.firstKey());
        }
        return copy;
    }

    /** Replaces the first key of a child other than child 0 by one that is not smaller. It allocates nothing. */
    void setFirstKey(int index, @Nullable Object key) {
        firstKeys[index] = key;
        if (index == children.length - 1) { // only the greatest can leave the common prefix
            computeHeads();
        } else {
            heads[index] = Heads.of(key, prefixLength);
        }
    }

    /** Returns the index of the child that has {@code key}, or would get it. */
    @SuppressWarnings("NullAway") // only child 0 lacks a first key, and only texts have a prefix
    int indexOf(Object key) {
        int low = 0;
        int high = children.length - 1;
        if (prefixLength > 0 && !Heads.textOf(key).regionMatches(0, Heads.textOf(firstKeys[1]), 0, prefixLength)) {
            return KeyOrder.compare(key, firstKeys[1]) < 0 ? low : high;
        }
        final long head = Heads.of(key, prefixLength);
        while (low < high) {
            final int middle = (low + high + 1) >>> 1;
            if (head == heads[middle] ? KeyOrder.compare(key, firstKeys[middle]) >= 0 : head > heads[middle]) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private void computeHeads() {
        prefixLength = commonPrefixLength();
        for (int index = 1; index < children.length; index++) {
            heads[index] = Heads.of(firstKeys[index], prefixLength);
        }
    }

    private int commonPrefixLength() {
        final String last = Heads.textOf(firstKeys[children.length - 1]);
        final String first = last == null ? null : Heads.textOf(firstKeys[1]);
        return first == null || last == null ? 0 : Heads.commonLength(first, last, Integer.MAX_VALUE);
    }
}
