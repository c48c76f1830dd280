package io.balsa.mapreduce.wire;

import io.balsa.raft.spi.Levels;

/** Names the refusals by which a client learns that a group takes only jobs in the formats of lower levels. */
public enum LowLevel {
    /** The group is new, and rises by itself. */
    RISING("the coordinators are below level " + Levels.PACKED_JOBS + " until all their founders have met; start "
        + "them all, and if they stay there run 'mr member upgrade'"),
    /** The group waits for its operator. */
    STAYING("the coordinators are below level " + Levels.PACKED_JOBS + "; upgrade their programs, then run 'mr member "
        + "upgrade'"),
    /** The group takes no job that follows Hadoop's rules. A new group rises past such levels in one step. */
    FORMER_RULES("the coordinators are below level " + Levels.HADOOP_RULES + "; upgrade their programs and the "
        + "workers, then run 'mr member upgrade'");

    private final String message;

    LowLevel(String message) {
        this.message = message;
    }

    /** Clients of all versions compare the text, so it must stay. */
    public Answer.Refused refusal() {
        return new Answer.Refused(message);
    }

    boolean isSaidBy(Answer answer) {
        return refusal().equals(answer);
    }
}
