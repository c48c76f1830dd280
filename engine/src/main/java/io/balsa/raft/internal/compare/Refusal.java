package io.balsa.raft.internal.compare;

import io.balsa.raft.internal.compare.Majorities.Split;
import io.balsa.raft.internal.status.StateChecks;

/**
 * Makes a leader refuse commands and reads while its rounds find no agreeing majority. A difference of hashes goes to
 * the {@link StateChecks}, which settle it by checks. Only a later round can settle one of components.
 */
final class Refusal {
    private final StateChecks checks;
    private final Findings findings;

    Refusal(StateChecks checks, Findings findings) {
        this.checks = checks;
        this.findings = findings;
    }

    /** Returns whether the group refuses until a round agrees. */
    boolean isOn() {
        return checks.awaitsRound();
    }

    /** Goes on with the refusal of a former leader, if a round has caused it. */
    void onElected(boolean comparesContents) {
        if (comparesContents && checks.statesDiffer() && findings.verdict().finding() != null) {
            checks.refuseUntilRound(findings.verdict().index(), describe());
        }
    }

    /** @param isOfMajority whether a majority of the voters has given digests after entry {@code index} */
    void onRound(long index, Split split, boolean isOfMajority) {
        switch (split) {
            case BY_HASH -> checks.refuseUntilCheck(index, describe());
            case BY_COMPONENTS -> checks.refuseUntilRound(index, describe());
            case IN_DOUBT -> {
                // A member that the next round may outvote must not serve meanwhile.
            }
            case NONE -> {
                if (isOfMajority) {
                    end();
                }
            }
        }
    }

    /** Ends the refusal if its evidence is gone, or if no round could end it. */
    void review(boolean canRoundsDecide) {
        if (!canRoundsDecide || findings.verdict().finding() == null) {
            end();
        }
    }

    private void end() {
        if (isOn()) {
            checks.endMismatch();
        }
    }

    private String describe() {
        final Verdict.Finding finding = findings.verdict().finding();
        return "the voters' states differ"
            + (finding == null ? "" : " after entry " + finding.index() + finding.place());
    }
}
