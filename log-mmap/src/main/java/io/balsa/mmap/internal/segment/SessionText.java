package io.balsa.mmap.internal.segment;

import io.balsa.raft.shared.SessionHeader;
import org.agrona.DirectBuffer;

/**
 * Shows the entries of sessions, each in one line. It must read all of them in log order, since only the first command
 * of a run names its session.
 */
public final class SessionText {
    private static final String NO_COMMAND = "no command";

    private enum Form { NAMED, UNNAMED, CLOSING, OTHER }

    private final SessionHeader header = new SessionHeader();
    private Form form = Form.OTHER;
    private long index;
    private long term;
    private long session;
    private long sequence;

    /** Reads the header of the entry at this index and term. */
    public void read(long itsIndex, long itsTerm, DirectBuffer buffer, int offset, int length) {
        header.read(buffer, offset, length);
        form = parse(form == Form.NAMED && itsIndex == index + 1 && itsTerm == term);
        index = itsIndex;
        term = itsTerm;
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
                + CommandText.of(buffer, offset + length - header.commandLength(), header.commandLength(), longest);
        };
    }

    private String name() {
        return form == Form.NAMED ? "command " + sequence + " of " + session : "next command of a run";
    }

    private Form parse(boolean followsCommand) {
        if (!header.isComplete()) {
            return Form.OTHER;
        }
        if (header.closes()) {
            session = header.closedSession();
            return Form.CLOSING;
        }
        if (header.continuesRun()) {
            sequence++;
            return followsCommand ? Form.NAMED : Form.UNNAMED;
        }
        session = header.session();
        sequence = header.sequence();
        return header.isCommand() ? Form.NAMED : Form.OTHER;
    }
}
