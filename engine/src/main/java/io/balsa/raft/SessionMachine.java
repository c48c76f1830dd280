package io.balsa.raft;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;

import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Timed;
import org.agrona.DirectBuffer;

/**
 * Applies the command of a session to the program's state machine unless it was applied before. While sessions are
 * open, a snapshot is {@link #MARK}, the {@link SessionTable} and the machine's state; otherwise that state alone.
 */
class SessionMachine<R> implements StateMachine<R> {
    private static final byte[] MARK = HexFormat.of().parseHex("8942616c736153657373696f6e730d0a");

    private final StateMachine<R> machine;
    private final Codec<R> codec;
    private final SessionLimits limits;
    private SessionTable table = new SessionTable();
    private volatile boolean inUse;

    /** The outcome for the caller that an entry names. Its reply is the machine's, or the id of a new session. */
    record Answer(long origin, long ticket, SubmitOutcome<?> outcome) {
    }

    SessionMachine(StateMachine<R> machine, Codec<R> codec, SessionLimits limits) {
        this.machine = Objects.requireNonNull(machine, "machine");
        this.codec = Objects.requireNonNull(codec, "replies");
        this.limits = Objects.requireNonNull(limits, "limits");
    }

    /** The limits that this member asks for when it opens a session. */
    SessionLimits limits() {
        return limits;
    }

    /** Whether the group is known to have used sessions. Any thread. */
    boolean isInUse() {
        return inUse;
    }

    @Override
    public R apply(long index, long term, DirectBuffer command, int offset, int length) {
        return machine.apply(index, term, command, offset, length);
    }

    Answer apply(long index, long term, SessionEntry entry) {
        inUse = true;
        return new Answer(entry.origin(), entry.ticket(), entry.opens()
            ? new SubmitOutcome.Applied<>(index, table.open(index, entry.origin(), entry.ticket(), entry.limits()))
            : applyOnce(index, term, entry));
    }

    private SubmitOutcome<R> applyOnce(long index, long term, SessionEntry entry) {
        final CommandId id = entry.id();
        final SessionTable.Session session = table.use(id, index);
        if (session == null) {
            return new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.SESSION_EXPIRED);
        }
        if (id.sequence() < session.firstUnanswered()) {
            return new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);
        }
        final SessionTable.Reply earlier = session.replies().get(id.sequence());
        if (earlier != null) {
            return repeat(earlier);
        }
        final R reply = machine.apply(index, term, entry.buffer(), entry.offset() + SessionEntry.COMMAND_HEADER,
            entry.length() - SessionEntry.COMMAND_HEADER);
        table.keep(session, new SessionTable.Reply(id.sequence(), index, reply == null ? null : encode(reply)));
        return new SubmitOutcome.Applied<>(index, reply);
    }

    private byte[] encode(R reply) {
        try {
            return codec.encode(reply);
        } catch (RuntimeException unwritable) { // the state is sound, and only a repetition needs the bytes
            return SessionTable.LOST;
        }
    }

    private SubmitOutcome<R> repeat(SessionTable.Reply earlier) {
        if (earlier.bytes() == SessionTable.LOST) {
            return new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);
        }
        try {
            return new SubmitOutcome.Applied<>(earlier.index(),
                earlier.bytes() == null ? null : codec.decode(earlier.bytes().clone()));
        } catch (RuntimeException unreadable) { // from a newer member's snapshot; the state is sound all the same
            return new SubmitOutcome.Unknown<>(SubmitOutcome.Cause.REPLY_GONE);
        }
    }

    /** The digest that members compare: none where the machine has none, since equal sessions prove no equal state. */
    long comparedHash() {
        return machine.stateHash() == NO_HASH ? NO_HASH : stateHash();
    }

    @Override
    public long stateHash() {
        return table.isEmpty() ? machine.stateHash() : StateHash.of(machine.stateHash(), table.digest());
    }

    @Override
    public Optional<View> freeze() {
        final boolean hasSessions = !table.isEmpty();
        final View sessions = table.freeze();
        final View header = out -> {
            out.write(MARK);
            sessions.writeTo(out);
        };
        return machine.freeze().map(state -> out -> {
            if (hasSessions) {
                header.writeTo(out);
                state.writeTo(out);
            } else {
                final MarkGuard guard = new MarkGuard(out, header);
                state.writeTo(guard);
                guard.release();
            }
        });
    }

    @Override
    public void restore(InputStream state) throws IOException {
        final PushbackInputStream in = new PushbackInputStream(state, MARK.length);
        final byte[] first = in.readNBytes(MARK.length);
        if (Arrays.equals(first, MARK)) {
            table = SessionTable.read(new DataInputStream(in));
        } else {
            table = new SessionTable();
            in.unread(first);
        }
        inUse = inUse || !table.isEmpty();
        machine.restore(in);
    }

    /** Holds back the first bytes of a state, and puts a header before them if they equal the mark. */
    private static final class MarkGuard extends OutputStream {
        private final OutputStream out;
        private final View header;
        private int matched;
        private boolean released;

        MarkGuard(OutputStream out, View header) {
            this.out = out;
            this.header = header;
        }

        @Override
        public void write(int value) throws IOException {
            if (!released && matched < MARK.length && MARK[matched] == (byte) value) {
                matched++;
            } else {
                release();
                out.write(value);
            }
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            int done = 0;
            while (!released && done < length) {
                write(bytes[offset + done++]);
            }
            out.write(bytes, offset + done, length - done);
        }

        void release() throws IOException {
            if (!released) {
                released = true;
                if (matched == MARK.length) {
                    header.writeTo(out);
                }
                out.write(MARK, 0, matched);
            }
        }
    }

    /** The same around a machine that is told the time. */
    static final class WithTime<R> extends SessionMachine<R> implements Timed.Delegate {
        private final Timed timed;

        WithTime(StateMachine<R> machine, Codec<R> codec, SessionLimits limits) {
            super(machine, codec, limits);
            timed = (Timed) machine;
        }

        @Override
        public Timed timed() {
            return timed;
        }
    }
}
