package io.balsa.raft;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.function.BooleanSupplier;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.wire.ForwardDecoder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends, as leader, the session entries of all members. An entry that finds no room or no leader here is dropped:
 * its member sends it again.
 */
final class ForwardedEntries implements Rows.Table {
    private static final int OWN = -1;
    private static final int PER_CYCLE = 1024;

    private final RaftConfig config;
    private final RaftCore core;
    private final RaftLog log;
    private final Configurations configurations;
    private final Proposals<?> proposals;
    private final Stages stages;
    private final Credentials credentials;
    private final BooleanSupplier inUse;
    private final Queue<Entry> queue = new ArrayDeque<>();
    private final UnsafeBuffer view = new UnsafeBuffer(new byte[0]);
    private final PartAssembly[] assemblies = new PartAssembly[Rows.MAX];
    /** For each peer, the index of its newest entry, and the last commit index that was announced to it. */
    private final long[] awaitedIndex = new long[Rows.MAX];
    private final long[] announcedIndex = new long[Rows.MAX];
    /** Bit {@code i}: the peer in that row waits for a commit. */
    private long waiting;
    private long queuedBytes;

    private record Entry(int row, byte[] bytes, long offeredNs) {
    }

    ForwardedEntries(RaftConfig config, RaftCore core, RaftLog log, Configurations configurations, Rows rows,
                     Proposals<?> proposals, Stages stages, Credentials credentials, BooleanSupplier inUse) {
        this.credentials = credentials;
        this.inUse = inUse;
        this.stages = stages;
        this.config = config;
        this.core = core;
        this.log = log;
        this.configurations = configurations;
        this.proposals = proposals;
        rows.register(this);
    }

    @Override
    public void clear(int row) {
        assemblies[row] = new PartAssembly();
        waiting &= ~(1L << row);
    }

    /**
     * Whether session entries may be written. The first one would stop the members that lack sessions, so it waits
     * until none is known. Members that were never heard do not delay it: they are a minority, and may be gone.
     */
    boolean groupAllowsSessions() {
        return ((Members) configurations.newest()).level() > 1
            && (inUse.getAsBoolean() || !credentials.someMemberLacksSessions());
    }

    boolean diskIsFull() {
        return log.roomFor(0) == RaftLog.Room.DISK_FULL;
    }

    /** Takes a peer's frame, which ends at {@code end}. Returns false if it is malformed. */
    boolean onFrame(int row, ForwardDecoder frame, int end) {
        final int offset = frame.limit() + ForwardDecoder.partHeaderLength();
        final int length = offset <= end ? frame.partLength() : -1;
        final int entryLength = frame.entryLength();
        if (length < 0 || length > end - offset || entryLength < length || entryLength > log.maxCommandLength()
            || frame.partOffset() < 0 || frame.partOffset() > entryLength - length) {
            return false;
        }
        final PartAssembly assembly = assemblies[row];
        if (assembly.add(row, frame.envelope().fromBoot(), frame.ticket(), entryLength, frame.partOffset(),
            frame.buffer(), offset, length)) {
            if (!new SessionEntry(assembly.buffer(), 0, entryLength).isWellFormed()) {
                return false;
            }
            offer(row, Arrays.copyOf(assembly.buffer().byteArray(), entryLength));
        }
        return true;
    }

    /** Takes an entry of this member. Returns false if there is no room now. */
    boolean offerOwn(byte[] entry) {
        return offer(OWN, entry);
    }

    private boolean offer(int row, byte[] entry) {
        if (queuedBytes + entry.length > config.proposalBytes()) {
            return false;
        }
        queuedBytes += entry.length;
        return queue.add(new Entry(row, entry, stages.stamp()));
    }

    boolean areWaiting() {
        return !queue.isEmpty();
    }

    /** Appends what the log has room for; after {@link Proposals#drain}. Returns how much was done. */
    int append() {
        int done = 0;
        for (; done < PER_CYCLE && !queue.isEmpty(); done++) {
            if (core.takesCommands() && groupAllowsSessions()) {
                final RaftLog.Room room = proposals.roomFor(queue.peek().bytes.length); // writes the time, if due
                if (room == RaftLog.Room.BUSY) {
                    break;
                }
                if (room == RaftLog.Room.YES) {
                    append(queue.peek());
                }
            }
            queuedBytes -= queue.remove().bytes.length;
        }
        return done;
    }

    private void append(Entry entry) {
        final long index = core.propose();
        view.wrap(entry.bytes);
        AppendCheck.requireAt(index, log.append(core.currentTerm(), RaftLog.SESSION, view, 0, entry.bytes.length));
        stages.appended(index, entry.offeredNs);
        if (entry.row != OWN) {
            if ((waiting >>> entry.row & 1) == 0) {
                announcedIndex[entry.row] = index - 1;
            }
            awaitedIndex[entry.row] = index;
            waiting |= 1L << entry.row;
        }
    }

    /**
     * Asks for heartbeats in the next cycle when they would tell a waiting peer of a commit. Its callers would
     * otherwise wait for the next regular one. Returns how much was done.
     */
    int announceCommits() {
        if (core.role() != Role.LEADER) {
            waiting = 0;
        }
        int done = 0;
        for (long rest = waiting; rest != 0; rest &= rest - 1) {
            final int row = Long.numberOfTrailingZeros(rest);
            final long index = Math.min(core.commitIndex(), core.matchIndex(row));
            if (index > announcedIndex[row]) {
                announcedIndex[row] = index;
                core.requestRead(); // for the round of heartbeats that a read brings about
                done++;
            }
            if (index >= awaitedIndex[row]) {
                waiting &= ~(1L << row);
            }
        }
        return done;
    }
}
