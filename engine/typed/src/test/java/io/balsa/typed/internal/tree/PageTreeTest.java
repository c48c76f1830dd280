package io.balsa.typed.internal.tree;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.balsa.typed.StateMap;
import org.junit.jupiter.api.Test;

class PageTreeTest {
    @Test
    @SuppressWarnings("ConstantOverflow") // the digest multiplies modulo 2^64
    void aDigestOfZeroGivesAnotherHash() {
        final StateMap<String, Long> map = StateMap.of(String.class, Long.class);
        assertNotEquals(0, map.hash());
        final long sum = -((5 ^ 0x9E3779B97F4A7C15L) * 0xBF58476D1CE4E5B9L); // cancels what the mixing adds
        final PageTree tree = PageTree.of(map);
        tree.replaceBy(tree.root(), 0, sum, 1);
        assertEquals(0, tree.digest());
        assertEquals(1, map.hash());
    }
}
