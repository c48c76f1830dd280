/**
 * Keeps the entries of a {@link io.balsa.typed.StateMap} or {@link io.balsa.typed.FrozenMap} in a B+tree with copy on
 * write. This package is internal, and builds on {@link io.balsa.typed.internal.codec}.
 *
 * <p>{@link PageTree} holds the pages, whose entries an {@link EntryCodec} encodes. {@link RangeMap} shows a tree as a
 * map. {@link FrozenShape} stores a frozen map as any other map, and reads it into a {@link TreeLoader}. So the layout
 * of the pages is never stored, and may change.
 *
 * <p>An {@link Index} is a further tree, which its map's {@link Indexes} keep up, and an {@link IndexRange} shows. The
 * {@link UndoLog} takes back writes to any tree.
 */
@NullMarked
package io.balsa.typed.internal.tree;

import org.jspecify.annotations.NullMarked;
