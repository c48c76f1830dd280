package io.balsa.benchmarks.rig.load;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * One write: a key of eight bytes, and a value up to the length asked for. It never changes once it is made, so a
 * subject may keep it without a copy.
 *
 * @param bytes  the command
 * @param buffer the same bytes
 */
public record Command(byte[] bytes, UnsafeBuffer buffer) {
    /** How many keys are written. */
    public static final int KEYS = 1024;

    public long key() {
        return buffer.getLong(0, ByteOrder.BIG_ENDIAN);
    }

    /** One command of {@code length} bytes for each key. */
    public static Command[] all(int length) {
        return some(KEYS, length);
    }

    /** One command of {@code length} bytes for each of the first keys. */
    public static Command[] some(int keys, int length) {
        final Command[] all = new Command[keys];
        for (int key = 0; key < keys; key++) {
            final byte[] bytes = new byte[length];
            ByteBuffer.wrap(bytes).putLong(0, key);
            all[key] = new Command(bytes, new UnsafeBuffer(bytes));
        }
        return all;
    }
}
