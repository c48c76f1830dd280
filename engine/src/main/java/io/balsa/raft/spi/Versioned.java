package io.balsa.raft.spi;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Declares which versions of its rules a state machine knows, so that a new release can change them. Let the state
 * machine implement this interface, and branch on the version that {@link #onVersion} has told it last.
 *
 * <p>A group has one version, from 0 to 65,535, which never falls. It changes at one log index on every member, once an
 * operator calls {@code RaftNode.raiseVersion}. Each entry is applied under the version of its index, so a replay gives
 * the results that callers have seen. A state machine without this interface knows version 0 only.
 *
 * <p>docs/new-versions.md shows the order of a release.
 */
@NullMarked
public interface Versioned {
    /** Returns the newest version that this release knows; a constant. */
    int newestVersion();

    /**
     * Returns the oldest version that this release can still apply and restore; a constant, 0 by default. A member
     * refuses to start on data of an older one.
     */
    default int oldestVersion() {
        return 0;
    }

    /**
     * Tells the version under which the following calls run. The node calls it under the rules of {@code apply}, so it
     * must be deterministic. Whatever it throws stops every member.
     *
     * <p>If {@code from < to}, the group's version rises at this point of the log, possibly by several steps, and the
     * state machine may migrate its state. A new group rises from 0 before its first command, even if 0 is below
     * {@link #oldestVersion}. A {@link Timed} state machine has been told the time of a raise, but no time precedes a
     * founding. No command is applied until the migration returns.
     *
     * <p>If {@code from == to}, the state machine must only note the version. That call precedes the first command
     * or read, and each restore. A state on disk gets it after {@link OnDisk#open}.
     */
    void onVersion(int from, int to);

    /**
     * Returns the first version that can apply this command, which is 0 by default. A member rejects the command while
     * its group is below that version. Any thread may call it at any time, so it must read nothing but the command.
     * What it throws reaches the command's caller. It is not called once the group has {@link #newestVersion}. A typed
     * machine marks its records with {@code @Since} instead.
     */
    default int versionOf(DirectBuffer command, int offset, int length) {
        return 0;
    }
}
