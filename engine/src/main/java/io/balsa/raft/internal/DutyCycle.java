package io.balsa.raft.internal;

import java.util.Optional;

import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage;

/**
 * Runs a member's parts in turn, one cycle at a time, and ends them. Belongs to the loop.
 *
 * <pre>{@code
 *   1  entries that are durable now      RaftLog -> RaftCore
 *   2  finished work on snapshots        OffLoop -> Snapshots, SnapshotSender, SnapshotReceiver
 *   3  messages from the peers           Transport -> Inbox -> RaftCore
 *   4  commands and reads from callers   Proposals, Submissions -> RaftCore, RaftLog, Reads
 *   5  elections, heartbeats, new        RaftCore.onTime -> NodeEffects -> Outbox -> Transport
 *      entries for the followers
 *   6  committed entries and looks,      RaftLog, Looks -> Applier -> StateMachine -> Completion
 *      or the result of a call that
 *      was away
 *   7  reads that are linearizable now   Reads -> ReadCompletion
 *   8  applied entries for consumers     RaftLog -> Feeds
 *   9  a short batch, if nothing waits   LoopForces -> RaftLog; by the thread that runs the cycle
 * }</pre>
 *
 * <p>A cycle in which step 6 picks up a call begins no other. So each step runs once between two slow calls, with the
 * state machine at rest: step 4 needs that for timers and a new leader's first command, step 8 for the sessions.
 */
public final class DutyCycle {
    /** {@link #doWork}: the calling thread has lost the node, see {@link LoopOwner}, and must not touch it any more. */
    static final int LOOP_IS_GONE = Applier.LOOP_IS_GONE;

    private static final int FRAMES_PER_CYCLE = 64;
    private static final int PROPOSALS_PER_CYCLE = 1024;
    private static final int FEW_ENTRIES = 128;
    /** Between two attempts at what the log or the transport has no room for now. */
    private static final long BUSY_NS = 1_000_000;

    private final Wiring<?> parts;
    private final RaftCore core;
    private final RaftLog log;
    private final PeerParts peers;
    private final Applier<?> applier;
    /** Null where the state machine has no sessions. */
    private final SessionParts<?> sessions;
    /** Null where the member has no host. */
    private final MemberMemory memory;
    private final LoopForces forces;
    private final BatchInterval interval;
    private final long heartbeatNs;
    private final boolean countsInMemory;
    private final RaftLog.PersistedConsumer onPersisted;

    private long firstIndex;
    private int level;
    private boolean isSecondFoundingMarked;
    private boolean isNamingKept;
    private long lastTickNs;
    private boolean closed;
    private Optional<String> failure = Optional.empty();

    public DutyCycle(Wiring<?> parts) {
        this.parts = parts;
        core = parts.core;
        log = parts.log;
        peers = parts.peers;
        applier = parts.state.applier;
        sessions = parts.sessions;
        memory = parts.transport.hostMemory().map(host -> new MemberMemory(parts, host)).orElse(null);
        heartbeatNs = parts.config.heartbeatInterval().toNanos();
        forces = new LoopForces(log, parts.loopOwner, heartbeatNs, System::nanoTime);
        countsInMemory = parts.storage.identity().durability() == Durability.MEMORY_QUORUM;
        // Where entries count in memory, the log paces its forces and delays no caller.
        interval = new BatchInterval(core, countsInMemory ? 0 : parts.config.batchInterval().toNanos());
        onPersisted = countsInMemory ? core::onPersisted : (index, term) -> {
            parts.stages.forced(index);
            core.onPersisted(index, term);
        };
        firstIndex = log.firstIndex();
        lastTickNs = parts.nowNs;
        isNamingKept = parts.storage.isNamingKept();
        core.belonging().onNamingKept(isNamingKept);
        log.expectBytes(expectedLogBytes());
        passLevelToLog();
    }

    /** Returns how long the log grows between two compactions: what is kept, and what calls for the next one. */
    private long expectedLogBytes() {
        final long everyBytes =
            parts.state.checkpoints == null ? parts.config.snapshotEveryBytes() : parts.state.checkpoints.everyBytes();
        return everyBytes + Math.min(parts.config.keepLogBytes(), Long.MAX_VALUE - everyBytes);
    }

    private void passLevelToLog() {
        final int committed = parts.leadership.get().level();
        if (committed != level) {
            level = committed;
            log.onLevel(committed);
        }
    }

