package io.balsa.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.core.Settings;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;

/**
 * Runs one member of a Raft group without a thread or a clock of its own: its owner calls {@link #doWork} over and
 * over, from one thread at a time. {@link RaftNode} does so on threads that it starts, a simulator in virtual time; an
 * embedder may do so in a duty cycle that it has already.
 *
 * <p>Only the methods that say "Any thread" may be called from other threads.
 * After each call of the state machine or of a completion the calling thread's interrupt mark is cleared.
 *
 * @param <R> the state machine's result
 */
public final class RaftAgent<R> {
    /** A follower buffers this part of the heap at most; 256 MiB give it the full room with every collector. */
    private static final int HEAP_SHARE = 14;
    /** {@link #doWork}: the calling thread has lost the node, see {@link Baton}, and must not touch it any more. */
    static final int LOOP_IS_GONE = Applier.LOOP_IS_GONE;

    private static final int FRAMES_PER_CYCLE = 64;
    private static final int PROPOSALS_PER_CYCLE = 1024;
    /** Between two attempts at what the log or the transport has no room for now. */
    private static final long BUSY_NS = 1_000_000;

    private final RaftConfig config;
    private final Storage storage;
    private final Transport transport;
    private final RaftLog log;
    private final RaftCore core;
    private final Links links;
    private final Configurations configurations;
    private final Credentials credentials;
    private final Acquaintance acquaintance;
    private final Registrar registrar;
    private final Changes changes;
    private final HandOvers handOvers;
    private final StateChecks checks;
    private final QuorumTrouble trouble;
    private final boolean countsInMemory;
    private final Snapshots snapshots;
    private final Stages stages;
    private final NodeMeters meters;
    private final SnapshotSender sender;
    private final SnapshotReceiver receiver;
    private final DeferredAppends deferred;
    private final Attendance attendance;
    private final OffLoop offLoop;
    private final Outbox outbox;
    private final Inbox inbox;
    private final NodeEffects effects;
    private final Proposals<R> proposals;
    /** Both null where the state machine has no sessions. */
    private final Submissions submissions;
    private final ForwardedEntries forwarded;
    private final Callers callers;
    private final Reads reads;
    private final Looks looks;
    private final Applier<R> applier;
    private final Baton baton = new Baton();
    private final NodeEvents events = new NodeEvents();
    private final RaftLog.PersistedConsumer onPersisted;

    private long nowNs;
    private long firstIndex;
    private long askedForRoomNs;
    private boolean closed;
    private Optional<String> failure = Optional.empty();

    /**
     * Recovers a node from its storage. The agent owns {@code storage} and {@code transport} from here on. While its
     * disk stalls it buffers up to 16 MiB, whatever the size of the heap, so that runs are alike on every machine.
     *
     * @param offLoop runs tasks that wait for the disk: one writes a snapshot, one reads one, one receives one. At most
     *                three run at once, best on threads of their own. Tasks may be dropped once the agent is closed
     * @param random  election timeouts are drawn from it
     * @param nowNs   the time of the clock that {@link #doWork} will be given
     */
    public RaftAgent(RaftConfig config, Storage storage, Transport transport, StateMachine<R> stateMachine,
                     Executor offLoop, RandomGenerator random, long nowNs) {
        this(config, storage, transport, stateMachine, offLoop, random, nowNs, null, Long.MAX_VALUE);
    }

