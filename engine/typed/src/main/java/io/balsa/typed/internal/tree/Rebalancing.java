package io.balsa.typed.internal.tree;

import java.util.ArrayList;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Makes a change of a {@link PageTree} that splits, joins or drops a leaf. It builds new pages up to the root and
 * changes no existing one, so the tree stays whole if it throws.
 *
 * @param at the entry to replace or remove, or the place of a new one
 * @param entry the new entry, or null for a removal
 */
record Rebalancing(EntryCodec codec, long epoch, Position at, @Nullable Slice entry) {
    /** Returns the root of the changed tree. */
    Object applyTo(Object root) {
        return Branch.rootOf(replace(root, null, at.path()), epoch);
    }

    /** Returns the pages that take the place of {@code page}, which may be none. */
    private List<Subtree> replace(Object page, @Nullable Object firstKey, long path) {
        if (!(page instanceof Branch branch)) {
            final List<Slice> entries = entriesOf(at.leaf());
            if (at.isFound()) {
                entries.remove(at.slot());
            }
            if (entry != null) {
                entries.add(at.slot(), entry);
            }
            return LeafPacker.packEvenly(entries, codec, epoch);
        }
        final int index = Position.index(path);
        final List<Subtree> replacements =
            replace(branch.children[index], index == 0 ? firstKey : branch.firstKeys[index], Position.below(path));
        if (replacements.size() == 1 && replacements.getFirst().page() instanceof Branch child
            && child.children.length >= Branch.MIN_CHILDREN) { // the usual case above the lowest branch
            final Branch changed = branch.with(index, replacements.getFirst(), epoch);
            return List.of(
                new Subtree(changed, changed.size(), index == 0 ? replacements.getFirst().firstKey() : firstKey));
        }
        final List<Subtree> children = branch.subtrees(firstKey);
        children.remove(index);
        children.addAll(index, replacements);
        joinSmall(children, index, index + replacements.size());
        return Branch.group(children, epoch);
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
            final List<Subtree> children = first.subtrees(left.firstKey());
            children.addAll(second.subtrees(right.firstKey()));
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
