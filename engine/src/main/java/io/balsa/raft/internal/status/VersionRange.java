package io.balsa.raft.internal.status;

import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Versioned;

/** Holds the {@linkplain Versioned versions} that a program knows, both ends included. */
public record VersionRange(int oldest, int newest) {
    /** The greatest version that a membership and a handshake hold. */
    public static final int MAX_VERSION = 0xFFFF;
    /** The range of a state machine that declares nothing. */
    public static final VersionRange UNDECLARED = new VersionRange(0, 0);

    /** Reads the range of a state machine, and throws {@code IllegalArgumentException} if it is invalid. */
    public static VersionRange of(StateMachine<?> machine) {
        final VersionRange range = machine.versioned()
            .map(versioned -> new VersionRange(versioned.oldestVersion(), versioned.newestVersion()))
            .orElse(UNDECLARED);
        if (range.oldest < 0 || range.oldest > range.newest || range.newest > MAX_VERSION) {
            throw new IllegalArgumentException("the state machine declares oldestVersion " + range.oldest
                + " and newestVersion " + range.newest + ": give 0 <= oldestVersion <= newestVersion <= "
                + MAX_VERSION);
        }
        return range;
    }

    public boolean contains(int version) {
        return oldest <= version && version <= newest;
    }

    /** Throws if the group has, or may have, reached a {@code version} above this range. */
    public void requireNotTooOld(int version) {
        if (version > newest) {
            throw new RaftException("this group was raised to version " + version + " of its rules, and this program"
                + " knows " + this + ": start a release that knows version " + version + "; the directory needs no"
                + " repair, even if that raise never committed");
        }
    }

    /** Throws if this member would have to apply or restore data of a {@code version} below this range. */
    public void requireNotTooNew(int version) {
        if (version < oldest) {
            throw new RaftException("this member's data need version " + version + " of the rules, and this program"
                + " knows " + this + ": start a release that knows version " + version + ", and keep it until the"
                + " group is at version " + oldest + " and this member has stored that; if no"
                + " release knows both that version and the group's, rebuild this member on an empty directory");
        }
    }

    /** Returns the range as the object of "knows". */
    @Override
    public String toString() {
        return oldest == newest ? "version " + newest + " only" : "versions " + oldest + " to " + newest;
    }
}
