/**
 * Takes what callers ask for, and answers them: commands ({@code Proposals}), reads ({@code Reads}), changes of members
 * ({@code Changes}), transfers of leadership ({@code HandOvers}) and waits for a level ({@code LevelWaits}).
 * {@code FloorRaise} takes an older group to the lowest level that is written.
 *
 * <p>Commands and reads reach the loop through a ring and slots in place of a {@code Mailbox}, so they allocate
 * nothing. {@code Backlog} measures a state machine that lags, so that callers who would wait too long are refused.
 *
 * <h2>Changes that another process asks for</h2>
 * Changes do not commute, so a follower that passes one on names the leader's term and
 * {@linkplain Changes#turn() turn}. A request with an old turn is only told the new one, and the leader keeps each
 * outcome while its sender waits. Before a leader says that nothing is left to change, a majority confirms it.
 *
 * <p>A remote administrator reads linearizably at the leader, and its change names that term, turn and membership
 * index. The index alone would miss a removal that found nothing to write. The client takes a newer fence only with
 * proof that the old one wrote nothing; otherwise its repetitions can only learn the outcome.
 */
package io.balsa.raft.internal.call;
