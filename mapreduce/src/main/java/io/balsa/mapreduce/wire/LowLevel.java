package io.balsa.mapreduce.wire;

import io.balsa.raft.spi.Levels;

/** Names the refusals by which a client learns that a group takes only jobs in the formats below level 3. */
public enum LowLevel {
    /** The group is new, and rises by itself. */
    RISING("the coordinators are below level " + Levels.PACKED_JOBS + " until all their founders have met; start "
        + "them all, and if they stay there run 'mr member upgrade'"),
    /** The group waits for its operator. */
    STAYING("the coordinators are below level " + Levels.PACKED_JOBS + "; upgrade their programs, then run 'mr member "
        + "upgrade'");

    /** How coordinators that know no level 3 begin their refusal. */
    private static final String UNKNOWN_FORMAT = "a job is written in version " + EncodedSpec.PLANNED + ",";

    private final String message;

    LowLevel(String message) {
        this.message = message;
    }

    /** Clients of all versions compare the text, so it must stay. */
    public Answer.Refused refusal() {
        return new Answer.Refused(message);
    }

    boolean isSaidBy(Answer answer) {
        return answer instanceof Answer.Refused(String why)
            && (why.equals(message) || this == STAYING && why.startsWith(UNKNOWN_FORMAT));
    }
}
