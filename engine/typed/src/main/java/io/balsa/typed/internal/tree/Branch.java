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
            branch.set(index, children.get(index));
        }
        branch.computeHeads();
        return new Subtree(branch, branch.size(), children.getFirst().firstKey());
    }

    private void set(int index, Subtree child) {
        children[index] = child.page();
        firstKeys[index] = index == 0 ? null : child.firstKey();
        sizes[index] = child.size();
    }

    /** Returns the number of entries below this branch. */
    int size() {
        int size = 0;
        for (final int ofChild : sizes) {
            size += ofChild;
        }
        return size;
    }

    /** Returns a new list of the children from {@code from} to just before {@code to}, given this branch's key. */
    List<Subtree> subtrees(@Nullable Object firstKey, int from, int to) {
        final List<Subtree> all = new ArrayList<>(to - from + 2);
        for (int index = from; index < to; index++) {
            all.add(new Subtree(children[index], sizes[index], index == 0 ? firstKey : firstKeys[index]));
        }
        return all;
    }

    /** Returns this branch if it is of {@code writerEpoch}, and otherwise a copy that is. */
    Branch writable(long writerEpoch) {
        return epoch == writerEpoch ? this : new Branch(this, writerEpoch);
    }

    /**
     * Returns the new branches that hold the children of this one, with {@code pages} in the place of those from
     * {@code from} to just before {@code to}. {@code firstKey} is that of this branch.
     */
    List<Subtree> splice(@Nullable Object firstKey, int from, int to, List<Subtree> pages, long writerEpoch) {
        final int end = from + pages.size();
        final int count = end + children.length - to;
        if (pages.isEmpty() || count > MAX_CHILDREN) {
            final List<Subtree> all = subtrees(firstKey, 0, from);
            all.addAll(pages);
            all.addAll(subtrees(firstKey, to, children.length));
            return group(all, writerEpoch);
        }
        final Branch branch = new Branch(count, writerEpoch);
        copyTo(branch, 0, 0, from);
        copyTo(branch, to, end, count - end);
        for (int index = from; index < end; index++) {
            branch.set(index, pages.get(index - from));
        }
        branch.prefixLength = branch.commonPrefixLength();
        if (branch.prefixLength == prefixLength) { // the other heads still hold, which spares loading their keys
            branch.computeHeads(from, end);
        } else {
            branch.computeHeads(0, count);
        }
        return List.of(new Subtree(branch, branch.size(), from == 0 ? pages.getFirst().firstKey() : firstKey));
    }

    private void copyTo(Branch other, int from, int target, int count) {
        System.arraycopy(children, from, other.children, target, count);
        System.arraycopy(firstKeys, from, other.firstKeys, target, count);
        System.arraycopy(sizes, from, other.sizes, target, count);
        System.arraycopy(heads, from, other.heads, target, count);
    }

    /** Replaces the first key of a child other than child 0 by one that is not smaller. It allocates nothing. */
    void setFirstKey(int index, @Nullable Object key) {
        if (key == firstKeys[index]) {
            return;
        }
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
        computeHeads(0, children.length);
    }

    private void computeHeads(int from, int to) {
        for (int index = Math.max(1, from); index < to; index++) {
            heads[index] = Heads.of(firstKeys[index], prefixLength);
        }
    }

    private int commonPrefixLength() {
        final String last = Heads.textOf(firstKeys[children.length - 1]);
        final String first = last == null ? null : Heads.textOf(firstKeys[1]);
        return first == null || last == null ? 0 : Heads.commonLength(first, last, Integer.MAX_VALUE);
    }
}
