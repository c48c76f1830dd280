package io.balsa.raft;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.NullMarked;

/**
 * A change at one member, as a {@link RaftListener} receives it. Later versions may add kinds, so give a switch over
 * them a default.
 */
@NullMarked
public sealed interface RaftEvent {
    /** Returns the event as one line, as it is logged. */
    String describe();

    /** The member's role or term has changed. A member starts and ends as a follower. */
    record RoleChanged(Role role, Role previous, long term) implements RaftEvent {
        @Override
        public String describe() {
            return "is " + role.name().toLowerCase(Locale.ROOT).replace('_', '-') + " in term " + term;
        }
    }

    /**
     * The member has found a leader, or has lost it.
     *
     * @param leaderId   the leader, or {@link Outcome.Rejected#NO_LEADER}
     * @param previousId the last leader that the member knew, or {@link Outcome.Rejected#NO_LEADER}
     * @param leaderless how long the member knew no leader; zero when it has just lost one
     */
    record LeaderChanged(int leaderId, int previousId, long term, Duration leaderless) implements RaftEvent {
        @Override
        public String describe() {
            return leaderId == Outcome.Rejected.NO_LEADER
                ? "knows no leader in term " + term + "; the last was node " + previousId
                : "node " + leaderId + " leads term " + term + ", after " + leaderless.toMillis()
                    + " ms without a leader";
        }
    }

    /**
     * The committed members have changed: their ids, roles, addresses or feature level.
     *
     * @param index the index of the entry that holds {@code members}; 0 for the founders
     */
    record MembersChanged(long index, Membership members) implements RaftEvent {
        @Override
        public String describe() {
            final List<Integer> outgoing = ids(Membership.Member::voted);
            final List<Integer> learners = ids(member -> !member.votes() && !member.voted());
            return "members as of entry " + index + ": voters " + ids(Membership.Member::votes)
                + (outgoing.isEmpty() ? "" : " jointly with " + outgoing)
                + (learners.isEmpty() ? "" : ", learners " + learners) + ", level " + members.level()
                + (members.version() == 0 ? "" : ", version " + members.version());
        }

        private List<Integer> ids(Predicate<Membership.Member> which) {
            return members.members().stream().filter(which).map(Membership.Member::id).toList();
        }
    }

    /** The member has written a snapshot that covers the log up to {@code index}. */
    record SnapshotTaken(long index, long term, long bytes, Duration took) implements RaftEvent {
        @Override
        public String describe() {
            return "took a snapshot up to entry " + index + ": " + bytes + " bytes in " + took.toMillis() + " ms";
        }
    }

    /**
     * The member has received and stored a leader's snapshot. The state machine is restored from it next, unless it has
     * applied entry {@code index} meanwhile.
     */
    record SnapshotInstalled(long index, long term, long bytes) implements RaftEvent {
        @Override
        public String describe() {
            return "installed the leader's snapshot up to entry " + index + ": " + bytes + " bytes";
        }
    }

    /** The member could not write a snapshot. It keeps its log and tries again later. */
    record SnapshotFailed(long index, Duration took, String reason) implements RaftEvent {
        @Override
        public String describe() {
            return "the snapshot up to entry " + index + " failed after " + took.toMillis() + " ms: " + reason;
        }
    }

    /** The member's disk is full, or has space again. Its log holds {@code firstIndex} to {@code lastIndex}. */
    record DiskChanged(boolean full, long firstIndex, long lastIndex) implements RaftEvent {
        @Override
        public String describe() {
            final String log = ", with entries " + firstIndex + " to " + lastIndex + " in the log";
            return full ? "the disk is full" + log + ". This member takes no entries; free some space"
                : "the disk has space again" + log;
        }
    }

    /**
     * Members have different states after entry {@code index}. Reported by a member that differs from the majority,
     * which stops next, and by a leader whose voters differ while no digest has a majority.
     *
     * @param verifiedIndex the last entry after which this member had the majority's state
     * @param ownHash       this member's digest; {@link StateMachine#NO_HASH} if it has yet to apply the entry
     * @param agreedHash    the majority's digest; {@link StateMachine#NO_HASH} if there is no majority
     */
    record Diverged(long verifiedIndex, long index, long ownHash, long agreedHash) implements RaftEvent {
        @Override
        public String describe() {
            return "states diverged in entries (" + verifiedIndex + ", " + index + "]: digest "
                + Long.toHexString(ownHash) + " here, " + (agreedHash == StateMachine.NO_HASH ? "no majority"
                    : Long.toHexString(agreedHash) + " at the majority");
        }
    }

    /**
     * The member has ended. This is the last event.
     *
     * @param failure why it stopped by itself; empty when it was closed
     */
    record Stopped(long appliedIndex, Optional<String> failure) implements RaftEvent {
        @Override
        public String describe() {
            return (failure.isPresent() ? "failed" : "closed") + " after entry " + appliedIndex;
        }
    }

    /** The listener was too slow, and this many events were dropped. The member's present state follows. */
    record Missed(long count) implements RaftEvent {
        @Override
        public String describe() {
            return count + " events were dropped, since their listener is too slow";
        }
    }
}