    /**
     * Recovers a node that runs in real time.
     *
     * @param applyClock read around each call of the state machine, to keep to the budget; null: no budget
     * @param heapBytes  bounds what a follower buffers while its disk stalls
     */
    RaftAgent(RaftConfig config, Storage storage, Transport transport, StateMachine<R> stateMachine,
              Executor offLoopExecutor, RandomGenerator random, long nowNs, LongSupplier applyClock, long heapBytes) {
        Startup.requireFit(config, storage);
        this.config = config;
        this.storage = storage;
        this.transport = transport;
        this.nowNs = nowNs;
        askedForRoomNs = nowNs;
        log = storage.log();
        final Storage.Identity identity = storage.identity();
        countsInMemory = identity.durability() == Durability.MEMORY_QUORUM;
        final int[] peerIds = config.members().stream().mapToInt(Integer::intValue)
            .filter(id -> id != config.nodeId()).toArray();
        final Settings settings = Startup.settings(config, identity, peerIds);
        final boolean recovers = settings.rebuilt() && config.unsafeRecovery();
        final Optional<Snapshot> newest = storage.snapshots().newest();
        final Startup.RecoveredLog recovered = Startup.recoveredLog(log, newest);
        configurations = Startup.configurations(config, storage, recovered.leadsToSnapshot());
        if (!recovered.leadsToSnapshot()) {
            newest.ifPresent(snapshot -> log.reset(snapshot.index(), snapshot.term()));
        }
        final Members members = newestMembers();
        final Rows rows = new Rows(peerIds);
        trouble = new QuorumTrouble(rows, this::voterRows, this::isMajority, identity.durability(), recovers,
            2 * config.electionTimeout().toNanos());
        links = new Links(rows, storage.boot(), config.heartbeatInterval().toNanos(), nowNs);
        checks = new StateChecks(config.nodeId(), rows, config.stateHashEvery(), this::voterRows,
            this::isMajority, events);
        credentials = new Credentials(links, configurations);
        final Whereabouts whereabouts = new Whereabouts(transport, rows, config.nodeId());
        outbox = new Outbox(transport, log, links, checks, identity.clusterId(), config.nodeId(), storage.boot(),
            identity.storeId(), identity.voter(), config.advertise());
        final long bufferBytes = Math.min(heapBytes / HEAP_SHARE, SnapshotReceiver.MOST_BUFFERED);
        outbox.greetWith(bufferBytes == SnapshotReceiver.MOST_BUFFERED ? Credentials.HAS_SNAPSHOT_ROOM : 0);
        deferred = new DeferredAppends(this::logIsBusy, bufferBytes, config.electionTimeout().toNanos());
        attendance = new Attendance(links, transport, config.electionTimeout().toNanos());
        offLoop = new OffLoop(offLoopExecutor);
        snapshots = new Snapshots(config, log, storage.snapshots(), offLoop.new Lane(), events);
        final LongSupplier clock = applyClock == null ? () -> 0 : applyClock;
        stages = applyClock == null ? Stages.withoutClock() : new Stages(applyClock);
        looks = new Looks(config.maxPending());
        applier = new Applier<>(log, storage.snapshots(), snapshots, looks, stateMachine, checks, baton,
            clock, config.applyBudget().toNanos(),
            config.heartbeatInterval().toNanos() / 2);

        sender = new SnapshotSender(outbox, storage.snapshots(), snapshots, offLoop.new Lane(),
            links, config.snapshotBytesPerSecond(), config.electionTimeout().toNanos(), log);
        snapshots.nameMembersBy(configurations);
        firstIndex = log.firstIndex();
        snapshots.newest().ifPresent(applier::restore);
        final Slots slots = new Slots(config.maxPending());
        effects = new NodeEffects(log, storage.votes(), links, outbox, config.windowBytes(), applier, checks,
            sender, stages, credentials, whereabouts, members, events, attendance);
        core = new RaftCore(settings, rows, configurations, storage.votes().currentTerm(), storage.votes().votedFor(),
            recovered.terms(), snapshots.newest().map(Snapshot::index).orElse(0L), effects, random, nowNs);
        credentials.configured(members);
        whereabouts.begin(members);
        callers = new Callers(slots, new CallMeters(clock));
        Startup.requirePeers(config, members, transport);
        reads = new Reads(core, configurations, links, outbox, callers, config.maxPending(),
            config.heartbeatInterval().toNanos(), config.electionTimeout().toNanos());
        final int level = Math.min(storage.newestLevel(), Membership.NEWEST_LEVEL);
        final String address = transport.addressOf(config.nodeId());
        registrar = new Registrar(core, log, configurations, links, credentials, whereabouts,
            new Membership.Member(config.nodeId(), false, false, false, identity.storeId(), address), level,
            config.noOpPerTerm(), config.electionTimeout().toNanos());
        final Optional<ClusterTime> time = applier.call() instanceof TimedCall<R> call
            ? Optional.of(new ClusterTime(core, configurations, registrar, log, applier, call,
                new Clocks(core, links, outbox, (Timed) stateMachine, () -> this.nowNs, config), config))
            : Optional.empty();
        proposals = time.isPresent()
            ? new TimedProposals<>(config, core, log, reads, slots, callers, stages, time.get())
            : new Proposals<>(config, core, log, reads, slots, callers, stages);
        applier.answerTo(proposals);
        if (stateMachine instanceof SessionMachine<R> sessions) {
            forwarded = new ForwardedEntries(config, core, log, configurations, rows, proposals, stages, credentials,
                sessions::isInUse);
            outbox.greetWith(Credentials.HAS_SESSIONS);
            submissions = new Submissions(config, new LeaderRoute(core, links, credentials, outbox, forwarded),
                sessions.limits(), StateHash.of(identity.storeId(), storage.boot()) ^ random.nextLong(),
                callers.meters(), stages);
            applier.answerTo(submissions);
        } else {
            forwarded = null;
            submissions = null;
        }
        effects.answerTo(proposals, reads);
        receiver = new SnapshotReceiver(core, outbox, links, storage.snapshots(), snapshots, applier,
            offLoop.new Lane(), Members.founding(config.members()));
        inbox =
            new Inbox(core, log, links, outbox, checks, trouble, receiver, sender, reads, time, storage, credentials,
                new Greetings(core, links, outbox, trouble, storage, credentials, whereabouts, configurations),
                forwarded, deferred);
        outbox.introduceItself(
            new Introduction(core, configurations, credentials, whereabouts, identity, recovers, level, address),
            core::persistedIndex);
        acquaintance = new Acquaintance(core, configurations, links, outbox, trouble, whereabouts, transport,
            config.electionTimeout().toNanos());
        meters = new NodeMeters(rows, inbox.meters(), effects.meters(), callers.meters(), slots, stages,
            snapshots.meters(), sender, log);
        handOvers = new HandOvers(core);
        changes = new Changes(core, configurations, registrar, transport, log.maxCommandLength());
        onPersisted = countsInMemory ? core::onPersisted : (index, term) -> {
            stages.forced(index);
            core.onPersisted(index, term);
        };
    }

