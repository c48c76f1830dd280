package io.balsa.raft.internal.apply;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

import io.balsa.raft.Feed;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.session.SessionEntry;
import io.balsa.raft.internal.status.VersionHistory;
import io.balsa.raft.internal.thread.Mailbox;
import io.balsa.raft.internal.thread.WholeQueue;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StorageException;
import org.agrona.DirectBuffer;

/**
 * Copies applied entries from the log for the consumers of the {@linkplain Feed feed}, who take turns. It keeps nothing
 * between two requests of a consumer. It belongs to the loop, except where it says otherwise.
 */
public final class Feeds {
    /** All consumers together get this many bytes in a cycle, so that they delay commands and heartbeats little. */
    private static final int BYTES_PER_CYCLE = 64 << 10;
    /** Slow calls make cycles rare, so a cycle may copy one byte for this many nanoseconds of the applier's overrun. */
    private static final int NS_PER_BYTE = 2;
    private static final int MAX_BYTES_PER_CYCLE = 16 << 20;
    /**
     * The interval at which a request that waits for the id of the
     * {@linkplain io.balsa.raft.shared.Foundings founding}, or for a file descriptor, is checked.
     */
    private static final long RECHECK_NS = 20_000_000;
    private static final String STOPPED = "this member has stopped; ask another member";
    private static final String RELOAD = "; load the state, and go on after its index";

    private final FeedOrigin origin;
    private final LongSupplier indexBeforeCommands;
    private final int maxWaiting;
    private final RaftCore core;
    private final RaftLog log;
    private final Applier<?> applier;
    private final FeedHorizon horizon;
    private final VersionHistory versions;
    private final Mailbox<FeedRequest> asked = new Mailbox<>(request -> request.refuse(STOPPED));
    private final Queue<FeedRequest> waiting = new WholeQueue<>();
    private final SessionEntry sessionEntry = new SessionEntry();
    private final RaftLog.EntryConsumer copy = this::copy;
    /** The request that {@code doWork} has taken out of {@code waiting} to serve it, or null. */
    private FeedRequest served;
    /** How many bytes all requests together may still copy in this cycle. */
    private long bytesLeft;
    /** The last index that all waiting requests have been compared with, or -1. */
    private long seenIndex = -1;
    private long dueNs = Long.MAX_VALUE;

    /** Creates a feed at which up to {@code maxWaiting} requests may wait at once. */
    public Feeds(FeedOrigin origin, LongSupplier indexBeforeCommands, int maxWaiting, RaftCore core, RaftLog log,
                 Applier<?> applier, StateMachine<?> machine, VersionHistory versions) {
        this.indexBeforeCommands = indexBeforeCommands;
        this.versions = versions;
        this.origin = origin;
        this.maxWaiting = maxWaiting;
        this.core = core;
        this.log = log;
        this.applier = applier;
        horizon = new FeedHorizon(applier, machine);
    }

    /**
     * Requests the entries after the position {@code from}. Any thread may call this. The request waits up to
     * {@code timeout} for entries. {@code maxBytes} bounds the log entries that are read, each with an overhead, but
     * the first may exceed it. A timeout gives a batch, which may be empty. A position from which this log cannot
     * continue gives {@code Feed.Gone}. The future fails if too many requests wait, if this member has stopped, or if
     * it was removed and has nothing to deliver.
     */
    public CompletableFuture<Feed<byte[]>> ask(Feed.Position from, int maxBytes, Duration timeout) {
        final FeedRequest request = new FeedRequest(from, maxBytes, timeout);
        asked.post(request);
        return request.outcome;
    }

    /** Serves the waiting requests, and returns how many arrived or made progress. Call it after the applier. */
    public int doWork(long nowNs) {
        int work = take(nowNs);
        horizon.poll();
        final boolean mayRead = !applier.restores();
        if (waiting.isEmpty() || (nowNs < dueNs && (!mayRead || seenIndex == horizon.lastIndex()))) {
            return work;
        }
        bytesLeft = mayRead ? Math.clamp(applier.overrunNs() / NS_PER_BYTE, BYTES_PER_CYCLE, MAX_BYTES_PER_CYCLE) : 0;
        dueNs = Long.MAX_VALUE;
        for (int left = waiting.size(); left > 0 && !asked.isClosed() && (bytesLeft > 0 || !mayRead); left--) {
            served = waiting.remove();
            if (!served.outcome.isDone() && serve(served, mayRead, nowNs)) {
                work++;
            }
            if (!served.outcome.isDone()) {
                waiting.add(served);
                dueNs = Math.min(dueNs, served.deadlineNs);
            }
        }
        served = null;
        seenIndex = bytesLeft > 0 ? horizon.lastIndex() : -1;
        if (mayRead && bytesLeft <= 0) {
            dueNs = nowNs; // the rest have their turns in the next cycle
        }
        return work;
    }

    /** Returns how many new requests it has accepted or refused. */
    private int take(long nowNs) {
        int taken = 0;
        for (FeedRequest request = asked.poll(); request != null; request = taken < maxWaiting ? asked.poll() : null) {
            taken++;
            served = request; // where stop() finds it, if memory runs out here
            if (waiting.size() >= maxWaiting) {
                request.refuse(maxWaiting + " requests wait at this member; ask again later");
            } else {
                request.deadlineNs = nowNs + Math.min(request.timeoutNs, Long.MAX_VALUE - nowNs);
                waiting.add(request);
                dueNs = nowNs;
            }
            served = null;
        }
        return taken;
    }

