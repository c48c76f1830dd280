package io.balsa.raft.shared;

import java.util.Optional;

import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Versioned;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets the test kit read and tell the {@linkplain Versioned versions} of a state machine. One that declares none knows
 * version 0.
 */
public final class KnownVersions {
    private final Optional<Versioned> machine;

    public KnownVersions(StateMachine<?> machine) {
        this.machine = machine.versioned();
    }

    public int oldest() {
        return machine.isPresent() ? machine.get().oldestVersion() : 0;
    }

    public int newest() {
        return machine.isPresent() ? machine.get().newestVersion() : 0;
    }

    public boolean contains(int version) {
        return oldest() <= version && version <= newest();
    }

    /** Returns whether a group at {@code version} takes this command. */
    public boolean allows(int version, byte[] command) {
        return version >= newest() || allows(version, new UnsafeBuffer(command), 0, command.length);
    }

    /** Returns whether a group at {@code version} takes the command in this range. */
    public boolean allows(int version, DirectBuffer command, int offset, int length) {
        return version >= newest() || machine.orElseThrow().versionOf(command, offset, length) <= version;
    }

    /** Tells the version of a state that is new, restored or opened. */
    public void tell(int version) {
        machine.ifPresent(versioned -> versioned.onVersion(version, version));
    }

    /** Lets the machine migrate its state, unless the two versions are equal. */
    public void raise(int from, int to) {
        if (from < to) {
            machine.orElseThrow().onVersion(from, to);
        }
    }

    /** Makes the calls that a new machine gets in a group which begins at {@code version}. */
    public void found(int version) {
        tell(0);
        raise(0, version);
    }

    /** Returns the range as the object of "knows". */
    @Override
    public String toString() {
        return oldest() == newest() ? "only version " + newest() : "versions " + oldest() + " to " + newest();
    }
}
