package io.balsa.raft.testkit.internal;

import java.util.Optional;

import io.balsa.raft.shared.KnownVersions;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Versioned;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.DirectBuffer;

/**
 * Stands between one process and the {@link Versioned} side of its machine. It checks that each call runs under the
 * version that the log names for its index, on a state that has passed each migration once. Logs match, so an index
 * then has one version everywhere.
 */
final class VersionWatch implements Versioned {
    private static final int UNTOLD = -1;

    private final SimWorld<?> world;
    private final int node;
    private final Optional<Versioned> machine;
    private final KnownVersions known;
    private int told;
    /** The version that the state has reached, by migrations or by a restore. */
    private int ofState;

    VersionWatch(SimWorld<?> world, int node, StateMachine<?> machine) {
        this.world = world;
        this.node = node;
        this.machine = machine.versioned();
        known = new KnownVersions(machine);
        told = this.machine.isPresent() ? UNTOLD : 0;
    }

    /** Returns this watch, unless the machine declares no versions. */
    Optional<Versioned> ifDeclared() {
        return machine.map(declared -> this);
    }

    @Override
    public int newestVersion() {
        return known.newest();
    }

    @Override
    public int oldestVersion() {
        return known.oldest();
    }

    @Override
    public int versionOf(DirectBuffer command, int offset, int length) {
        return machine.orElseThrow().versionOf(command, offset, length);
    }

    @Override
    public void onVersion(int from, int to) {
        if (from != to) {
            if (from > to || from != told || from != ofState || !known.contains(to)) {
                fail("migrates from version " + from + " to " + to);
            }
            world.note(node, "migrates to version ", to);
            ofState = to;
        }
        told = to;
        machine.orElseThrow().onVersion(from, to);
    }

    boolean isBelowNewest() {
        return told < known.newest();
    }

    /** Checks the version under which a command or a time entry is about to be applied. */
    void beforeCall(LogEntry entry) {
        if (entry.knowsVersion() && (told != entry.version() || ofState != told || !known.contains(told))) {
            fail("applies " + entry + ", which has version " + entry.version());
        }
    }

    /** Checks that the group had the version of a command before the command entered the log. */
    void beforeCommand(LogEntry entry, DirectBuffer command, int offset, int length) {
        beforeCall(entry);
        if (!known.allows(told, command, offset, length)) {
            fail("applies " + entry + ", which needs version " + versionOf(command, offset, length));
        }
    }

    /** Checks the version of a state that a snapshot or a mark of this entry brings. */
    void onRestore(LogEntry entry) {
        if (entry.knowsVersion() && (told != entry.version() || !known.contains(told))) {
            fail("begins after " + entry + ", which has version " + entry.version());
        }
        ofState = told;
    }

    private void fail(String what) {
        world.guarded(() -> {
            throw new Violation("Versions: n" + node + " " + what + "; its machine knows " + known + ", was told "
                + (told == UNTOLD ? "none" : told) + ", and has a state of version " + ofState);
        });
    }
}
