package io.balsa.raft.internal.identity;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Storage.Standing;

/**
 * Says whether a directory is <i>stranded</i>: the group counts on the vote of its id, and no rule will ever give it
 * that vote. A member judges itself and its peers by this one rule.
 */
enum Stranding {
    /** The directory votes, is on its way to a vote, or needs none. */
    NONE,
    /** A start with a rebuild turns the directory into one that has lost its vote; see {@link Reinstatement}. */
    CURABLE,
    /** A rebuild leaves the directory alone: it was replaced, or it joins as a voter for which no storage is listed. */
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

    /** Returns what is left for an operator to do, given whether the member was started with a rebuild. */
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