    /** Runs one cycle. Returns how much was done, or {@link #LOOP_IS_GONE}. */
    public int doWork(long nowNs) {
        parts.nowNs = nowNs;
        parts.events.at(nowNs);
        parts.inbox.at(nowNs);
        parts.calls.backlog.poll(nowNs, core.commitIndex(), applier.appliedIndex());
        parts.looks.at(nowNs);
        parts.reads.at(nowNs, applier.appliedIndex());
        peers.outbox.setAppliedIndex(applier.appliedIndex());
        peers.outbox.setReadyToLead(core.isReadyToLead(nowNs) && !parts.drain.hasBegun());
        int work = parts.transport.doWork();
        work += log.pollPersisted(onPersisted);
        work += parts.state.offLoop.deliver();
        pollDisk(nowNs);
        if (!interval.isHolding()) {
            log.beginBatch();
        }
        // more than arrive, so that the queue empties
        work += peers.deferred.replay(parts.inbox, 2 * FRAMES_PER_CYCLE, nowNs);
        do {
            work += parts.transport.poll(parts.inbox, FRAMES_PER_CYCLE);
        } while (sessions != null && sessions.forwarded.expectsMore(FRAMES_PER_CYCLE));
        markSecondFounding();
        keepNaming();
        work += parts.levels.doWork(nowNs);
        work += parts.proposals.drain(PROPOSALS_PER_CYCLE);
        parts.proposals.publishWait(parts.calls.backlog.entryNs());
        if (sessions != null) {
            work += sessions.streams.doWork(nowNs) + sessions.submissions.doWork(nowNs) + sessions.forwarded.append();
        }
        if (countsInMemory) {
            work += countWhatWasAppended();
        }
        parts.identity.timers.sendDue(nowNs);
        parts.changes.poll(nowNs);
        parts.calls.peerChanges.tell();
        parts.handOvers.poll(nowNs);
        parts.drain.poll();
        parts.reads.poll();
        interval.poll(nowNs);
        core.onTime(nowNs);
        parts.inbox.meters().publishContact(nowNs);
        parts.reads.tell();
        if (lastTickNs == nowNs) { // once in a heartbeat interval
            // A group that waits for a founder has a warning of its own.
            final boolean watchesFollowers = core.role() == Role.LEADER && peers.trouble.foundingTrouble().isEmpty();
            parts.attendance.poll(watchesFollowers, parts.newestMembers(), nowNs);
        }
        work += core.hasForced() ? 1 : 0; // the next cycle sees at once how long that took
        if (peers.outbox.hasSpoken()) {
            work += parts.transport.doWork(); // messages leave before the state machine takes its time
            parts.stages.sent();
        }
        passLevelToLog();
        forces.noteReads(parts.reads.count(), parts.inbox.heartbeats(), nowNs);
        // Each cycle plans anew: one that lost the loop in a slow call has left its plan behind.
        if (!forces.plan(isIdle() && !interval.isHolding(), nowNs) && !interval.isHolding()) {
            log.endBatch(); // behind the messages: waking the log thread takes time, and may take this core
        }
        parts.events.members(parts.configurations, core.commitIndex());
        final int applied = applier.doWork();
        if (applied == LOOP_IS_GONE) {
            return LOOP_IS_GONE;
        }
        parts.events.ready(applier.appliedTerm());
        work += applied + parts.reads.serve(applier.appliedIndex()) + parts.feeds.doWork(nowNs);
        if (memory != null) {
            memory.poll(nowNs);
        }
        return work;
    }

    /** Answers to a leader's earlier entries must not wait for the force of later ones. */
    private boolean isIdle() {
        return core.commitIndex() - applier.appliedIndex() <= FEW_ENTRIES
            && (core.role() != Role.LEADER || core.commitIndex() >= core.persistedIndex());
    }

    LoopForces forces() {
        return forces;
    }

    /** Stores that this directory founded a group that already existed. Its log cannot show that, so a file does. */
    private void markSecondFounding() {
        if (!isSecondFoundingMarked && core.belonging().isSecondFounding()) {
            isSecondFoundingMarked = true;
            NodeThread.leaveSharedLoop();
            if (!parts.storage.isSecondFounding()) {
                parts.storage.markSecondFounding();
            }
        }
    }

    /**
     * Stores that the naming of this directory is committed. A crash loses the commit index, so without the mark a
     * replaced directory could think that the entry with its storage id was truncated.
     */
    private void keepNaming() {
        final boolean isToBeKept = core.belonging().isNamingToBeKept();
        if (isToBeKept != isNamingKept) {
            isNamingKept = isToBeKept;
            NodeThread.leaveSharedLoop();
            parts.storage.keepNaming(isToBeKept);
        }
        core.belonging().onNamingKept(isNamingKept);
    }

    /** Lets this cycle's answers acknowledge what it appended, though no disk has it yet. */
    private int countWhatWasAppended() {
        parts.stages.forced(log.forcedIndex());
        final int work = log.pollPersisted(onPersisted);
        followCompaction();
        return work;
    }

    /** To be called after each poll of the log, in which its front may go: what is gone cannot be sent. */
    private void followCompaction() {
        if (log.firstIndex() != firstIndex) {
            firstIndex = log.firstIndex();
            core.onCompacted(firstIndex - 1);
        }
    }

    /** Up to where this node's log would survive a crash. */
    private long forcedIndex() {
        return countsInMemory ? log.forcedIndex() : core.persistedIndex();
    }

