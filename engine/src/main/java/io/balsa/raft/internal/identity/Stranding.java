package io.balsa.raft.internal.identity;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Storage.Standing;

/**
 * Says whether a directory is <i>stranded</i>: its member is listed as a voter, but it will never vote unless an
 * operator acts. A member judges itself and its peers by this one rule.
 */
enum Stranding {
    /** The directory votes, will vote in time, or is not meant to vote. */
    NONE,
    /** A start with a rebuild turns the directory into one that has lost its vote; see {@link Reinstatement}. */
    CURABLE,
    /** A rebuild cannot cure the directory: it was replaced, or it joins as a voter with no listed storage id. */
    FINAL;

    /** Judges a directory by {@code members}; {@code wasNamed} says that a membership has listed its storage id. */
    static Stranding of(Standing standing, int id, long store, boolean wasNamed, Members members) {
        final boolean isVoter = Configurations.contains(members.voters(), id);
        final boolean namesAnother = !members.isStoreOf(id, store);
        return switch (standing) {
            case FOLLOWER -> {
                if (!isVoter && !Configurations.contains(members.next(), id)) {
                    yield NONE;
                }
                yield wasNamed && namesAnother ? FINAL : CURABLE;
            }
            case JOINING -> {
                if (!isVoter || members.storeOf(id) == store) {
                    yield NONE;
                }
                yield namesAnother && !wasNamed ? CURABLE : FINAL;
            }
            case VOTER, REBUILDING, VOTE_LOST -> NONE;
        };
    }

    /** Returns {@code NONE} if the member was started with a rebuild that will cure it, and otherwise this value. */
    Stranding after(boolean rebuilds) {
        return rebuilds && this == CURABLE ? NONE : this;
    }

    /** Names the stranded member {@code id}, the consequence and the cure. */
    String describe(int id) {
        return "node " + id + " never votes, though it is listed as a voter: it began on an empty directory, and may"
            + " have forgotten votes. The group survives one failure fewer. Stop node " + id
            + (this == FINAL ? ", move its directory away," : "") + " and start it with BalsaNode.rebuild(true)";
    }
}
