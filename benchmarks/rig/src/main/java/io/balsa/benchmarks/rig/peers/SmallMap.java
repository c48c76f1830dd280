package io.balsa.benchmarks.rig.peers;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongConsumer;

import io.balsa.benchmarks.rig.load.Command;
import org.agrona.DirectBuffer;

/** The state machine of every subject: the last command under each key, and a count, which is the reply. */
public final class SmallMap {
    private final byte[][] values = new byte[Command.KEYS][];
    private final LongConsumer applied;
    private long count;

    SmallMap() {
        this(any -> {});
    }

    /** Reports each new count to {@code applied}. */
    public SmallMap(LongConsumer applied) {
        this.applied = applied;
    }

    /** Returns how many were put so far. */
    long put(byte[] command, int offset, int length) {
        return put(ByteBuffer.wrap(command, offset, length));
    }

    /** Consumes the command; returns how many were put so far. */
    long put(ByteBuffer command) {
        command.get(place(command.getLong(command.position()), command.remaining()));
        applied.accept(++count);
        return count;
    }

    /** Returns how many were put so far. */
    long put(DirectBuffer command, int offset, int length) {
        final byte[] place = place(command.getLong(offset, ByteOrder.BIG_ENDIAN), length);
        command.getBytes(offset, place, 0, length);
        applied.accept(++count);
        return count;
    }

    /** Returns a map with the same content, which later commands leave alone. */
    SmallMap copy() {
        final SmallMap copy = new SmallMap();
        Arrays.setAll(copy.values, row -> values[row] == null ? null : values[row].clone());
        copy.count = count;
        return copy;
    }

    void writeTo(OutputStream stream) throws IOException {
        final DataOutputStream out = new DataOutputStream(stream);
        out.writeLong(count);
        for (byte[] value : values) {
            out.writeInt(value == null ? 0 : value.length);
            if (value != null) {
                out.write(value);
            }
        }
    }

    /** Returns what {@link #writeTo} writes. */
    byte[] toBytes() {
        final ByteArrayOutputStream state = new ByteArrayOutputStream();
        try {
            writeTo(state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return state.toByteArray();
    }

    /** Replaces the content by what {@link #writeTo} wrote. */
    void readFrom(InputStream stream) throws IOException {
        final DataInputStream in = new DataInputStream(stream);
        count = in.readLong();
        for (int row = 0; row < values.length; row++) {
            in.readFully(place(row, in.readInt()));
        }
        applied.accept(count);
    }

    private byte[] place(long key, int length) {
        final int row = (int) key & (Command.KEYS - 1);
        if (values[row] == null || values[row].length != length) {
            values[row] = new byte[length];
        }
        return values[row];
    }
}
