package io.balsa.typed;

import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.raft.spi.Codec;

/** Writes the values of {@link Notebook} and {@link Bank} in the exact form. */
final class ExactValues {
    private ExactValues() {
    }

    /** Returns a line for each value: its CBOR, and whether the codec reads an equal value from that. */
    static List<String> written() {
        return Stream.concat(Notebook.NOTES.stream().map(note -> line(Notebook.Note.class, note)),
            Stream.concat(Bank.HARMLESS.stream(), Bank.LOSSY.stream()).map(value -> line(value.getClass(), value)))
            .toList();
    }

    private static <T> String line(Class<T> type, Object value) {
        final Codec<T> codec = RecordCodec.of(type).exact();
        final byte[] bytes = codec.encode(type.cast(value));
        return HexFormat.of().formatHex(bytes) + " " + value.equals(codec.decode(bytes));
    }
}
