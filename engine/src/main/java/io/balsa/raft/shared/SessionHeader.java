package io.balsa.raft.shared;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;

/**
 * Reads the header of a log entry of kind {@link RaftLog#SESSION}, in place. Little endian:
 *
 * <pre>
 *  open      | 1 | origin 8 | ticket 8 | sessions 4 | replies 4 |
 *  command   | 2 | origin 8 | ticket 8 | session 8 | sequence 8 | firstUnanswered 8 | command |
 *  ordered   | 3 | the same; applied only after the command before it
 *  feed      | 4 | origin 8 | ticket 8 |
 *  close     | 8 | origin 8 | ticket 8 | session 8 |
 *
 *  compact   | 5 | origin 8 | session 8 | ticket v | sequence v | sequence - firstUnanswered v | command |
 *  ordered   | 6 | the same
 *  own       | 7 | session 8 | sequence v | sequence - firstUnanswered v | command |
 *  next      | 9 | command |
 * </pre>
 *
 * {@code origin} names the incarnation of the member where a caller waits, and {@code ticket} that caller. In a
 * member's own session, the session stands for the origin and the sequence for the ticket. A
 * varint {@code v} has 1 to 9 bytes of 7 bits, the lowest first; the top bit announces another byte. Operations 3 and 4
 * are written from {@linkplain Levels level} 5 on, 8 from level 8 on, and 9 from level 9 on; 5 to 7 at any level.
 * Operation 9 takes its header from the entry before it.
 */
public class SessionHeader {
    /** The length of a command's long header. A member writes no compact header that is longer. */
    public static final int COMMAND_HEADER = 41;

    public static final byte OPEN = 1;
    public static final byte COMMAND = 2;
    public static final byte ORDERED = 3;
    public static final byte FEED = 4;
    public static final byte COMPACT_COMMAND = 5;
    public static final byte COMPACT_ORDERED = 6;
    public static final byte OWN_COMMAND = 7;
    public static final byte CLOSE = 8;
    public static final byte NEXT = 9;

    protected static final int ORIGIN = 1;
    protected static final int TICKET = 9;
    protected static final int OPEN_LENGTH = 25;
    protected static final int FEED_LENGTH = 17;
    protected static final int CLOSE_LENGTH = 25;
    protected static final int SESSION = 17;
    protected static final int SEQUENCE = 25;
    protected static final int FIRST_UNANSWERED = 33;
    protected static final int VARINT_BITS = 7;
    protected static final int CONTINUATION_BIT = 1 << VARINT_BITS;
    private static final int MAX_VARINT_BYTES = 9;
    private static final int MALFORMED = -1;

    private DirectBuffer buffer;
    private int offset;
    private int length;
    private byte operation;
    /**
     * The length of the header, or {@link #MALFORMED}. While a compact header is read, it is the position of the next
     * varint.
     */
    private int headerLength;
    private boolean isOrdered;
    private long origin;
    private long ticket;
    private long session;
    private long sequence;
    private long firstUnanswered;

    /** Points this reader at an entry, and parses its header. Check {@link #isComplete} next. */
    public final void read(DirectBuffer itsBuffer, int itsOffset, int itsLength) {
        if (buffer != itsBuffer) { // spares a run of entries the collector's write barrier
            buffer = itsBuffer;
        }
        offset = itsOffset;
        length = itsLength;
        operation = length > 0 ? buffer.getByte(offset) : 0;
        isOrdered = operation == ORDERED || operation == COMPACT_ORDERED;
        switch (operation) {
            case NEXT -> headerLength = 1;
            case OPEN -> readRequest(OPEN_LENGTH);
            case FEED -> readRequest(FEED_LENGTH);
            case CLOSE -> readRequest(CLOSE_LENGTH);
            case COMMAND, ORDERED -> readLongHeader();
            case COMPACT_COMMAND, COMPACT_ORDERED, OWN_COMMAND -> readCompactHeader();
            default -> headerLength = MALFORMED;
        }
    }

