package io.balsa.raft.shared;

import java.util.Map;
import java.util.Optional;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;

/**
 * Lets the test kit and the sessions read the commands, replies and states of a typed machine. Equal values may have
 * different bytes, as after a release that has reordered the components of a record.
 */
public interface StoredValues {
    /** Marks a state machine that knows its own encoding, or wraps one that may. */
    interface Source {
        Optional<StoredValues> storedValues();
    }

    /** Returns the values of {@code machine}, or empty if only its bytes are known. */
    static Optional<StoredValues> of(StateMachine<?> machine) {
        return machine instanceof Source source ? source.storedValues() : Optional.empty();
    }

    /** Encodes a command, and throws {@code IllegalArgumentException} if it is of another type. */
    byte[] encodeCommand(Object command);

    /**
     * Returns an encoded command in the form whose first byte is {@code firstByte}. Returns empty if it has that form
     * already, or cannot take it.
     */
    Optional<byte[]> inOtherForm(byte[] command, byte firstByte);

    Codec<Object> replies();

    /** Says how two encoded replies differ as values, or that one cannot be read. Returns empty if they are equal. */
    Optional<String> compareReplies(byte[] expected, byte[] actual);

    /** Compares the bytes of two views, as {@link #compareReplies} does. */
    Optional<String> compareStates(byte[] expected, byte[] actual);

    /**
     * Returns each name that a command, reply or state can store, with the first version that may use it. A name is
     * given by its path, as in {@code command.Pay.cents}, which stays the same when a class is renamed or moved. A
     * scalar is listed once more with its type, as in {@code command.Pay.cents:int}.
     */
    Map<String, Integer> names();
}
