/**
 * Replicates a state machine whose commands, replies and snapshots are records. Implement
 * {@link io.balsa.typed.TypedMachine} and start it as a {@link io.balsa.typed.TypedNode};
 * {@link io.balsa.typed.RecordCodec} says which types it may use, and how they may change.
 *
 * <p>docs/embedding.md has the rules for a state machine and its timers, and docs/state-machines.md those for its
 * stored values.
 *
 * <h2>What the check of a value costs</h2>
 * Writing calls each record's constructor once more, with views of the collections, to check that the value will come
 * back equal. For that a snapshot needs heap for a copy of each array, each {@code Deque}, each collection that is
 * declared as a class, and each that the constructor copies or changes. A state with annotations that do more than
 * rename is walked twice.
 *
 * <p>Where annotations undo a constructor's change, as <code>&#64;JsonValue</code> with a creator can, the whole value
 * is stored in Jackson's own form. All its annotations then count, and it is refused if one of them loses a component.
 */
@NullMarked
package io.balsa.typed;

import org.jspecify.annotations.NullMarked;
