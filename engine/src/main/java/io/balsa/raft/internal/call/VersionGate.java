package io.balsa.raft.internal.call;

import java.util.Optional;
import java.util.function.Supplier;

import io.balsa.raft.Leadership;
import io.balsa.raft.internal.status.VersionHistory;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Versioned;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps a command out of the log until the group has its {@linkplain Versioned#versionOf version}. Any thread may call
 * it. A command is <i>early</i> while this member does not know that version to be committed.
 *
 * <p>The member that takes a command checks it. That suffices, since a committed raise is in the log of every leader
 * that can commit the command. A member that lags knows too low a version, so it rejects a submitted command only after
 * a {@link LevelWaits.Barrier} that began behind the call.
 */
public final class VersionGate {
    private final Optional<Versioned> machine;
    private final int newest;
    private final VersionHistory history;
    private final Supplier<Leadership> leadership;
    /** Whether this member has led a group that went on without the version of an offered command. */
    private volatile boolean hasRefusedOffer;

    public VersionGate(Optional<Versioned> machine, VersionHistory history, Supplier<Leadership> leadership) {
        this.machine = machine;
        this.history = history;
        this.leadership = leadership;
        newest = machine.map(Versioned::newestVersion).orElse(0);
    }

    /** Returns the version of an early command, and 0 for any other. It throws what the state machine throws. */
    public int awaitedBy(byte[] command) {
        return has(newest) ? 0 : awaitedBy(new UnsafeBuffer(command), 0, command.length);
    }

    private int awaitedBy(DirectBuffer command, int offset, int length) {
        final int version = has(newest) ? 0 : machine.orElseThrow().versionOf(command, offset, length);
        return has(version) ? 0 : version;
    }

    /** Returns whether this member knows that the group has committed {@code version} or a later one. */
    public boolean has(int version) {
        return version <= history.committed();
    }

    /**
     * Checks a command whose caller cannot wait for a read, and returns the version for {@link #mayAppend}. Only a
     * leader can tell at once that the group lacks a version, since its log has all raises. In a new group even the
     * leader has yet to choose the version.
     *
     * @throws IllegalArgumentException if this member leads, and its log lacks the command's version
     */
    int checkOffer(DirectBuffer command, int offset, int length) {
        final int version = awaitedBy(command, offset, length);
        if (version > 0) {
            final Leadership known = leadership.get();
            if (known.leads() && (known.level() > Levels.FIRST || hasRefusedOffer) && version > history.logged()) {
                throw new IllegalArgumentException(describe(version));
            }
        }
        return version;
    }

    /** Returns whether a leader may append a command now. An entry behind a raise commits only with that raise. */
    boolean mayAppend(int version) {
        if (version <= history.logged()) {
            return true;
        }
        hasRefusedOffer = true;
        return false;
    }

    /** Returns why a command of {@code version} is refused, and the remedy. */
    public String describe(int version) {
        return "the command needs version " + version + " of the rules, and the group is at version "
            + history.committed() + ": run the new release on all members, then call raiseVersion(" + version
            + ") or run `balsa group version " + version + "`";
    }
}
