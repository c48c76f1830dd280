package io.balsa.raft.internal.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.Transport;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The leader's side of InstallSnapshot (Figure 13), one transfer per follower: asks how far the follower has got with
 * this very snapshot, goes on from there, a window ahead of what it has written, and starts over only where the
 * follower says so. The pace leaves network and processor to the commands that commit meanwhile.
 *
 * <p>Answers lag behind the bytes on the path, so none of them proves a loss. A sender in doubt pauses until the
 * transport has delivered all, asks again, and goes back only as far as that answer says.
 */
public final class SnapshotSender implements Rows.Table {
    /** How much may be delivered that the follower has not written yet. What is still on the path comes on top. */
    public static final int WINDOW = 4 << 20;
    /** After this time and a round trip, the answers to all that was delivered have arrived. */
    private static final long SETTLE_NS = 10_000_000;
    /** Pacing looks back no further: a transfer that was held up does not make up for it in a burst. */
    private static final long BURST_NS = 5_000_000;
    /** The pause after a refused question. The transport may be full, or may have to connect first. */
    private static final long REFUSED_NS = 1_000_000;
    private static final long NEVER = Long.MIN_VALUE;

    private final Outbox outbox;
    private final SnapshotStore store;
    private final Snapshots snapshots;
    private final OffLoop.Lane lane;
    private final long bytesPerSecond;
    private final long silenceNs;
    private final Transfer[] transfers = new Transfer[Rows.MAX];
    private final long[] failedNs = new long[Rows.MAX];
    private final UnsafeBuffer nothing = new UnsafeBuffer(new byte[0]);
    private final RaftLog log;
    private final Links links;
    /** Whether the first state's snapshot follows the first membership; empty until its file was read. */
    private Optional<Boolean> hasFirstMembership = Optional.empty();
    private boolean isSnapshotRequested;

    /** @param silenceNs how long to wait for an answer before asking again */
    public SnapshotSender(Outbox outbox, SnapshotStore store, Snapshots snapshots, OffLoop.Lane lane, Links links,
                          long bytesPerSecond, long silenceNs, RaftLog log) {
        this.outbox = outbox;
        this.store = store;
        this.snapshots = snapshots;
        this.lane = lane;
        this.bytesPerSecond = bytesPerSecond;
        this.silenceNs = silenceNs;
        this.log = log;
        this.links = links;
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        failedNs[row] = NEVER;
        stop(row);
    }

    private enum Step { TO_ASK, ASKED, STREAMING, IN_DOUBT }

    private final class Transfer {
        private final Snapshot snapshot;
        private final SnapshotBlocks blocks;
        private Step step = Step.TO_ASK;
        private boolean wasAnswered;
        /** Whether the snapshot was chosen for a follower that lacks version 0. */
        private boolean needsNoVersionZero;
        /** The {@linkplain Links incarnation} of the follower that was last asked. */
        private long boot;
        /** The follower wants this byte next: all before it is there, written or about to be. */
        private long wanted;
        private long written;
        private long next;
        private long heardNs;
        /** When the follower was last heard or asked, or the transport was last seen to hold bytes for it. */
        private long activeNs;
        private long pacedNs;

        private Transfer(int row, Snapshot snapshot, long nowNs) {
            this.snapshot = snapshot;
            blocks = new SnapshotBlocks(store, lane, snapshot, cause -> giveUp(row, this, cause));
            heardNs = nowNs;
            pacedNs = nowNs;
        }
    }

    /**
     * Continues the transfer to the follower in this {@linkplain Rows row}. It is called in every cycle while that
     * follower needs a snapshot.
     *
     * @param leastIndex the follower can restore no snapshot that ends before this index
     * @param lacksVersionZero whether the follower can restore no snapshot from before the first membership
     * @param room how many unwritten bytes the follower buffers
     */
    public void send(int row, long term, long nextIndex, long leastIndex, boolean lacksVersionZero, int room,
                     long nowNs) {
        final boolean isFit = transfers[row] != null && (transfers[row].needsNoVersionZero || !lacksVersionZero)
            && transfers[row].snapshot.index() >= Math.max(nextIndex, leastIndex);
        if (!isFit && !begin(row, leastIndex, lacksVersionZero, nowNs)) {
            return;
        }
        final Transfer transfer = transfers[row];
        if (transfer.boot != links.boot(row)) { // a follower drops what was sent to its former run
            transfer.boot = links.boot(row);
            transfer.step = Step.TO_ASK;
        }
        final long undelivered = outbox.undeliveredBytes(row, Transport.SNAPSHOT);
        if (undelivered > 0) {
            transfer.activeNs = nowNs;
        }
        final long waitNs = switch (transfer.step) {
            case TO_ASK -> REFUSED_NS;
            case IN_DOUBT -> SETTLE_NS + links.roundTripNs(row);
            case ASKED, STREAMING -> silenceNs + links.roundTripNs(row);
        };
        if (nowNs - transfer.activeNs >= waitNs) {
            final int code = outbox.installSnapshot(row, term, transfer.snapshot, 0, nothing, 0, 0);
            transfer.step = code == Transport.ACCEPTED ? Step.ASKED : Step.TO_ASK;
            transfer.activeNs = nowNs;
        } else if (transfer.step == Step.STREAMING) {
            stream(transfer, row, term, transfer.written + Math.min(room, WINDOW + undelivered), nowNs);
        }
    }

