package io.balsa.raft.internal.session;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.ToIntFunction;

import io.balsa.raft.CommandId;

/** Writes the session entries of the levels 6 to 8, as a follower forwards them and the log holds them. */
final class LevelEightEntries {
    private static final long ORIGIN = 0x0102_0304_0506_0708L;
    private static final long TICKET = 300;
    /** With the ticket, its numbers take one, two and three bytes. */
    private static final CommandId ID = new CommandId(0x1112_1314_1516_1718L, 70_000, 69_995);

    private LevelEightEntries() {
    }

    /** Returns the bytes of one run, and then what {@link #read} finds in them. */
    static List<String> written() {
        final EntryRun run = new EntryRun(new byte[256], 0);
        addCommand(run, entry -> SessionEntry.writeCompactHeader(entry, SessionEntry.COMMAND, ORIGIN, TICKET, ID));
        addCommand(run, entry -> SessionEntry.writeCompactHeader(entry, SessionEntry.ORDERED, ORIGIN, TICKET, ID));
        addCommand(run, entry -> SessionEntry.writeOwnSessionHeader(entry, ID));
        final byte[] close = SessionEntry.close(ORIGIN, TICKET, ID.session());
        run.add(close, 0, close.length);
        return read(HexFormat.of().formatHex(run.bytes().byteArray(), 0, run.end()));
    }

    private static void addCommand(EntryRun run, ToIntFunction<byte[]> header) {
        final byte[] entry = SessionEntry.withHeadroom(new byte[] {0x11, 0x22, 0x33});
        final int start = header.applyAsInt(entry);
        run.add(entry, start, entry.length - start);
    }

    /** Returns a run in hexadecimal, followed by the fields of each of its entries. */
    static List<String> read(String hex) {
        final byte[] bytes = HexFormat.of().parseHex(hex);
        final List<String> lines = new ArrayList<>(List.of(hex));
        for (final EntryRun run = new EntryRun(bytes, bytes.length); !run.isEmpty(); run.removeFirst()) {
            final SessionEntry entry = new SessionEntry(run.bytes(), run.firstOffset(), run.firstLength());
            lines.add("origin " + entry.origin() + " ticket " + entry.ticket() + " " + content(entry, bytes));
        }
        return lines;
    }

    private static String content(SessionEntry entry, byte[] bytes) {
        if (!entry.isWellFormed()) {
            return "malformed";
        }
        if (entry.closes()) {
            return "closes " + entry.closedSession();
        }
        final CommandId id = entry.id();
        return "session " + id.session() + " sequence " + id.sequence() + " unanswered " + id.firstUnanswered()
            + (entry.isOrdered() ? " ordered " : " command ")
            + HexFormat.of().formatHex(bytes, entry.commandOffset(), entry.commandOffset() + entry.commandLength());
    }
}