    private void pollDisk(long nowNs) {
        followCompaction();
        parts.snapshots.poll(nowNs);
        parts.snapshots.compactLog(forcedIndex());
        if (nowNs - lastTickNs >= heartbeatNs) {
            lastTickNs = nowNs;
            parts.stages.roll(nowNs);
            final RaftLog.Room room = log.roomFor(0);
            final boolean full = room == RaftLog.Room.DISK_FULL;
            core.onDiskFull(full, nowNs);
            core.onDiskBehind(countsInMemory && room == RaftLog.Room.BUSY);
            peers.outbox.setDiskFull(full);
            parts.events.disk(full, log);
            if (full) {
                parts.snapshots.writeNow(); // only a snapshot lets the log go
            }
            parts.snapshots.replaceMissing();
            parts.receiver.dropWhatIsOvertaken();
            if (parts.state.checkpoints != null) {
                parts.state.checkpoints.poll(nowNs);
                parts.snapshots.meetDemand(parts.state.sender.needsFiles(nowNs));
            }
            parts.identity.timers.readRoundTrips();
            parts.identity.timers.pollSilentPeers(nowNs);
            parts.identity.registrar.poll(nowNs);
            if (parts.identity.missingFounders.isPresent()) {
                parts.identity.missingFounders.get().poll(nowNs);
            }
            if (sessions != null) {
                sessions.submissions.checkTimers(nowNs, applier.appliedIndex());
            }
            if (core.belonging().isOut()) {
                peers.trouble.onOut(core.belonging().isSecondFounding());
            } else {
                peers.trouble.poll(!core.isVoter() && core.leaderId() == Outcome.Rejected.NO_LEADER, nowNs);
            }
        }
    }

    /** Has the next cycle do what is done once in a heartbeat interval: the heartbeats, and the periodic checks. */
    void hastenPeriodicWork() {
        lastTickNs -= heartbeatNs;
        core.administration().hastenHeartbeats();
    }

    /** Returns how long the loop may sleep after an idle cycle. */
    public long restNs() {
        return parts.proposals.isWaitedFor() || (sessions != null && sessions.forwarded.areWaiting())
            ? Math.min(interval.restNs(parts.nowNs), BUSY_NS) : restWithoutCommandsNs();
    }

    /** Returns {@link #restNs} for a member that is woken when it may append the commands that wait. */
    long restWithoutCommandsNs() {
        return Math.min(interval.restNs(parts.nowNs), restOfPartsNs(parts.nowNs));
    }

    private long restOfPartsNs(long nowNs) {
        if (parts.changes.areWaitedFor() || parts.handOvers.areWaitedFor() || parts.levels.areWaitedFor()
            || peers.deferred.areWaiting()) {
            return BUSY_NS;
        }
        final long dueNs = Math.min(Math.min(core.dueNs(nowNs), peers.links.handshakeDueNs()),
            Math.min(Math.min(parts.reads.dueNs(), parts.proposals.dueNs()), lastTickNs + heartbeatNs));
        final long sendNs = Math.min(Math.min(parts.state.sender.dueNs(nowNs), parts.feeds.dueNs()),
            sessions == null ? dueNs : Math.min(sessions.submissions.dueNs(nowNs), sessions.streams.dueNs()));
        return Math.max(Math.min(Math.min(dueNs, sendNs), parts.looks.dueNs()) - nowNs, BUSY_NS);
    }

    /** Ends a pause between the log's forces, for a caller who may be waiting for the durable index of a status. */
    void forceSoon() {
        log.forceSoon();
    }

    public RaftStatus status() {
        return NodeReports.status(parts, forcedIndex(), closed, failure);
    }

    /** Keeps why this node has stopped by itself; the first reason counts. */
    public void keepReason(String reason) {
        failure = failure.or(() -> Optional.of(reason));
    }

    /** Ends the member on the calling thread. Idempotent. */
    public void close() {
        if (closed) {
            return;
        }
        try {
            resign();
            answerAll();
        } finally {
            try {
                parts.transport.close();
                keepCommitted();
                closeState();
            } finally {
                parts.storage.close();
            }
        }
    }

    /** Lets the next start show this state without a leader. A member that has failed leaves the earlier note. */
    void keepCommitted() {
        final long index = core.commitIndex();
        if (failure.isEmpty() && index > 0) {
            parts.storage.keepCommitted(new Storage.Committed(index, core.termAt(index)));
        }
    }

    /** Waits for the force of a state on disk, and commits that state unless the member has failed. */
    void closeState() {
        applier.close(failure.isEmpty());
    }

    /** Shows the member as a follower without a leader from now on. */
    void resign() {
        closed = true;
        parts.leadership.end();
        applier.wakeCallers();
    }

    /** Takes nothing more and answers everything under way as stopped. The ports may be closed meanwhile. */
    void answerAll() {
        try {
            parts.proposals.stop();
        } finally {
            parts.looks.stop();
            parts.feeds.stop();
            parts.levels.stop();
            parts.changes.stop();
            parts.handOvers.stop();
            parts.drain.stop();
            parts.snapshots.stop();
            if (sessions != null) {
                sessions.streams.stop();
                sessions.submissions.stop();
            }
        }
    }
}