    private boolean begin(int row, long leastIndex, boolean lacksVersionZero, long nowNs) {
        if (failedNs[row] != NEVER && nowNs - failedNs[row] < silenceNs) {
            return false;
        }
        final boolean answers = !links.isSilent(row, silenceNs, nowNs);
        Optional<Snapshot> snapshot = snapshots.toSend(leastIndex, answers);
        if (lacksVersionZero && snapshot.isPresent() && snapshots.isFirst(snapshot.get().index())) {
            if (hasFirstMembership.isEmpty() && !readFirstMembership(row, snapshot.get(), nowNs)) {
                return false;
            }
            if (!hasFirstMembership.orElseThrow()) {
                snapshot = snapshots.toSend(snapshot.get().index() + 1, answers);
                isSnapshotRequested |= answers && snapshot.isEmpty();
            }
        }
        if (snapshot.isEmpty()) {
            return false;
        }
        failedNs[row] = NEVER;
        transfers[row] = new Transfer(row, snapshot.get(), nowNs);
        transfers[row].needsNoVersionZero = lacksVersionZero;
        snapshots.hold(row, transfers[row].snapshot);
        return true;
    }

    /** Returns false if the file cannot be read now. It succeeds once in a run, so it may use the loop. */
    private boolean readFirstMembership(int row, Snapshot first, long nowNs) {
        try {
            hasFirstMembership = Optional.of(store.membersOf(first).isPresent());
            return true;
        } catch (RaftException | OutOfMemoryError failure) {
            giveUp(row, new Transfer(row, first, nowNs), failure);
            failedNs[row] = nowNs;
            return false;
        }
    }

    /** Returns whether a follower has waited for a snapshot of the group's first version since the last call. */
    public boolean takeSnapshotRequest() {
        final boolean wasRequested = isSnapshotRequested;
        isSnapshotRequested = false;
        return wasRequested;
    }

    /** @param limit the position at which the window ends */
    private void stream(Transfer transfer, int row, long term, long limit, long nowNs) {
        transfer.pacedNs = Math.max(transfer.pacedNs, nowNs - BURST_NS);
        while (transfer.pacedNs < nowNs && transfer.next < transfer.snapshot.length()) {
            final int length = Math.min(outbox.maxSnapshotBytes(), transfer.blocks.prepare(transfer.next));
            if (length == 0 || transfer.next + length > limit) {
                return;
            }
            if (outbox.installSnapshot(row, term, transfer.snapshot, transfer.next,
                transfer.blocks.bufferOf(transfer.next), SnapshotBlocks.offsetOf(transfer.next),
                length) != Transport.ACCEPTED) {
                return;
            }
            transfer.next += length;
            transfer.pacedNs += length * 1_000_000_000L / bytesPerSecond;
        }
    }

    /** Returns whether a follower reads its snapshot, or could still go on with it. */
    public boolean needsFiles(long nowNs) {
        for (final Transfer transfer : transfers) {
            if (transfer != null
                && (nowNs - transfer.heardNs < silenceNs || transfer.snapshot.index() >= log.firstIndex() - 1)) {
                return true;
            }
        }
        return false;
    }

    /** Returns when the pace lets a waiting transfer go on, or {@link Long#MAX_VALUE} if none waits. */
    public long dueNs(long nowNs) {
        long dueNs = Long.MAX_VALUE;
        for (int row = 0; row < links.rows().count(); row++) {
            if (transfers[row] != null && transfers[row].pacedNs >= nowNs) {
                dueNs = Math.min(dueNs, transfers[row].pacedNs);
            }
        }
        return dueNs;
    }

