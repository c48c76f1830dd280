/**
 * Replicates a state machine whose commands, replies and snapshots are records. Implement
 * {@link io.balsa.typed.TypedMachine} and start it as a {@link io.balsa.typed.TypedNode};
 * {@link io.balsa.typed.RecordCodec} says which types it may use, and how they may change.
 */
@NullMarked
package io.balsa.typed;

import org.jspecify.annotations.NullMarked;
