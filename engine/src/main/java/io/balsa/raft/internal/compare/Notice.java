package io.balsa.raft.internal.compare;

/** Holds a leader's line for the log, which is either a warning about a difference or the end of one. */
public record Notice(boolean isWarning, String text) {
}
