package io.balsa.raft.shared;

import org.jspecify.annotations.NullMarked;

/**
 * Validates commands before they enter the log, and refuses those that the state machine cannot read. See
 * {@code NodeAccess.guardedBy}.
 */
@NullMarked
@FunctionalInterface
public interface CommandGuard {
    /**
     * Checks a command on the caller's thread. Many threads may call it at once. It must not read a mutable state.
     *
     * @param command a copy of the caller's bytes
     * @return the bytes to log: {@code command}, or the same command in a form that all members can read
     * @throws IllegalArgumentException to refuse it, in one line that says what to do
     */
    byte[] admit(byte[] command);
}
