package io.balsa.raft.internal.identity;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Tells an operator the steps to an unsafe recovery, in a group of {@code MEMORY_QUORUM} that has lost its majority.
 *
 * <p>The recovery waits until every voter votes or takes part. Only a directory that awaits readmission can take part,
 * so one that follows or joins needs more than the option.
 */
final class RecoveryAdvice {
    private static final Comparator<Voter> BY_LOG =
        Comparator.comparingLong(Voter::lastTerm).thenComparingLong(Voter::lastIndex);
    private static final String OPTIONS_WHEN_EMPTY =
        "BalsaNode.rebuild(true), RaftConfig.unsafeRecovery and the group's members, cluster id and durability";

    /** What one voter needs before the recovery can begin. */
    enum Need {
        /** It votes, or takes part already. */
        NOTHING,
        /** It is silent, so its directory is unknown. */
        START,
        /** It awaits readmission. */
        OPTION,
        /** It has never voted, and a rebuild may cure it; see {@link Reinstatement}. */
        REBUILD,
        /** It has never voted, and cannot be cured without a leader. */
        EMPTY_DIRECTORY;

        /** Judges a directory that follows or joins. A rebuild that needs no leader has cured it at the start. */
        static Need of(Stranding stranding, boolean rebuilds) {
            return stranding == Stranding.CURABLE && !rebuilds ? REBUILD : EMPTY_DIRECTORY;
        }

        boolean hasNeverVoted() {
            return this == REBUILD || this == EMPTY_DIRECTORY;
        }
    }

    /** Holds a voter's need and its last entry, which is 0 if unknown. */
    record Voter(int id, Need need, long lastTerm, long lastIndex) {
    }

    private final List<Voter> voters;

    RecoveryAdvice(Collection<Voter> voters) {
        this.voters = voters.stream().sorted(Comparator.comparingInt(Voter::id)).toList();
    }

    /**
     * Returns the trouble with its remaining steps, or empty if the recovery can begin.
     *
     * @param voteless the ids of the voters that are known to refuse every candidate
     * @param betterInformed the id of a peer that holds a newer membership, or -1
     */
    Optional<String> describe(Collection<Integer> voteless, int betterInformed) {
        if (voters.stream().allMatch(voter -> voter.need == Need.NOTHING)) {
            return Optional.empty();
        }
        final boolean someNeverVoted = voters.stream().anyMatch(voter -> voter.need.hasNeverVoted());
        if (someNeverVoted && betterInformed >= 0) { // an outdated membership must cost no directory
            return Optional.of("no quorum can be formed of the voters that this node knows, but node " + betterInformed
                + " has a newer list of them. If this lasts, follow the quorumTrouble in the status of that node");
        }
        final String cause = "no quorum can be formed: the voters " + voteless;
        if (someNeverVoted && voters.stream().allMatch(voter -> voter.lastIndex == 0)) {
            return Optional.of(cause + " began on empty directories, and no voter that answers holds data."
                + (names(Need.START).isEmpty() ? " If the group had data, restore a backup"
                    : " Start " + names(Need.START) + ", or check the network")
                + MissingVotes.NEW_GROUP);
        }
        return Optional.of(cause + " ended without a clean stop or lost their data, and may lack entries that they"
            + " acknowledged (MEMORY_QUORUM). An unsafe recovery goes on with the longest log that is left, and loses"
            + " the writes that no disk kept"
            + step(Need.START, "Start ", ", or check the network. A voter whose directory is lost needs "
                + OPTIONS_WHEN_EMPTY)
            + step(Need.OPTION, "Restart ", " once with RaftConfig.unsafeRecovery")
            + step(Need.REBUILD, "Restart ", " once with BalsaNode.rebuild(true) and RaftConfig.unsafeRecovery")
            + warningOfLoss()
            + step(Need.EMPTY_DIRECTORY, "Restart ", " on an empty directory, since the present one has never voted"
                + " and cannot take part: move it away, and give " + OPTIONS_WHEN_EMPTY));
    }

    /** Warns if a directory that must be moved away holds a better log than all that stay. */
    private String warningOfLoss() {
        return voters.stream().max(BY_LOG.thenComparing(voter -> voter.need != Need.EMPTY_DIRECTORY))
            .filter(best -> best.need == Need.EMPTY_DIRECTORY)
            .map(best -> ". The next step loses entries that only node " + best.id + " is known to hold: to keep them,"
                + " stop all members, and rescue its data into a new group instead")
            .orElse("");
    }

    private String step(Need need, String verb, String how) {
        final String names = names(need);
        return names.isEmpty() ? "" : ". " + verb + names + how;
    }

    private String names(Need need) {
        return voters.stream().filter(voter -> voter.need == need).map(voter -> "node " + voter.id)
            .collect(Collectors.joining(" and "));
    }
}
