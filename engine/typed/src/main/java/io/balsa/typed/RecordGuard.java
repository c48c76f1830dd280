package io.balsa.typed;

import io.balsa.raft.shared.CommandGuard;
import io.balsa.typed.internal.codec.Cbor;
import io.balsa.typed.internal.codec.CborInput;
import io.balsa.typed.internal.codec.CborItems;
import io.balsa.typed.internal.codec.StoredNames;
import io.balsa.typed.internal.codec.Zones;

/**
 * Checks that raw bytes decode to a command of a typed state machine, and re-encodes them if some member might be
 * unable to read their form.
 */
final class RecordGuard<C> implements CommandGuard {
    /**
     * Commands in the former form that nest deeper than this are re-encoded. Jackson needs much stack for nesting, and
     * the loop may have less of it than the caller's thread.
     */
    private static final int MAX_FORMER_DEPTH = 100;
    /** Limits the length of the reason in an error message, since it may quote the sender's bytes. */
    private static final int MAX_REASON_LENGTH = 200;

    private final RecordCodec<C> codec;
    private final String machine;

    RecordGuard(RecordCodec<C> codec, Class<?> machine) {
        this.codec = codec;
        this.machine = machine.getSimpleName().isEmpty() ? machine.getName() : machine.getSimpleName();
    }

    /**
     * Returns the bytes to log for a command, in a {@linkplain RecordCodec form} that all members can read.
     *
     * @throws IllegalArgumentException if the bytes are not a command, nest too deep for a new one, or the conversion
     *     would lose a value
     */
    @Override
    public byte[] admit(byte[] bytes) {
        final C command = read(bytes);
        if (RecordCodec.isExact(bytes)) {
            return bytes;
        }
        // The former form may name a marked component that is unused, and the former release would stop at that name.
        final boolean hasMarks = codec.latestMark().version() > 0;
        return hasMarks || CborItems.depthOf(bytes) > MAX_FORMER_DEPTH
            ? codec.encodeExact(command, RecordCodec.newCommandOutput()) : bytes;
    }

    private C read(byte[] bytes) {
        final C command;
        try {
            command = Zones.onlyKnown(() -> codec.decodeStrictly(bytes, new CborInput(Cbor.MAX_COMMAND_DEPTH)));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(refusal(String.valueOf(e.getMessage())), e);
        }
        if (command == null) {
            throw new IllegalArgumentException(refusal("it is null"));
        }
        return command;
    }

    private String refusal(String reason) {
        final String fact = reason.replace(StoredNames.OF_OTHER_RELEASE, "");
        final String line = fact.substring(0, Math.min(fact.length(), MAX_REASON_LENGTH))
            .replaceAll("\\R|\\p{Cntrl}", " ");
        return "the bytes are no command of " + machine + " (" + line + "): write them with RecordCodec.ofMachine("
            + machine + ".class), or first run the sender's version on all members";
    }
}
