package io.balsa.raft.internal.peer;

import io.balsa.raft.core.Rows;
import io.balsa.raft.shared.Shrinkable;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.wire.AppendPartEncoder;
import io.balsa.raft.wire.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Sends an entry that is too long for one frame in parts, which the follower's {@link PartAssembly} joins. Each peer
 * gets one such entry at a time. Sending resumes after back pressure, and starts over after any other refusal.
 */
public final class PartSender implements Rows.Table, Shrinkable {
    private static final int FIXED_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + AppendPartEncoder.BLOCK_LENGTH;

    /** Reads entries for the peer in a row, and returns false if it cannot now. */
    interface Source {
        boolean read(int row, long firstIndex, long lastIndex, RaftLog.EntryConsumer consumer);
    }

    /** Sends the first {@code length} bytes of the encoder's buffer, and returns the transport's code. */
    interface Sink {
        int send(int row, int stream, int length);
    }

    /** The entry that one peer is sent in parts. */
    private static final class LongEntry {
        /**
         * The unsent bytes, copied under back pressure to the offsets that they have in the entry. Without the copy,
         * the log would verify the whole entry for each retry.
         */
        private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer();
        /** Whether the leader has tried to send it since the last {@link PartSender#abandonStalledEntries}. */
        private boolean wasTried;
        /** The entry's index while sending waits to resume after back pressure, and otherwise 0. */
        private long index;
        /** The term in which this node sends the entry, whereas {@code term} is the entry's own. */
        private long leaderTerm;
        private long term;
        private byte kind;
        private int length;
        /** How many of the entry's bytes the transport has accepted. */
        private int sent;
    }

    private final Rows rows;
    private final AppendPartEncoder appendPart;
    private final int maxPartLength;
    private final Source source;
    private final Sink sink;
    private final RaftLog.EntryConsumer beginParts = this::beginParts;
    private final LongEntry[] longEntries = new LongEntry[Rows.MAX];
    /** The row of the peer that {@code send} is sending to. */
    private int partRow;
    /** The transport's result for the last part that was offered. */
    private int partsCode;

    PartSender(Rows rows, AppendPartEncoder appendPart, int maxFrameLength, Source source, Sink sink) {
        this.rows = rows;
        this.appendPart = appendPart;
        this.source = source;
        this.sink = sink;
        maxPartLength = maxFrameLength - FIXED_LENGTH - AppendPartEncoder.partHeaderLength();
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        longEntries[row] = new LongEntry();
    }

    /**
     * Sends the remaining parts of the entry at {@code index}, and returns the transport's code for the last part
     * tried. The caller has written the fields that {@code appendPart} shares with an AppendEntries.
     */
    int send(int row, long leaderTerm, long index) {
        partRow = row;
        final LongEntry entry = longEntries[row];
        entry.wasTried = true;
        if (isHalfSent(row, leaderTerm, index)) {
            sendParts(entry, entry.copy, 0);
        } else {
            entry.leaderTerm = leaderTerm;
            if (!source.read(row, index, index, beginParts)) {
                entry.index = 0;
                return Transport.BACK_PRESSURED;
            }
        }
        // An entry that has left, or was cut off, is sent again from its first part.
        entry.index = partsCode == Transport.BACK_PRESSURED ? index : 0;
        return partsCode;
    }

    /**
     * Returns whether back pressure interrupted the entry at {@code index} in {@code leaderTerm}, and sending it to
     * this peer can resume.
     */
    boolean isHalfSent(int row, long leaderTerm, long index) {
        return longEntries[row].index == index && longEntries[row].leaderTerm == leaderTerm;
    }

    /** Returns the length of the entry that this peer was last sent. */
    int entryLength(int row) {
        return longEntries[row].length;
    }

    /**
     * Sends an entry to {@code partRow} from its first part, and copies the rest under back pressure. Always returns
     * true; the outcome is in {@code partsCode}.
     */
    private boolean beginParts(long index, long term, byte kind, DirectBuffer buffer, int offset, int length) {
        final LongEntry entry = longEntries[partRow];
        entry.term = term;
        entry.kind = kind;
        entry.length = length;
        entry.sent = 0;
        sendParts(entry, buffer, offset);
        if (partsCode == Transport.BACK_PRESSURED) {
            entry.copy.putBytes(entry.sent, buffer, offset + entry.sent, length - entry.sent);
        }
        return true;
    }

    /**
     * Sends the unsent parts, and leaves the last result in {@code partsCode}. {@code offset} is where the whole entry
     * begins in {@code buffer}.
     */
    private void sendParts(LongEntry entry, DirectBuffer buffer, int offset) {
        while (entry.sent < entry.length) {
            final int part = Math.min(maxPartLength, entry.length - entry.sent);
            appendPart.limit(FIXED_LENGTH);
            appendPart.entryTerm(entry.term).kind(entry.kind).commandLength(entry.length).partOffset(entry.sent)
                .putPart(buffer, offset + entry.sent, part);
            partsCode = sink.send(partRow, Transport.APPEND, appendPart.limit());
            if (partsCode != Transport.ACCEPTED) {
                return;
            }
            entry.sent += part;
        }
    }

    /**
     * Gives up each half-sent entry that {@code send} has not tried since the last call, so its copy can shrink. A
     * later attempt starts at the first part.
     */
    public void abandonStalledEntries() {
        for (final LongEntry entry : longEntries) {
            if (entry != null) {
                entry.index = entry.wasTried ? entry.index : 0;
                entry.wasTried = false;
            }
        }
    }

    /** Returns by how much the copies have grown. */
    @Override
    public long grownBytes() {
        long bytes = 0;
        for (int row = 0; row < rows.count(); row++) {
            bytes += grownBytes(row);
        }
        return bytes;
    }

    private int grownBytes(int row) {
        return longEntries[row] == null ? 0 : longEntries[row].copy.capacity() - ExpandableArrayBuffer.INITIAL_CAPACITY;
    }

    /** Frees the grown copies, except those of entries that are still half sent. */
    @Override
    public void shrink() {
        for (int row = 0; row < rows.count(); row++) {
            if (grownBytes(row) > 0 && longEntries[row].index == 0) {
                longEntries[row] = new LongEntry();
            }
        }
    }
}