    /** Sets the header of a command whose bytes lack one. */
    protected final void assume(boolean ordered, long itsOrigin, long itsTicket, long itsSession, long itsSequence,
                                long itsFirstUnanswered) {
        operation = NEXT;
        isOrdered = ordered;
        origin = itsOrigin;
        ticket = itsTicket;
        session = itsSession;
        sequence = itsSequence;
        firstUnanswered = itsFirstUnanswered;
    }

    private void readRequest(int itsLength) {
        headerLength = length == itsLength ? length : MALFORMED;
        if (length == itsLength) {
            origin = longAt(ORIGIN);
            ticket = longAt(TICKET);
        }
    }

    private void readLongHeader() {
        headerLength = length >= COMMAND_HEADER ? COMMAND_HEADER : MALFORMED;
        if (length >= COMMAND_HEADER) {
            origin = longAt(ORIGIN);
            ticket = longAt(TICKET);
            session = longAt(SESSION);
            sequence = longAt(SEQUENCE);
            firstUnanswered = longAt(FIRST_UNANSWERED);
        }
    }

    private void readCompactHeader() {
        final boolean isOwn = operation == OWN_COMMAND;
        headerLength = ORIGIN + (isOwn ? Long.BYTES : 2 * Long.BYTES);
        if (length < headerLength) {
            headerLength = MALFORMED;
            return;
        }
        origin = longAt(ORIGIN);
        session = isOwn ? origin : longAt(ORIGIN + Long.BYTES);
        ticket = readVarint();
        sequence = isOwn ? ticket : readVarint();
        firstUnanswered = sequence - readVarint();
    }

    /** If the varint is cut off or too long, marks the entry as malformed and returns 0. */
    private long readVarint() {
        long number = 0;
        final int start = headerLength;
        final int maxBytes = start == MALFORMED ? 0 : Math.min(MAX_VARINT_BYTES, length - start);
        for (int i = 0; i < maxBytes; i++) {
            final byte next = buffer.getByte(offset + start + i);
            number |= (long) (next & (CONTINUATION_BIT - 1)) << (i * VARINT_BITS);
            if (next >= 0) {
                headerLength = start + i + 1;
                return number;
            }
        }
        headerLength = MALFORMED;
        return 0;
    }

    /**
     * Returns whether the operation is known and the header is whole. An entry without a command must end with its
     * header. The accessors are valid only if this returns true.
     */
    public boolean isComplete() {
        return headerLength != MALFORMED;
    }

    /**
     * Returns whether this complete entry carries a command, in any form. Only then are {@code session},
     * {@code sequence} and {@code firstUnanswered} valid.
     */
    public boolean isCommand() {
        return operation != OPEN && operation != FEED && operation != CLOSE;
    }

    public boolean isOrdered() {
        return isOrdered;
    }

    /** Returns whether this command's header follows from that of the entry before it. */
    public boolean continuesRun() {
        return operation == NEXT;
    }

    public boolean opens() {
        return operation == OPEN;
    }

    public boolean closes() {
        return operation == CLOSE;
    }

    /** Returns the session that this entry {@link #closes}. */
    public long closedSession() {
        return longAt(SESSION);
    }

    public long origin() {
        return origin;
    }

    public long ticket() {
        return ticket;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    /** Returns where the command begins, counted from the start of {@code buffer}. */
    public int commandOffset() {
        return offset + headerLength;
    }

    public int commandLength() {
        return length - headerLength;
    }

    /** Returns the session of a command. An entry that closes a session needs {@code closedSession} instead. */
    public long session() {
        return session;
    }

    public long sequence() {
        return sequence;
    }

    /** Returns the lowest sequence whose reply the client still needs. */
    public long firstUnanswered() {
        return firstUnanswered;
    }

    private long longAt(int field) {
        return buffer.getLong(offset + field, LITTLE_ENDIAN);
    }

    protected final int intAt(int field) {
        return buffer.getInt(offset + field, LITTLE_ENDIAN);
    }
}
