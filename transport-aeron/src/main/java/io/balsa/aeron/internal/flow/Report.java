package io.balsa.aeron.internal.flow;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.concurrent.TimeUnit;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Tells a sender which of its datagrams have arrived. It travels in the field for application feedback of Aeron's
 * status message. The sender numbers datagrams from 1, repeated ones anew, in the reserved value of their first frame.
 * Between members, {@code CarriedReports} also sends it with data.
 *
 * <pre>
 *  0        8         16        24             28                                                    60
 *  | newest | held ns | rebuilt | term length  | a bit for each of the last 256 numbers, at n mod 256 |  little-endian
 * </pre>
 */
public final class Report {
    /** The number of datagrams, up to and including {@code newest}, whose arrival a report can tell. */
    static final int SPAN = 256;
    /** A receiver with news reports this often, and after every {@link #DATAGRAMS} datagrams. */
    static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    static final int DATAGRAMS = 32;
    private static final int HELD_OFFSET = 8;
    private static final int REBUILT_OFFSET = 16;
    private static final int MAX_TERM_LENGTH_OFFSET = 24;
    private static final int BITS_OFFSET = 28;
    public static final int LENGTH = BITS_OFFSET + SPAN / Byte.SIZE;

    /** The highest number that has arrived, or 0. */
    public long newest;
    /** The time from the arrival of datagram {@code newest} to this report. */
    public long heldNs;
    /** The stream position up to which the receiver has all data, without gaps. */
    public long rebuilt;
    /** The maximum term buffer length for which the receiver has memory. */
    public int maxTermLength;
    private final long[] bits = new long[SPAN / Long.SIZE];

    /**
     * Notes the arrival of a datagram with a positive number. It ignores a number that is {@code SPAN} or more below
     * {@code newest}.
     */
    public void add(long number) {
        for (long skipped = number - 1; skipped > newest && number - skipped < SPAN; skipped--) {
            bits[word(skipped)] &= ~(1L << skipped);
        }
        newest = Math.max(newest, number);
        if (newest - number < SPAN) {
            bits[word(number)] |= 1L << number;
        }
    }

    /** Returns whether datagram {@code number} has arrived. It is false for all but the last {@link #SPAN} numbers. */
    public boolean has(long number) {
        return number <= newest && newest - number < SPAN && (bits[word(number)] & (1L << number)) != 0;
    }

    /** Encodes this report into the {@code LENGTH} bytes at {@code offset}. */
    public void write(MutableDirectBuffer buffer, int offset) {
        buffer.putLong(offset, newest, LITTLE_ENDIAN);
        buffer.putLong(offset + HELD_OFFSET, heldNs, LITTLE_ENDIAN);
        buffer.putLong(offset + REBUILT_OFFSET, rebuilt, LITTLE_ENDIAN);
        buffer.putInt(offset + MAX_TERM_LENGTH_OFFSET, maxTermLength, LITTLE_ENDIAN);
        for (int i = 0; i < bits.length; i++) {
            buffer.putLong(offset + BITS_OFFSET + i * Long.BYTES, bits[i], LITTLE_ENDIAN);
        }
    }

    /** Overwrites this report from the {@code LENGTH} bytes at {@code offset}, without validating the values. */
    public void read(DirectBuffer buffer, int offset) {
        newest = buffer.getLong(offset, LITTLE_ENDIAN);
        heldNs = buffer.getLong(offset + HELD_OFFSET, LITTLE_ENDIAN);
        rebuilt = buffer.getLong(offset + REBUILT_OFFSET, LITTLE_ENDIAN);
        maxTermLength = buffer.getInt(offset + MAX_TERM_LENGTH_OFFSET, LITTLE_ENDIAN);
        for (int i = 0; i < bits.length; i++) {
            bits[i] = buffer.getLong(offset + BITS_OFFSET + i * Long.BYTES, LITTLE_ENDIAN);
        }
    }

    /** Returns the index of the element of {@code bits} that holds the bit for {@code number}. */
    private static int word(long number) {
        return (int) (number & (SPAN - 1)) / Long.SIZE;
    }
}