    /**
     * One duty cycle.
     *
     * @param cycleNowNs the time in nanoseconds of one monotonic clock, never negative
     * @return how much was done; 0 means idle
     * @throws RuntimeException when this node must stop: its disk or network failed, its state machine threw, its
     *                          state differs from the majority's, or an invariant broke. Call {@link #fail} or
     *                          {@link #close} and nothing else then.
     */
    public int doWork(long cycleNowNs) {
        nowNs = cycleNowNs;
        events.at(cycleNowNs);
        inbox.at(cycleNowNs);
        reads.at(cycleNowNs, applier.appliedIndex());
        int work = transport.doWork();
        work += log.pollPersisted(onPersisted);
        work += offLoop.deliver();
        lookAtTheDisk();
        work += deferred.replay(inbox, 2 * FRAMES_PER_CYCLE, cycleNowNs); // more than arrive, so that the queue empties
        work += transport.poll(inbox, FRAMES_PER_CYCLE);
        work += proposals.drain(PROPOSALS_PER_CYCLE);
        if (submissions != null) {
            work += submissions.doWork(cycleNowNs) + forwarded.append();
        }
        if (countsInMemory) {
            work += countWhatWasAppended();
        }
        acquaintance.greet(cycleNowNs);
        changes.look(cycleNowNs);
        handOvers.look(cycleNowNs);
        reads.look();
        core.onTime(cycleNowNs);
        reads.tell();
        if (askedForRoomNs == cycleNowNs) { // once in a heartbeat interval
            attendance.look(core.role() == Role.LEADER, newestMembers(), cycleNowNs);
        }
        work += forwarded == null ? 0 : forwarded.announceCommits();
        work += core.hasForced() ? 1 : 0; // the next cycle sees at once how long that took
        if (outbox.hasSpoken()) {
            work += transport.doWork(); // messages leave before the state machine takes its time
            stages.sent();
        }
        events.members(configurations, core.commitIndex());
        final int applied = applier.doWork();
        if (applied == LOOP_IS_GONE) {
            return LOOP_IS_GONE;
        }
        return work + applied + reads.serve(applier.appliedIndex());
    }

