package io.balsa.raft.testkit.internal;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Optional;

import io.balsa.raft.shared.StoredValues;
import io.balsa.raft.spi.StateMachine;

/** Takes and compares the bytes of state machines' views. */
public final class StateBytes {
    private StateBytes() {
    }

    /** Returns what a view of the present state writes, or empty if the machine offers no view. */
    public static Optional<byte[]> of(StateMachine<?> machine) {
        return machine.freeze().map(view -> {
            final ByteArrayOutputStream out = new ByteArrayOutputStream();
            try {
                view.writeTo(out);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } finally {
                view.release();
            }
            return out.toByteArray();
        });
    }

    /** Says how two states differ: as values if there are {@code values} to read them, and otherwise as bytes. */
    public static Optional<String> compare(Optional<StoredValues> values, byte[] expected, byte[] actual) {
        final int at = Arrays.mismatch(expected, actual);
        if (at < 0) {
            return Optional.empty();
        }
        return values.isPresent() ? values.get().compareStates(expected, actual)
            : Optional.of("its view has " + actual.length + " bytes, which differ from the expected "
                + expected.length + " at offset " + at);
    }
}
