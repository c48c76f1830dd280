package io.balsa.aeron.internal.driver;

import java.nio.ByteBuffer;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.balsa.aeron.internal.seal.SealedRuns;
import org.agrona.BitUtil;

/**
 * Works out where to cut the bytes of one read into datagrams. The kernel joins datagrams of one source and one length,
 * of which the last may be shorter. It states that length in a control message, which Java cannot read.
 *
 * <p>Unsealed datagrams are followed from frame to frame, so a payload is never searched. A frame <i>certainly</i>
 * begins a datagram unless it follows a carried report, or continues the frame before it in its term buffer. Even the
 * latter does if its sequence number is above that of the current datagram: a number that an inner frame has kept from
 * an earlier send is never higher.
 *
 * <ul>
 * <li>Each certain beginning is a multiple of the true length, and so is their greatest common divisor. Cuts at the
 * multiples of that divisor therefore split no datagram.
 * <li>Datagrams stay joined only if they continue each other, and Aeron then takes them as one.
 * <li>A sender seals all of its datagrams or none. Such runs are never refused while they are intact, so a
 * retransmission repairs what a damaged or foreign neighbour has cost.
 * </ul>
 *
 * <p>Only a seal detects all damage that UDP's checksum has missed. An unsealed frame passes with a damaged payload,
 * or with a wrong length that its neighbours happen to fill exactly.
 */
final class RunCuts {
    /** Stands for bytes whose frames contradict each other or the length of the read. */
    static final int MALFORMED = 0;

    private RunCuts() {
    }

    /** Returns the distance between the cuts, or {@link #MALFORMED}. The run is big-endian and ends at its limit. */
    static int spacing(ByteBuffer run) {
        if (SealedRuns.beginsAt(run, 0)) {
            final int spacing = SealedRuns.firstLength(run);
            return cutsOutUnsealedData(run, spacing) ? MALFORMED : spacing;
        }
        final int spacing = divisorOfBeginnings(run);
        if (spacing != MALFORMED && splitsNoFrame(run, spacing)) {
            return spacing;
        }
        // Of any other datagram Aeron reads the first frame at most, and the gate may want to count it.
        return isUnsealedData(run, 0) ? MALFORMED : run.limit();
    }

    private static boolean cutsOutUnsealedData(ByteBuffer run, int spacing) {
        for (int at = spacing; at < run.limit(); at += spacing) {
            if (isUnsealedData(run, at)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isUnsealedData(ByteBuffer run, int at) {
        return isOfTerm(run, at) || isReport(run, at);
    }

    private static int divisorOfBeginnings(ByteBuffer run) {
        int divisor = 0;
        long number = 0;
        int previous = 0;
        int at = 0;
        while (at < run.limit()) {
            final int length = lengthOnWire(run, at);
            if (length == MALFORMED) {
                return MALFORMED;
            }
            if (at > 0 && isReport(run, previous)) {
                number = number(run, at);
            } else if (at == 0 || !continues(run, previous, at) || (number > 0 && number(run, at) > number)) {
                divisor = gcd(at, divisor);
                number = number(run, at);
            }
            previous = at;
            at += length;
        }
        return divisor == 0 ? run.limit() : divisor;
    }

    private static boolean splitsNoFrame(ByteBuffer run, int spacing) {
        int at = 0;
        while (at < run.limit()) {
            final int length = lengthOnWire(run, at);
            if (at % spacing + length > spacing) {
                return false;
            }
            at += length;
        }
        return true;
    }

    /** Returns the bytes that a frame takes, or {@link #MALFORMED}. Padding and heartbeats are only a header. */
    private static int lengthOnWire(ByteBuffer run, int at) {
        final int type = type(run, at);
        if (type < 0) {
            return MALFORMED;
        }
        final int claimed = intAt(run, at);
        final int length = switch (type) {
            case HeaderFlyweight.HDR_TYPE_PAD -> claimed > 0 ? DataHeaderFlyweight.HEADER_LENGTH : MALFORMED;
            case HeaderFlyweight.HDR_TYPE_DATA -> claimed == 0 ? DataHeaderFlyweight.HEADER_LENGTH
                : BitUtil.align(claimed, FrameDescriptor.FRAME_ALIGNMENT);
            case HeaderFlyweight.HDR_TYPE_EXT -> claimed == CarriedReports.LENGTH ? claimed : MALFORMED;
            default -> claimed;
        };
        return length >= HeaderFlyweight.MIN_HEADER_LENGTH && length <= run.limit() - at ? length : MALFORMED;
    }

    /** Returns whether the frame at {@code at} lies directly behind that at {@code previous} in one term buffer. */
    private static boolean continues(ByteBuffer run, int previous, int at) {
        return type(run, previous) == HeaderFlyweight.HDR_TYPE_DATA && intAt(run, previous) > 0
            && isOfTerm(run, at) && intAt(run, at) > 0
            && rise(run, previous, at, DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET) == 0
            && rise(run, previous, at, DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET) == 0
            && rise(run, previous, at, DataHeaderFlyweight.TERM_ID_FIELD_OFFSET) == 0
            && rise(run, previous, at, DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET) == at - previous;
    }

    private static int rise(ByteBuffer run, int previous, int at, int field) {
        return intAt(run, at + field) - intAt(run, previous + field);
    }

    private static long number(ByteBuffer run, int at) {
        return isOfTerm(run, at) ? Long.reverseBytes(run.getLong(at + DataHeaderFlyweight.RESERVED_VALUE_OFFSET)) : 0;
    }

    private static boolean isReport(ByteBuffer run, int at) {
        return CarriedReports.beginsAt(run, at, run.limit() - at);
    }

    private static boolean isOfTerm(ByteBuffer run, int at) {
        final int type = type(run, at);
        return type == HeaderFlyweight.HDR_TYPE_DATA || type == HeaderFlyweight.HDR_TYPE_PAD;
    }

    private static int type(ByteBuffer run, int at) {
        return ReturnFrames.type(run, at, run.limit() - at);
    }

    private static int intAt(ByteBuffer run, int at) {
        return Integer.reverseBytes(run.getInt(at));
    }

    private static int gcd(int a, int b) {
        return b == 0 ? a : gcd(b, a % b);
    }
}
