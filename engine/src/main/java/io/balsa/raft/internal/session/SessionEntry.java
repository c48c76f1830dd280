package io.balsa.raft.internal.session;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;

import io.balsa.raft.CommandId;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;

/**
 * Writes and reads log entries of kind {@link RaftLog#SESSION}. Little endian:
 *
 * <pre>
 *  open      | 1 | origin 8 | ticket 8 | sessions 4 | replies 4 |
 *  command   | 2 | origin 8 | ticket 8 | session 8 | sequence 8 | firstUnanswered 8 | command |
 *  ordered   | 3 | the same; applied only after the command before it
 *  feed      | 4 | origin 8 | ticket 8 |
 * </pre>
 *
 * {@code origin} names the incarnation of the member where a caller waits, and {@code ticket} that caller. The last
 * two operations are written from level 5 on.
 */
public final class SessionEntry {
    public static final int COMMAND_HEADER = 41;

    static final byte OPEN = 1;
    static final byte COMMAND = 2;
    static final byte ORDERED = 3;
    static final byte FEED = 4;

    private static final int ORIGIN = 1;
    private static final int TICKET = 9;
    private static final int SESSIONS = 17;
    private static final int REPLIES = 21;
    private static final int OPEN_LENGTH = 25;
    private static final int FEED_LENGTH = 17;
    private static final int SESSION = 17;
    private static final int SEQUENCE = 25;
    private static final int FIRST_UNANSWERED = 33;
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, LITTLE_ENDIAN);

    private DirectBuffer buffer;
    private int offset;
    private int length;

    /** Makes a reader for the entries that {@link #wrap} names. */
    public SessionEntry() {
    }

    public SessionEntry(DirectBuffer buffer, int offset, int length) {
        wrap(buffer, offset, length);
    }

    public SessionEntry wrap(DirectBuffer itsBuffer, int itsOffset, int itsLength) {
        buffer = itsBuffer;
        offset = itsOffset;
        length = itsLength;
        return this;
    }

    public static byte[] open(long origin, long ticket, SessionLimits limits) {
        return begin(OPEN_LENGTH, OPEN, origin, ticket).putInt(limits.sessions()).putInt(limits.replies()).array();
    }

    /** Returns the entry that begins the record of skipped commands, which the feed needs. */
    public static byte[] feed(long origin, long ticket) {
        return begin(FEED_LENGTH, FEED, origin, ticket).array();
    }

    /** Returns a copy of a command behind room for the header, which {@link #name} fills in. */
    public static byte[] unnamed(byte[] command) {
        final byte[] entry = new byte[COMMAND_HEADER + command.length];
        System.arraycopy(command, 0, entry, COMMAND_HEADER, command.length);
        return entry;
    }

    /** Writes the header of a command's entry in place, and returns the entry. */
    static byte[] name(byte[] entry, byte operation, long origin, long ticket, CommandId id) {
        entry[0] = operation;
        LONGS.set(entry, ORIGIN, origin);
        LONGS.set(entry, TICKET, ticket);
        LONGS.set(entry, SESSION, id.session());
        LONGS.set(entry, SEQUENCE, id.sequence());
        LONGS.set(entry, FIRST_UNANSWERED, id.firstUnanswered());
        return entry;
    }

    public static byte[] command(long origin, long ticket, CommandId id, byte[] command) {
        return name(unnamed(command), COMMAND, origin, ticket, id);
    }

    public static byte[] ordered(long origin, long ticket, CommandId id, byte[] command) {
        return name(unnamed(command), ORDERED, origin, ticket, id);
    }

    private static ByteBuffer begin(int length, byte operation, long origin, long ticket) {
        return ByteBuffer.allocate(length).order(LITTLE_ENDIAN).put(operation).putLong(origin).putLong(ticket);
    }

    /** Whether a member can have written these bytes. The other methods rely on it. */
    public boolean isWellFormed() {
        if (length == OPEN_LENGTH) {
            return opens() && SessionLimits.areInRange(intAt(SESSIONS), intAt(REPLIES));
        }
        if (length == FEED_LENGTH) {
            return buffer.getByte(offset) == FEED;
        }
        return length >= COMMAND_HEADER && isCommand()
            && CommandId.areInRange(longAt(SEQUENCE), longAt(FIRST_UNANSWERED));
    }

    public boolean isCommand() {
        return buffer.getByte(offset) == COMMAND || isOrdered();
    }

    boolean isOrdered() {
        return buffer.getByte(offset) == ORDERED;
    }

    boolean opens() {
        return buffer.getByte(offset) == OPEN;
    }

    long origin() {
        return longAt(ORIGIN);
    }

    long ticket() {
        return longAt(TICKET);
    }

    DirectBuffer buffer() {
        return buffer;
    }

    int offset() {
        return offset;
    }

    int length() {
        return length;
    }

    SessionLimits limits() {
        return new SessionLimits(intAt(SESSIONS), intAt(REPLIES));
    }

    CommandId id() {
        return new CommandId(longAt(SESSION), longAt(SEQUENCE), longAt(FIRST_UNANSWERED));
    }

    private long longAt(int field) {
        return buffer.getLong(offset + field, LITTLE_ENDIAN);
    }

    private int intAt(int field) {
        return buffer.getInt(offset + field, LITTLE_ENDIAN);
    }
}
