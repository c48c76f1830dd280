package io.balsa.client.internal.message;

import static io.balsa.client.internal.message.MessageReader.DATA_HEADER;
import static io.balsa.client.internal.message.MessageReader.FIELDS;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;

import io.balsa.client.wire.MessageHeaderDecoder;
import io.balsa.client.wire.MessageHeaderEncoder;
import io.balsa.client.wire.RollCallDecoder;
import io.balsa.client.wire.RollCallEncoder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes a keep-alive for pending requests. A client lists the requests that it waits for at a port, and the port
 * answers with those that it is working on. Each listed request takes about one byte. The wire schema
 * names the message {@code RollCall}.
 */
public final class KeepAlive {
    /** The operation. It needs no right, since it tells a client only of its own requests. */
    public static final int OPERATION = 15;

    /** Exceeds what a port has under way. A client lists its oldest requests. */
    private static final int MAX_NUMBERS = 1 << 17;

    private final long vouchNs;
    private final long[] numbers;

    private KeepAlive(long vouchNs, long[] numbers) {
        this.vouchNs = vouchNs;
        this.numbers = numbers;
    }

    /** Takes the {@link Ticket#number}s in any order. */
    public static KeepAlive of(long vouchNs, Collection<Long> numbers) {
        return new KeepAlive(vouchNs,
            numbers.stream().mapToLong(Long::longValue).sorted().limit(MAX_NUMBERS).toArray());
    }

    /** Returns, for an answer, how long the client may rely on this member; 0 where it should ask another. */
    public long vouchNs() {
        return vouchNs;
    }

    public boolean has(long number) {
        return Arrays.binarySearch(numbers, number) >= 0;
    }

    public byte[] encode() {
        final ByteArrayOutputStream steps = new ByteArrayOutputStream();
        long last = 0;
        for (final long number : numbers) {
            long step = number - last;
            for (; step >>> 7 != 0; step >>>= 7) {
                steps.write((int) step | 0x80);
            }
            steps.write((int) step);
            last = number;
        }
        final byte[] bytes = new byte[FIELDS + RollCallEncoder.BLOCK_LENGTH + DATA_HEADER + steps.size()];
        new RollCallEncoder().wrapAndApplyHeader(new UnsafeBuffer(bytes), 0, new MessageHeaderEncoder())
            .vouchNs(vouchNs).putNumbers(steps.toByteArray(), 0, steps.size());
        return bytes;
    }

    /** Reads a message, or throws {@link MalformedException}. */
    public static KeepAlive decode(byte[] bytes) {
        final MessageReader in = new MessageReader(bytes, RollCallDecoder.TEMPLATE_ID, RollCallDecoder.BLOCK_LENGTH);
        final ByteBuffer steps = ByteBuffer.wrap(in.data());
        final long[] numbers = new long[Math.min(steps.remaining(), MAX_NUMBERS)];
        int count = 0;
        for (long last = 0; steps.hasRemaining(); numbers[count++] = last) {
            final long number = last + readStep(steps);
            MessageReader.require(number > last && count < numbers.length, "number of a request");
            last = number;
        }
        return new KeepAlive(
            new RollCallDecoder().wrapAndApplyHeader(in.buffer(), 0, new MessageHeaderDecoder()).vouchNs(),
            Arrays.copyOf(numbers, count));
    }

    private static long readStep(ByteBuffer steps) {
        long step = 0;
        for (int shift = 0; shift < Long.SIZE && steps.hasRemaining(); shift += 7) {
            final byte part = steps.get();
            step |= (part & 0x7fL) << shift;
            if (part >= 0) {
                return step;
            }
        }
        throw new MalformedException("number of a request");
    }
}
