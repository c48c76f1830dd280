package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.typed.internal.codec.ValueDigest;
import org.jspecify.annotations.Nullable;

/** Walks the pages of a map, asserts the invariants of its tree, and measures it. */
final class CheckedPages {
    private static final int HEADER_BYTES = 16;
    private static final int REFERENCE_BYTES = 4;
    private static final int BRANCH_BYTES = 40;
    private static final int KEY_BYTES = 24;
    /** The map, its tree and its codec. */
    private static final int FIXED_BYTES = 128;

    private final PageTree tree;
    private @Nullable Object lastKey;
    private long digestSum;
    private int levels;
    private long heapBytes = FIXED_BYTES;

    private record Below(int size, @Nullable Object firstKey) {}

    CheckedPages(RangeMap<?, ?> map) {
        this(map.tree);
    }

    CheckedPages(PageTree tree) {
        this.tree = tree;
        assertEquals(tree.size(), walk(tree.root(), 1).size(), "the size of the tree");
        assertEquals(ValueDigest.unordered(digestSum), tree.digest(), "the sum of the entries' digests");
    }

    /** Returns the number of pages from the root to a leaf. */
    int levels() {
        return levels;
    }

    /** Returns the heap that the map holds, with compressed references. It assumes keys of ASCII text. */
    long heapBytes() {
        return heapBytes;
    }

    private Below walk(Object page, int level) {
        return page instanceof Branch branch ? walkBranch(branch, level) : walkLeaf((byte[]) page, level);
    }

    private Below walkBranch(Branch branch, int level) {
        final int count = branch.children.length;
        assertTrue(count >= (level == 1 ? 2 : Branch.MIN_CHILDREN) && count <= Branch.MAX_CHILDREN,
            () -> "a branch of level " + level + " has " + count + " children");
        assertNull(branch.firstKeys[0]);
        heapBytes += BRANCH_BYTES + 3 * arrayBytes(REFERENCE_BYTES * count) + arrayBytes(Long.BYTES * count);
        int size = 0;
        Object firstKey = null;
        for (int index = 0; index < count; index++) {
            final Below child = walk(branch.children[index], level + 1);
            assertEquals(child.size(), branch.sizes[index], "the size of a child");
            assertEquals(index, branch.indexOf(child.firstKey()), "the child that a search reaches");
            if (index == 0) {
                firstKey = child.firstKey();
            } else {
                assertEquals(child.firstKey(), branch.firstKeys[index], "the first key of a child");
                heapBytes += KEY_BYTES + (child.firstKey() instanceof String text ? arrayBytes(text.length()) : 0);
            }
            size += child.size();
        }
        return new Below(size, firstKey);
    }

    @SuppressWarnings("unchecked") // keys are comparable
    private Below walkLeaf(byte[] leaf, int level) {
        final int count = Leaf.count(leaf);
        assertTrue(levels == 0 || levels == level, "all leaves are of one level");
        assertTrue(count > 0 || level == 1, "only a root may be empty");
        assertTrue(Leaf.size(leaf) <= Leaf.MAX_SIZE || count == 1, "only a leaf of one entry may be large");
        levels = level;
        heapBytes += arrayBytes(leaf.length);
        for (int slot = 0; slot < count; slot++) {
            final Object key = tree.codec.key(leaf, slot);
            assertTrue(lastKey == null || ((Comparable<Object>) key).compareTo(lastKey) > 0, "keys ascend");
            lastKey = key;
            digestSum += Leaf.digest(leaf, slot);
        }
        return new Below(count, count == 0 ? null : tree.codec.key(leaf, 0));
    }

    private static long arrayBytes(int content) {
        return (HEADER_BYTES + content + 7L) & ~7L;
    }
}