    /**
     * Returns whether {@code request} has advanced or was answered. {@code mayRead} is false during a restore.
     *
     * <p>A consumer that loaded the backup from which this group was restored asks for the position right after that
     * backup. A restore shifts the indexes, so that position is first moved to the start of the log, if the log still
     * begins at the restore. So is any earlier position, if the log begins at the {@link FirstState}.
     */
    private boolean serve(FeedRequest request, boolean mayRead, long nowNs) {
        final long before = request.index;
        final long lastIndex = horizon.lastIndex();
        final long base = log.firstIndex() - 1;
        if (request.index < base
            && (base <= indexBeforeCommands.getAsLong() || origin.isAfterBackup(request.from, base))) {
            request.index = base; // also when nothing is read: the answer names this group, so it needs its index
            request.term = log.baseTerm();
        }
        final FeedOrigin.Verdict verdict = origin.judge(request.from.clusterId());
        final boolean isUndecided = verdict == FeedOrigin.Verdict.UNDECIDED;
        // Waiting for an id that is about to be committed lets a new group's first positions carry it.
        final boolean awaitsId = isUndecided || (nowNs < request.deadlineNs && origin.expectsId());
        if (verdict == FeedOrigin.Verdict.FOREIGN) {
            request.gone = origin.describeForeign(request.from.clusterId()) + RELOAD;
        } else if (awaitsId) {
            dueNs = Math.min(dueNs, nowNs + RECHECK_NS);
        } else if (mayRead) {
            request.gone = goneReason(request);
            if (request.gone == null && request.index < lastIndex) {
                read(request, lastIndex, nowNs);
            }
        }
        final boolean isAtEnd = !mayRead || awaitsId || request.index >= lastIndex;
        if (request.gone != null || request.isFull || (isAtEnd && request.hasMoved())) {
            request.finish(origin.id());
        } else if (isAtEnd && core.belonging().isOut()) {
            request.refuse("this member was removed from its group; ask another member");
        } else if (nowNs >= request.deadlineNs) {
            request.finish(isUndecided ? request.from.clusterId() : origin.id());
        }
        return request.index > before || request.outcome.isDone();
    }

    private void read(FeedRequest request, long lastIndex, long nowNs) {
        if (nowNs >= request.retryNs) {
            try {
                log.read(request.index + 1, lastIndex, copy);
                return;
            } catch (StorageException e) {
                FileFailures.rethrowUnlessShortage(e);
                request.retryNs = nowNs + RECHECK_NS;
            }
        }
        dueNs = Math.min(dueNs, request.retryNs);
    }

    /** Returns why this log cannot continue from the request's position, or null. A term of 0 is not compared. */
    private String goneReason(FeedRequest request) {
        if (request.index < log.firstIndex() - 1) {
            final long backupIndex = origin.backupIndexOf(log.firstIndex() - 1);
            return "the position is at entry " + request.index + (backupIndex >= 0
                ? ", and this group was restored from a backup of entry " + backupIndex + RELOAD
                : ", and this member's log begins at " + log.firstIndex() + RELOAD
                    + ", or raise keepLogBytes for consumers that lag");
        }
        // Terms never fall along a log, so a position that is ahead can be of another history as well.
        final boolean differs = request.index <= applier.appliedIndex() ? core.termAt(request.index) != request.term
            : applier.appliedTerm() > request.term;
        return request.term == 0 || !differs ? null : "the group's history lacks entry " + request.index + " of term "
            + request.term + ", as after an unsafe recovery" + RELOAD;
    }

    /** Advances {@code served} over one log entry, or returns false and leaves it before that entry. */
    private boolean copy(long index, long term, byte kind, DirectBuffer buffer, int offset, int length) {
        final FeedRequest request = served;
        final int bytes = Applier.ENTRY_BYTES + length;
        request.isFull |= request.hasMoved() && request.bytes + bytes > request.maxBytes;
        if (request.isFull || bytesLeft <= 0) {
            return false;
        }
        if (kind == RaftLog.COMMAND && !applier.call().passedOver.contains(index, term)) {
            request.entries.add(copyCommand(index, term, buffer, offset, length));
        } else if (kind == RaftLog.TIME) {
            request.entries.add(TimeEntry.read(index, term, buffer, offset, length));
        } else if (kind == RaftLog.SESSION && sessionEntry.wrap(buffer, offset, length).isWellFormed()
            && sessionEntry.isCommand()) {
            if (!horizon.knows(index)) {
                request.gone = "the group has no record of whether entry " + index + " was applied: that record begins"
                    + " with enableFeed, and keeps the newest repetitions only; call enableFeed" + RELOAD;
                return false;
            }
            if (!horizon.hasSkipped(index)) {
                request.entries.add(copyCommand(index, term, buffer, sessionEntry.commandOffset(),
                    sessionEntry.commandLength()));
            }
        }
        request.index = index;
        request.term = term;
        request.bytes += bytes;
        bytesLeft -= bytes;
        // All entries of a batch have one version.
        request.isFull = kind == RaftLog.CONFIGURATION && versions.at(index).orElse(0) > 0;
        return true;
    }

    private static Feed.Entry<byte[]> copyCommand(long index, long term, DirectBuffer buffer, int offset, int length) {
        final byte[] command = new byte[length];
        buffer.getBytes(offset, command);
        return new Feed.Command<>(index, term, command);
    }

    /** Returns whether any request has yet to be answered. */
    public boolean areWaiting() {
        return !waiting.isEmpty() || !asked.isEmpty();
    }

    /** Returns when {@link #doWork} must next check the waiting requests, or {@code Long.MAX_VALUE} if none waits. */
    public long dueNs() {
        return waiting.isEmpty() ? Long.MAX_VALUE : dueNs;
    }

    /** Refuses the requests that wait, and all later ones. */
    public void stop() {
        asked.close();
        if (served != null) {
            served.refuse(STOPPED);
        }
        while (!waiting.isEmpty()) {
            served = waiting.remove();
            served.refuse(STOPPED);
        }
    }
}
