package io.balsa.raft.internal.session;

import static io.balsa.raft.internal.session.SessionEntry.COMMAND_HEADER;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.call.AppendCheck;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Writes session entries to the leader's log, and leaves out each header that {@link LastHeader} implies. The caller
 * has checked that this member leads, and that the log has room for the entry with its header.
 */
final class SessionAppender {
    /** A longer command keeps its header, which costs less than the copy that would remove it. */
    private static final int MAX_SHORT_BYTES = 2048;

    private final RaftCore core;
    private final RaftLog log;
    private final Configurations configurations;
    private final LastHeader last = new LastHeader();
    /** Holds a short command behind the room for its header. */
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[COMMAND_HEADER + MAX_SHORT_BYTES]);
    /** The term of the entry in {@code last}. */
    private long lastTerm;
    private boolean hasLevel;

    SessionAppender(RaftCore core, RaftLog log, Configurations configurations) {
        this.core = core;
        this.log = log;
        this.configurations = configurations;
    }

    /** Appends the entry that {@code entry} has parsed at {@code offset}, and returns its index. */
    long append(SessionEntry entry, int offset, int length) {
        assert entry.standsAlone() : "only this class leaves out a header";
        if (!entry.isCommand()) {
            return write(entry.buffer(), offset, length);
        }
        if (continuesRun(entry, entry.commandLength())) {
            scratch.putBytes(COMMAND_HEADER, entry.buffer(), entry.commandOffset(), entry.commandLength());
            return writeNext(entry, entry.commandLength());
        }
        return note(write(entry.buffer(), offset, length), entry);
    }

    /** Appends a bare command with this header, and returns its index. */
    long append(SessionEntry header, byte[] command) {
        final int end = COMMAND_HEADER + command.length;
        final UnsafeBuffer entry = command.length <= MAX_SHORT_BYTES ? scratch : new UnsafeBuffer(new byte[end]);
        final byte[] bytes = entry.byteArray();
        System.arraycopy(command, 0, bytes, COMMAND_HEADER, command.length);
        if (continuesRun(header, command.length)) {
            return writeNext(header, command.length);
        }
        final int start = header.origin() == header.session() ? SessionEntry.writeOwnSessionHeader(bytes, header.id())
            : SessionEntry.writeCompactHeader(bytes, header.isOrdered() ? SessionEntry.ORDERED : SessionEntry.COMMAND,
                header.origin(), header.ticket(), header.id());
        return note(write(entry, start, end - start), header);
    }

    private boolean continuesRun(SessionEntry header, int commandLength) {
        return commandLength <= MAX_SHORT_BYTES
            && lastTerm == core.currentTerm()
            && last.implies(core.lastIndex() + 1, header);
    }

    /** Appends the command in {@code scratch} without its header. */
    private long writeNext(SessionEntry header, int commandLength) {
        assert core.lastTerm() == core.currentTerm() : "a run lies within one term";
        scratch.putByte(COMMAND_HEADER - 1, SessionEntry.NEXT);
        return note(write(scratch, COMMAND_HEADER - 1, 1 + commandLength), header);
    }

    private long write(DirectBuffer buffer, int offset, int length) {
        final long index = core.propose();
        AppendCheck.requireAt(index, log.append(core.currentTerm(), RaftLog.SESSION, buffer, offset, length));
        return index;
    }

    private long note(long index, SessionEntry header) {
        hasLevel = hasLevel || ((Members) configurations.at(core.commitIndex())).level() >= Levels.RUNS;
        if (hasLevel) {
            last.note(index, header);
            lastTerm = core.currentTerm();
        }
        return index;
    }
}
