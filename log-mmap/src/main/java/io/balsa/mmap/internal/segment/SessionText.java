package io.balsa.mmap.internal.segment;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

import org.agrona.DirectBuffer;

/**
 * Shows the entries of sessions, each in one line. It must read all of them in log order, since only the first command
 * of a run names its session.
 */
public final class SessionText {
    // The layout of a session's entry, which is a stored format.
    private static final int COMMAND = 2;
    private static final int ORDERED = 3;
    private static final int SHORT_COMMAND = 5;
    private static final int SHORT_ORDERED = 6;
    private static final int OWN_COMMAND = 7;
    private static final int CLOSE = 8;
    private static final int NEXT = 9;
    private static final String NO_COMMAND = "no command";
    private static final int MAX_HEADER_BYTES = 44;

    private enum Form { NAMED, UNNAMED, CLOSING, OTHER }

    private Form form = Form.OTHER;
    private long index;
    private long term;
    private long session;
    private long sequence;
    private int headerLength;

    /** Reads the header of the entry at this index and term. */
    public void read(long itsIndex, long itsTerm, DirectBuffer buffer, int offset, int length) {
        final ByteBuffer header = ByteBuffer.allocate(Math.min(length, MAX_HEADER_BYTES)).order(LITTLE_ENDIAN);
        buffer.getBytes(offset, header.array());
        try {
            form = parse(header, form == Form.NAMED && itsIndex == index + 1 && itsTerm == term);
        } catch (BufferUnderflowException | IllegalArgumentException cutOff) {
            form = Form.OTHER;
        }
        index = itsIndex;
        term = itsTerm;
        headerLength = header.position();
    }

    /**
     * Returns the entry that was read last as "command N of SESSION: ..." with the command as {@link CommandText} shows
     * it, or as "close of SESSION". A command whose predecessor was not read is the "next command of a run". Any other
     * operation, or a truncated entry, gives "no command".
     */
    public String show(DirectBuffer buffer, int offset, int length, int longest) {
        return switch (form) {
            case OTHER -> NO_COMMAND;
            case CLOSING -> "close of " + session;
            case NAMED, UNNAMED -> name() + ": "
                + CommandText.of(buffer, offset + headerLength, length - headerLength, longest);
        };
    }

    private String name() {
        return form == Form.NAMED ? "command " + sequence + " of " + session : "next command of a run";
    }

    private Form parse(ByteBuffer header, boolean followsCommand) {
        final int operation = header.get();
        return switch (operation) {
            case NEXT -> {
                sequence++;
                yield followsCommand ? Form.NAMED : Form.UNNAMED;
            }
            case CLOSE -> {
                session = header.position(1 + 2 * Long.BYTES).getLong();
                yield Form.CLOSING;
            }
            case COMMAND, ORDERED -> {
                session = header.position(1 + 2 * Long.BYTES).getLong();
                sequence = header.getLong();
                header.getLong(); // the first unanswered command
                yield Form.NAMED;
            }
            case SHORT_COMMAND, SHORT_ORDERED, OWN_COMMAND -> {
                session = header.position(operation == OWN_COMMAND ? 1 : 1 + Long.BYTES).getLong();
                final long ticket = shortNumber(header);
                sequence = operation == OWN_COMMAND ? ticket : shortNumber(header);
                shortNumber(header); // the first unanswered command
                yield Form.NAMED;
            }
            default -> Form.OTHER;
        };
    }

    /** Reads an unsigned varint of at most nine bytes: 7 bits a byte, the lowest first. */
    private static long shortNumber(ByteBuffer entry) {
        long number = 0;
        byte digit = -1;
        for (int shift = 0; digit < 0; shift += 7) {
            if (shift >= Long.SIZE - 1) {
                throw new IllegalArgumentException("a varint of over nine bytes");
            }
            digit = entry.get();
            number |= (digit & 0x7FL) << shift;
        }
        return number;
    }
}