    private boolean logIsBusy(int commandBytes) {
        return log.roomFor(commandBytes) == RaftLog.Room.BUSY;
    }

    private long voterRows() {
        return core.voterRows();
    }

    private boolean isMajority(long rows) {
        return core.isMajority(rows); // which is made after those that ask it
    }

    /** Lets this cycle's answers acknowledge what it appended, though no disk has it yet. */
    private int countWhatWasAppended() {
        stages.forced(log.forcedIndex());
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

    private void lookAtTheDisk() {
        followCompaction();
        snapshots.lookAtRequests();
        snapshots.compactLog(forcedIndex());
        if (nowNs - askedForRoomNs >= config.heartbeatInterval().toNanos()) {
            askedForRoomNs = nowNs;
            stages.roll(nowNs);
            final RaftLog.Room room = log.roomFor(0);
            final boolean full = room == RaftLog.Room.DISK_FULL;
            core.onDiskFull(full, nowNs);
            core.onDiskBehind(countsInMemory && room == RaftLog.Room.BUSY);
            outbox.diskIsFull(full);
            events.disk(full, log);
            receiver.dropWhatIsOvertaken();
            acquaintance.readRoundTrips();
            acquaintance.lookForSilentPeers(nowNs);
            registrar.look(nowNs);
            if (submissions != null) {
                submissions.checkTimers(nowNs, applier.appliedIndex());
            }
            trouble.look(!core.isVoter() && core.leaderId() == Outcome.Rejected.NO_LEADER, nowNs);
        }
    }

    /** As {@link RaftNode#offer}. Any thread. */
    public int offer(DirectBuffer buffer, int offset, int length, Completion<R> completion) {
        return proposals.offer(buffer, offset, length, completion);
    }

    /**
     * As {@link RaftNode#submitAsync(byte[], Duration)}. Any thread; the future completes at once, or within
     * {@link #doWork} or {@link #close}.
     */
    public CompletableFuture<SubmitOutcome<R>> submit(byte[] command, Duration timeout) {
        return submit(Submission.of(command, timeout));
    }

    /** As above, in a client's session. Any thread. */
    public CompletableFuture<SubmitOutcome<R>> submit(CommandId id, byte[] command, Duration timeout) {
        return submit(Submission.of(id, command, timeout));
    }

    private <T> CompletableFuture<SubmitOutcome<T>> submit(Submission<T> submission) {
        submissions().offer(submission);
        return submission.outcome;
    }

    /** As {@link RaftNode#openSession}, without waiting. Any thread. */
    public CompletableFuture<SubmitOutcome<Long>> openSession(Duration timeout) {
        return submit(Submission.ofSession(timeout));
    }

    Submissions submissions() {
        if (submissions == null) {
            throw new IllegalStateException("this node's state machine has no sessions: start all members with"
                + " ExactlyOnce.of(machine, codec), or call propose at the leader");
        }
        return submissions;
    }

    /**
     * Asks to read what is committed now; see {@link RaftNode#awaitReadable}. Any thread.
     *
     * @return {@link RaftNode#ACCEPTED}, {@link RaftNode#OVERLOADED} or {@link RaftNode#STOPPED}
     */
    public int offerRead(ReadCompletion completion) {
        return offerRead(Reading.LEADER, completion);
    }

    /** As {@link RaftNode#offerRead(Reading, ReadCompletion)}. Any thread. */
    public int offerRead(Reading reading, ReadCompletion completion) {
        return proposals.offerRead(reading, completion);
    }

    /**
     * By the clock of {@link #doWork}, all that was committed before this time is applied here. Any thread.
     *
     * @return {@link Long#MIN_VALUE} while that is not known
     */
    public long currentAsOfNs() {
        return reads.freshness().reachedNs();
    }

    /**
     * Runs a function of the state between two commands; see {@link RaftNode#look}. Any thread.
     *
     * @return completes within {@link #doWork} or {@link #close}, or at once when the agent is closed; exceptionally
     *         with what the function threw. Once it is cancelled, the function is not begun
     */
    public <T> CompletableFuture<LookOutcome<T>> look(Supplier<? extends T> function) {
        return look(function, Reading.LEADER);
    }

    /** As {@link RaftNode#look(Supplier, Reading, java.time.Duration)}, without waiting. Any thread. */
    public <T> CompletableFuture<LookOutcome<T>> look(Supplier<? extends T> function, Reading reading) {
        final Look<T> look = new Look<>(function, looks::add);
        switch (proposals.offerRead(reading, look)) {
            case Proposals.ACCEPTED -> {
                // it is told on the loop
            }
            case Proposals.STOPPED -> look.onNotReadable(Outcome.Reason.STOPPED, Outcome.Rejected.NO_LEADER);
            default -> look.onNotReadable(Outcome.Reason.OVERLOADED, Outcome.Rejected.NO_LEADER);
        }
        return look.outcome();
    }

    /**
     * Returns how long the node may sleep after an idle cycle, unless a caller, the transport or the log wakes it.
     */
    public long restNs() {
        if (proposals.isWaitedFor() || changes.areWaitedFor() || handOvers.areWaitedFor()) {
            return BUSY_NS;
        }
        if (deferred.areWaiting() || (forwarded != null && forwarded.areWaiting())) {
            return BUSY_NS;
        }
        final long dueNs = Math.min(Math.min(core.dueNs(nowNs), links.greetingDueNs()),
            Math.min(Math.min(reads.dueNs(), proposals.dueNs()),
                askedForRoomNs + config.heartbeatInterval().toNanos()));
        final long sendNs = Math.min(sender.dueNs(nowNs), submissions == null ? dueNs : submissions.dueNs(nowNs));
        return Math.max(Math.min(dueNs, sendNs) - nowNs, BUSY_NS);
    }

    /**
     * As {@link RaftNode#takeSnapshot}. Any thread; the future completes within {@link #doWork} or {@link #close}, or
     * at once when the agent is closed.
     */
    public CompletableFuture<Long> takeSnapshot() {
        return snapshots.request();
    }

    /**
     * As {@link RaftNode#changeAsync}. Any thread; the future completes within {@link #doWork} or {@link #close}, or at
     * once when the agent is closed.
     */
    public CompletableFuture<ChangeOutcome> change(Change change) {
        return changes.ask(change);
    }

    /**
     * As {@link RaftNode#handOver}. Any thread; the future completes within {@link #doWork} or {@link #close}, or at
     * once when the agent is closed.
     *
     * @param to {@link Outcome.Rejected#NO_LEADER} for the best there is
     */
    public CompletableFuture<Optional<String>> handOver(int to) {
        return handOvers.ask(to);
    }

    /** As {@link RaftNode#restartStages}. Any thread. */
    public void restartStages() {
        stages.restart();
    }

    /** Names the receiver of events, before the first cycle. It is called on the loop. */
    void publishTo(Consumer<RaftEvent> receiver) {
        events.begin(receiver, core.currentTerm(), nowNs);
    }

    NodeEvents events() {
        return events;
    }

    /** Lets a watching thread take over the loop while a call of the state machine is slow. */
    Baton baton() {
        return baton;
    }

    /** A slow call that an operator should hear of, or null. Any thread. */
    Applier.Slow slowApply() {
        return applier.worthTelling();
    }

    /** What went wrong with a snapshot and an operator should hear of, or null. Any thread. */
    String snapshotTrouble() {
        return snapshots.worthTelling();
    }

    /** Why no quorum can be formed, where an operator should hear of it, or null. Any thread. */
    String quorumTrouble() {
        return trouble.worthTelling();
    }

    /** How the members' states differ, where an operator should hear of it, or null. Any thread. */
    String stateTrouble() {
        return checks.worthTelling();
    }

    Attendance attendance() {
        return attendance;
    }

    /** Describes the first sender of another cluster, or is null. Any thread. */
    String otherCluster() {
        return inbox.otherCluster();
    }

    /** Tells callers their answers, and knows what their completions throw. */
    Callers callers() {
        return callers;
    }

    /** The entry that the state machine is at while the node goes on without it, or 0. */
    long heldUpAt() {
        return applier.heldUpAt();
    }

    /** Whether this node leads and has no answer from the peer any more. Followers are silent among each other. */
    private boolean isSilentFollower(int row) {
        return core.role() == Role.LEADER && links.isSilent(row, 2 * config.electionTimeout().toNanos(), nowNs);
    }

    /** The node as it is now. */
    public RaftStatus status() {
        final Members members = newestMembers();
        final List<RaftStatus.Peer> peers = new ArrayList<>(links.rows().count());
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && (members.isMember(links.id(row)) || members.isEmpty())) {
                peers.add(new RaftStatus.Peer(links.id(row), core.matchIndex(row), core.nextIndex(row),
                    core.isStreaming(row), links.isKnown(row) && !isSilentFollower(row), links.advertised[row]));
            }
        }
        return new RaftStatus(config.nodeId(), closed ? Role.FOLLOWER : core.role(), core.currentTerm(),
            closed ? Outcome.Rejected.NO_LEADER : core.leaderId(), core.lastIndex(),
            forcedIndex(), core.commitIndex(), applier.appliedIndex(), core.isVoter() && core.isNamedVoter(),
            storage.identity().clusterId(), storage.identity().durability(), trouble.words(), effects.elections(),
            peers, inbox.dropped(), outbox.refused(), snapshots.status(), checks.status(), applier.status(),
            stages.status(), failure,
            new Membership.Entry(configurations.newestIndex(), newestMembers().membership()), isRemoved());
    }

    /** Returns what this node has counted so far, with the status that was just taken. */
    RaftMetrics metrics(RaftStatus status) {
        return meters.read(status, events.diskIsFull(), submissions == null ? 0 : submissions.size(), nowNs);
    }

    private Members newestMembers() {
        return (Members) configurations.newest();
    }

    private boolean isRemoved() {
        return core.belonging().wasRemoved() || (configurations.newestIndex() > 0 && !core.belonging().asksToJoin()
            && configurations.newestIndex() <= core.commitIndex() && !newestMembers().isMember(config.nodeId()));
    }

    /** Ends as {@link #close} does, and keeps the reason for {@link #status}. */
    public void fail(String reason) {
        keepReason(reason);
        close();
    }

    /** Why this node has stopped by itself; the first reason counts. */
    void keepReason(String reason) {
        failure = failure.or(() -> Optional.of(reason));
    }

    /** Answers everything under way as stopped and closes transport and storage. Idempotent. */
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            answerAll();
        } finally {
            closePorts();
        }
    }

    /** Takes nothing more and answers everything under way as stopped. Only {@link #closePorts} may run meanwhile. */
    void answerAll() {
        try {
            proposals.stop();
        } finally {
            looks.stop();
            changes.stop();
            handOvers.stop();
            snapshots.stop();
            if (submissions != null) {
                submissions.stop();
            }
        }
    }

    void closePorts() {
        closed = true;
        try {
            transport.close();
        } finally {
            storage.close();
        }
    }
}
