package io.balsa.typed.internal.tree;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Makes a change of a {@link PageTree} that splits, joins or drops a leaf. It builds new pages up to the first branch
 * that neither splits nor has too few children. No existing page changes before all are built, so the tree stays whole
 * if it throws.
 *
 * @param at the entry to replace or remove, or the place of a new one
 * @param entry the new entry, or null for a removal
 */
record Rebalancing(EntryCodec codec, long epoch, Position at, @Nullable Slice entry) {
    /** Returns the root of the changed tree. */
    Object applyTo(Object root) {
        final List<Branch> above = branchesOnPath(root);
        if (entry == null || !at.isAppend() || above.isEmpty()) {
            return replaceUpwards(above, newLeaves(firstKeyBelow(above)));
        }
        // A split would leave half of a queue's leaf unused, and the other half to grow by copies.
        final byte[] leaf = Leaf.beginningWith(entry, epoch);
        // The former last leaf may have kept room for entries that were shorter than this one.
        final Subtree former = new Subtree(Leaf.trimmed(at.leaf()), Leaf.count(at.leaf()), firstKeyBelow(above));
        final Branch parent = above.removeLast();
        final int end = parent.children.length;
        return replaceUpwards(above, parent.splice(firstKeyBelow(above), end - 1, end,
            List.of(former, new Subtree(leaf, 1, codec.key(leaf, 0))), epoch));
    }

    /** Returns the root of a tree without its first {@code count} leaves, which have one parent. */
    Object dropFirstLeaves(Object root, int count) {
        final List<Branch> above = branchesOnPath(root);
        final Branch parent = above.removeLast();
        final int to = Math.min(count + 1, parent.children.length); // the next leaf loses its first key
        return replaceUpwards(above, parent.splice(null, 0, to, parent.subtrees(null, count, to), epoch));
    }

    private List<Branch> branchesOnPath(Object root) {
        final List<Branch> above = new ArrayList<>();
        for (Object page = root; page instanceof Branch branch; page = branch.children[indexAt(above.size() - 1)]) {
            above.add(branch);
        }
        return above;
    }

    /** Puts {@code changed} in the place of the page below the last of {@code above}, and returns the root. */
    private Object replaceUpwards(List<Branch> above, List<Subtree> changed) {
        List<Subtree> pages = changed;
        while (!above.isEmpty()) {
            if (pages.size() == 1 && pages.getFirst().page() instanceof Branch child
                && child.children.length >= Branch.MIN_CHILDREN) { // the usual case above the lowest branch
                return attach(pages.getFirst(), above);
            }
            final Branch parent = above.removeLast();
            pages = replaceChild(parent, firstKeyBelow(above), indexAt(above.size()), pages);
        }
        return Branch.rootOf(pages, epoch);
    }

    /** Returns the index of the child that the path takes at this level. The root has level 0. */
    private int indexAt(int level) {
        return Position.index(at.path() >>> Branch.INDEX_BITS * level);
    }

    /** Returns the first key of the page to which the path leads through {@code above}, or null on the left edge. */
    private @Nullable Object firstKeyBelow(List<Branch> above) {
        for (int level = above.size() - 1; level >= 0; level--) {
            if (indexAt(level) > 0) {
                return above.get(level).firstKeys[indexAt(level)];
            }
        }
        return null;
    }

    /** Returns the leaves that take the place of the changed one, which may be none. */
    private List<Subtree> newLeaves(@Nullable Object firstKey) {
        final byte[] leaf = at.leaf();
        if (entry != null && !at.isFound() && Leaf.count(leaf) == 1) { // the neighbour may be large, and needs no copy
            final Subtree added = LeafPacker.packEvenly(List.of(entry), codec, epoch).getFirst();
            return at.slot() == 0 ? List.of(added, new Subtree(leaf, 1, codec.key(leaf, 0)))
                : List.of(new Subtree(leaf, 1, firstKey), added);
        }
        final List<Slice> entries = entriesOf(leaf);
        if (at.isFound()) {
            entries.remove(at.slot());
        }
        if (entry != null) {
            entries.add(at.slot(), entry);
        }
        return LeafPacker.packEvenly(entries, codec, epoch);
    }

    /** Returns the branches that take the place of {@code parent} once {@code pages} have replaced one child. */
    private List<Subtree> replaceChild(Branch parent, @Nullable Object firstKey, int index, List<Subtree> pages) {
        final int from = Math.max(0, index - 1);
        final int to = Math.min(parent.children.length, index + 2);
        final List<Subtree> near = parent.subtrees(firstKey, from, to);
        near.remove(index - from);
        near.addAll(index - from, pages);
        joinSmall(near, index - from, index - from + pages.size());
        return parent.splice(firstKey, from, to, near, epoch);
    }

    /** Hangs {@code changed} below the last of {@code above}, and returns the root. Only its first step allocates. */
    private Object attach(Subtree changed, List<Branch> above) {
        above.replaceAll(branch -> branch.writable(epoch));
        final int growth = changed.size() - above.getLast().sizes[indexAt(above.size() - 1)];
        Object page = changed.page();
        Object firstKey = changed.firstKey();
        for (int level = above.size() - 1; level >= 0; level--) {
            final Branch branch = above.get(level);
            final int index = indexAt(level);
            branch.children[index] = page;
            branch.sizes[index] += growth;
            if (index > 0 && firstKey != null) {
                branch.setFirstKey(index, firstKey);
                firstKey = null; // the branches further up begin with another page
            }
            page = branch;
        }
        return page;
    }

    /**
     * Joins small pages among the new ones, which lie from {@code from} to just before {@code to}, and their two
     * neighbours. Without new pages, those neighbours have just met.
     */
    private void joinSmall(List<Subtree> pages, int from, int to) {
        int left = Math.max(0, from - 1);
        int last = to;
        while (left < last && left + 1 < pages.size()) {
            final List<Subtree> pair = pages.subList(left, left + 2);
            final List<Subtree> joined = join(pair.getFirst(), pair.getLast());
            pair.clear();
            pages.addAll(left, joined);
            last += joined.size() - 2;
            left += joined.size() - 1; // a joined page may still be small
        }
    }

    /** Returns the same two pages if neither is small. A leaf of one large entry is left alone, to spare its copy. */
    private List<Subtree> join(Subtree left, Subtree right) {
        if (left.page() instanceof Branch first && right.page() instanceof Branch second) {
            if (Math.min(first.children.length, second.children.length) >= Branch.MIN_CHILDREN) {
                return List.of(left, right);
            }
            final List<Subtree> children = first.subtrees(left.firstKey(), 0, first.children.length);
            children.addAll(second.subtrees(right.firstKey(), 0, second.children.length));
            joinSmall(children, first.children.length, first.children.length);
            return Branch.group(children, epoch);
        }
        final byte[] first = (byte[]) left.page();
        final byte[] second = (byte[]) right.page();
        if (Math.min(Leaf.size(first), Leaf.size(second)) >= Leaf.MIN_SIZE
            || Math.max(Leaf.size(first), Leaf.size(second)) > Leaf.MAX_SIZE) {
            return List.of(left, right);
        }
        final List<Slice> entries = entriesOf(first);
        entries.addAll(entriesOf(second));
        return LeafPacker.packEvenly(entries, codec, epoch);
    }

    private static List<Slice> entriesOf(byte[] leaf) {
        final List<Slice> entries = new ArrayList<>(Leaf.count(leaf) + 1);
        for (int slot = 0; slot < Leaf.count(leaf); slot++) {
            entries.add(Leaf.entry(leaf, slot));
        }
        return entries;
    }
}
