/**
 * Finds states that differ: between the members, and between a member's replay and its own past. {@code StateChecks}
 * compares hashes at fixed entries, which a quiet group is slow to reach and a state machine without a hash lacks.
 *
 * <p>In a <i>round</i>, the leader's {@code DigestRounds} name its last entry. After that entry each member's
 * {@code OwnDigest} takes the hash, or else the state of a typed machine, which another thread digests.
 * {@code Findings} compare the answers and warn, and the leader sends the <i>verdict</i> to all members, so that any of
 * them can go on as leader. The state after an entry does not depend on the leader, so a round needs no entry of its
 * own, and a lost message only costs a repeat.
 *
 * <p>A sound snapshot may name its member, or list a hash table in that table's order. So only the {@code Fingerprint}
 * of a state can stop a member, and only in the parts that {@code Majorities} have found <i>binding</i>. Where no
 * majority agrees, {@code Refusal} keeps the group from serving.
 *
 * <p>{@code PastRecorder} keeps the binding parts of a recent state as the member's {@code Past}. After the next start
 * {@code ReplayCheck} compares the replay with it.
 *
 * <p>{@code Comparisons} connects these parts to the loop. They run once in a heartbeat interval, and never wake it.
 * {@code RoundPace} and a host's {@code RoundBudget} bound their share of the processor.
 */
@NullMarked
package io.balsa.raft.internal.compare;

import org.jspecify.annotations.NullMarked;
