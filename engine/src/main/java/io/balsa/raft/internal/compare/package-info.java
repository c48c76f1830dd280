/**
 * Finds members whose states differ, where a typed state machine has no hash. It only warns: a sound program may name
 * its member in a snapshot, so nothing here stops a member or refuses a call. {@code StateChecks} compares the hashes,
 * which are binding.
 *
 * <p>In a <i>round</i>, the leader's {@code DigestRounds} name its last entry. After that entry each member's
 * {@code OwnDigest} takes the state, and another thread digests it. {@code Findings} compare the answers, and the
 * leader sends the <i>verdict</i> to all members, so that any of them can go on as leader. The state after an entry
 * does not depend on the leader, so a round needs no entry of its own, and a lost message only costs a repeat.
 *
 * <p>{@code Comparisons} connects these parts to the loop. They run once in a heartbeat interval, and never wake it.
 * {@code RoundPace} and a host's {@code RoundBudget} bound their share of the processor.
 */
@NullMarked
package io.balsa.raft.internal.compare;

import org.jspecify.annotations.NullMarked;
