package io.balsa.mapreduce.wire;

/** Whether a job has ended, and how. */
public enum Ended {
    RUNNING, DONE, FAILED, CANCELLED
}
