package io.balsa.raft;

import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.spi.Membership;
import org.jspecify.annotations.NullMarked;

/** Says what became of a {@link Change}. */
@NullMarked
public sealed interface ChangeOutcome {
    /**
     * The change is committed.
     *
     * @param index the index of the entry that holds {@code members}; 0 for the founding membership
     */
    record Done(long index, Membership members) implements ChangeOutcome {
    }

    /**
     * Nothing was changed: this node is not the leader, and could not pass the change on. It knows no leader, was
     * removed, or the leader runs an older version. The hint is the last known leader, or
     * {@link Outcome.Rejected#NO_LEADER}.
     */
    record NotLeader(int leaderHint) implements ChangeOutcome {
    }

    /**
     * Nothing was changed.
     *
     * @param reason why, and what to do, as one line
     */
    record Refused(String reason) implements ChangeOutcome {
        /**
         * Returns whether it is worth asking for the same change again after a pause. That is so while another change
         * is under way or needed members are silent. It is also so if the asked member stops or is closed; then ask
         * another.
         *
         * <p>It is false for a change that is wrong for these members, or that needs an upgrade first. It is also false
         * for one that another caller has cancelled, since a retry would undo that decision.
         */
        public boolean isTemporary() {
            return ChangeRefusals.isTemporary(reason);
        }
    }

    /** The change may be complete, or complete later; check {@link RaftStatus#members}. */
    record Unknown(Outcome.Cause cause) implements ChangeOutcome {
    }
}