    /**
     * Ends a transfer whose file cannot be read. An older file has made room for newer ones, so the newest takes its
     * place. If the newest is unreadable, the state in memory, which is sound, is written again. After a failure of the
     * process the same file is retried.
     */
    private void giveUp(int row, Transfer transfer, Throwable cause) {
        final boolean isOfProcess = FileFailures.isOfProcess(cause);
        if (!isOfProcess && !(cause instanceof RaftException) && !(cause instanceof IOException)) {
            throw new IllegalStateException("snapshot " + transfer.snapshot + " cannot be sent", cause);
        }
        if (transfers[row] == transfer) {
            transfers[row] = null;
        }
        if (!isOfProcess) {
            snapshots.onUnreadable(transfer.snapshot);
        }
        if (snapshots.newest().filter(transfer.snapshot::equals).isPresent()) {
            failedNs[row] = transfer.heardNs;
            if (isOfProcess) {
                snapshots.tell("the snapshot up to entry " + transfer.snapshot.index() + " cannot be sent now: "
                    + Causes.of(cause));
            } else {
                snapshots.renew(cause.getMessage());
            }
        }
    }

    /**
     * Verifies the file here, since the follower has received all of it and found that it differs from what was
     * announced.
     */
    private void check(int row, Transfer transfer) {
        lane.run(() -> {
            try (InputStream bytes = store.open(transfer.snapshot)) {
                return bytes.transferTo(OutputStream.nullOutputStream());
            }
        }, isSound -> {}, cause -> giveUp(row, transfer, cause));
    }

    /**
     * Handles a follower's answer, which asks for the byte at {@code position} next.
     *
     * @param written how many bytes the follower has on its disk
     */
    public void onResult(int row, long lastIncludedIndex, long contentHash, long position, long written, long nowNs) {
        final Transfer transfer = transfers[row];
        if (transfer == null || transfer.snapshot.index() != lastIncludedIndex
            || transfer.snapshot.contentHash() != contentHash || position > transfer.snapshot.length()) {
            return;
        }
        if (nowNs - transfer.heardNs >= silenceNs) {
            onReturn(row, transfer);
        }
        transfer.heardNs = nowNs;
        transfer.activeNs = nowNs;
        transfer.wasAnswered = true;
        if (written == 0 && transfer.written == transfer.snapshot.length()) {
            check(row, transfer);
        }
        if (transfer.step == Step.ASKED) {
            transfer.next = position;
        }
        if (position > transfer.wanted || position >= transfer.next) {
            transfer.step = Step.STREAMING;
        } else if (position < transfer.wanted || written == transfer.written) {
            transfer.step = Step.IN_DOUBT; // no write has caused this answer
        }
        transfer.wanted = position;
        transfer.written = written;
        transfer.next = Math.max(transfer.next, position);
    }

    /** A follower answers after a silence, during which its hold on the log may have run out. */
    private void onReturn(int row, Transfer transfer) {
        if (transfer.snapshot.index() < log.firstIndex() - 1) {
            transfers[row] = null; // a second snapshot would have to follow this one
        } else if (!transfer.wasAnswered) {
            snapshots.hold(row, transfer.snapshot);
        }
    }

    /** Records that this follower can take entries, and needs no snapshot any more. */
    public void onEntries(int row, long matchIndex, long acknowledgedBytes) {
        if (!snapshots.held().holds(row)) {
            return;
        }
        transfers[row] = null;
        snapshots.held().onProgress(row, matchIndex, acknowledgedBytes);
        onSent(row, matchIndex);
    }

    /**
     * Records that this follower has been sent the entries up to this index. At the end of the log it has caught up.
     */
    public void onSent(int row, long index) {
        if (snapshots.held().holds(row) && index >= log.lastIndex()) {
            snapshots.held().release(row);
        }
    }

    /** Records that this follower holds the log up to {@code matchIndex}. */
    public void onMatch(int row, long matchIndex) {
        if (matchIndex >= (transfers[row] == null ? log.firstIndex() - 1 : transfers[row].snapshot.index())) {
            onEntries(row, matchIndex, 0);
        }
    }

    /** Returns how much this follower has on its disk of the snapshot on its way. */
    public long bytesWritten(int row) {
        return transfers[row] == null ? 0 : transfers[row].written;
    }

    /** Returns the length of the snapshot that this follower is sent, or 0 without a transfer. */
    public long bytesInAll(int row) {
        return transfers[row] == null ? 0 : transfers[row].snapshot.length();
    }

    /** Ends all transfers and their holds on the log, after a change of role. */
    public void stop() {
        for (int row = 0; row < links.rows().count(); row++) {
            stop(row);
        }
    }

    private void stop(int row) {
        transfers[row] = null;
        snapshots.held().release(row);
    }
}
