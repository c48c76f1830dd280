package io.balsa.typed.internal.tree;

import org.jspecify.annotations.Nullable;

/**
 * Holds a page with what its parent must know of it, while a part of a {@link PageTree} is built.
 *
 * @param page a {@link Branch}, or the array of a {@link Leaf}
 * @param size the number of entries below it
 * @param firstKey may be null on the left edge of the tree, where no search needs it
 */
record Subtree(Object page, int size, @Nullable Object firstKey) {}
