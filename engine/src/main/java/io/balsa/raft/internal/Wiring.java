package io.balsa.raft.internal;

import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftEvent;
import io.balsa.raft.Reading;
import io.balsa.raft.StreamAgent;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Rows;
import io.balsa.raft.core.Settings;
import io.balsa.raft.internal.apply.Applier;
import io.balsa.raft.internal.apply.Checkpoints;
import io.balsa.raft.internal.apply.Clocks;
import io.balsa.raft.internal.apply.ClusterTime;
import io.balsa.raft.internal.apply.FeedOrigin;
import io.balsa.raft.internal.apply.Feeds;
import io.balsa.raft.internal.apply.Looks;
import io.balsa.raft.internal.apply.MarkedState;
import io.balsa.raft.internal.apply.TimedCall;
import io.balsa.raft.internal.apply.TimedProposals;
import io.balsa.raft.internal.call.Backlog;
import io.balsa.raft.internal.call.CallMeters;
import io.balsa.raft.internal.call.Callers;
import io.balsa.raft.internal.call.Changes;
import io.balsa.raft.internal.call.ForwardedChanges;
import io.balsa.raft.internal.call.HandOvers;
import io.balsa.raft.internal.call.PeerChanges;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.call.Reads;
import io.balsa.raft.internal.call.Slots;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.identity.HandshakeReceiver;
import io.balsa.raft.internal.identity.HandshakeTimers;
import io.balsa.raft.internal.identity.Introduction;
import io.balsa.raft.internal.identity.PeerAddresses;
import io.balsa.raft.internal.identity.Registrar;
import io.balsa.raft.internal.identity.StorageFence;
import io.balsa.raft.internal.identity.Upgrades;
import io.balsa.raft.internal.peer.Attendance;
import io.balsa.raft.internal.peer.DeferredAppends;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.peer.PublishedLeadership;
import io.balsa.raft.internal.session.ForwardedEntries;
import io.balsa.raft.internal.session.LeaderRoute;
import io.balsa.raft.internal.session.SessionMachine;
import io.balsa.raft.internal.session.Streams;
import io.balsa.raft.internal.session.Submissions;
import io.balsa.raft.internal.snapshot.SnapshotReceiver;
import io.balsa.raft.internal.snapshot.SnapshotSender;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.NodeEvents;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.internal.status.Stages;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.internal.thread.Alarm;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.OffLoop;
import io.balsa.raft.internal.thread.VirtualLoop;
import io.balsa.raft.spi.BufferGrowth;
import io.balsa.raft.spi.Foundings;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StateMark;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.spi.VirtualStandby;
import io.balsa.raft.spi.VoteStore;

/**
 * Recovers a member from its storage, builds its parts and connects them. The parts belong to the loop; other threads
 * call only those methods that say so.
 */
public final class Wiring<R> {
    /** A follower buffers this part of the heap at most; 256 MiB give it the full room with every collector. */
    private static final int HEAP_SHARE = 14;

    public final Proposals<R> proposals;
    public final Reads reads;
    public final Looks looks;
    public final Feeds feeds;
    public final Changes changes;
    public final HandOvers handOvers;
    public final Snapshots snapshots;
    public final Stages stages;
    public final PublishedLeadership leadership;
    public final Attendance attendance;
    public final Inbox inbox;
    public final Drain drain;
    /** Empty where the state machine is told no time. */
    public final Optional<ClusterTime> time;
    public final RaftConfig config;

    final Storage storage;
    final Transport transport;
    final RaftLog log;
    final RaftCore core;
    final Configurations configurations;
    final NodeEffects effects;
    final Links links;
    final Outbox outbox;
    final HandshakeTimers handshakeTimers;
    final Registrar registrar;
    final DeferredAppends deferred;
    final StateChecks checks;
    final QuorumTrouble trouble;
    final SnapshotSender sender;
    final SnapshotReceiver receiver;
    final OffLoop offLoop;
    final Slots slots;
    final Callers callers;
    final Backlog backlog;
    final Applier<R> applier;
    /** Null unless the state is on disk. */
    final Checkpoints checkpoints;
    /** All four null where the state machine has no sessions. */
    final SessionMachine<R> sessionMachine;
    final Submissions submissions;
    final Streams streams;
    final ForwardedEntries forwarded;
    final PeerChanges peerChanges;
    public final LoopOwner loopOwner = new LoopOwner();
    final NodeEvents events = new NodeEvents();
    /** When the present cycle began; {@code DutyCycle} sets it. */
    long nowNs;

    /**
     * Builds the parts in the order in which they need each other.
     *
     * @param votes      the storage's own, or a store in front of them
     * @param applyClock read around each call of the state machine, to keep to the budget; null: no budget
     * @param heapBytes  bounds what a follower buffers while its disk stalls
     */
    public Wiring(RaftConfig config, Storage storage, VoteStore votes, Transport transport,
                  StateMachine<R> stateMachine, Executor offLoopExecutor, RandomGenerator random, long nowNs,
                  LongSupplier applyClock, long heapBytes) {
        Startup.requireFit(config, storage);
        this.config = config;
        this.storage = storage;
        this.transport = transport;
        this.nowNs = nowNs;
        log = storage.log();
        final Storage.Identity identity = storage.identity();
        final int[] peerIds = config.members().stream().mapToInt(Integer::intValue)
            .filter(id -> id != config.nodeId()).toArray();
        final Settings settings = Startup.settings(config, identity, peerIds);
        final boolean recovers = settings.rebuilt() && config.unsafeRecovery();
        final Optional<MarkedState> onDisk =
            stateMachine.onDisk().map(disk -> new MarkedState(stateMachine, disk, identity));
        final Optional<StateMark> mark = onDisk.flatMap(state -> Startup.mark(storage, state, votes.currentTerm()));
        final Optional<Storage.Committed> origin = Startup.origin(storage, mark);
        final Startup.RecoveredLog recovered = Startup.recoveredLog(log, origin, onDisk.isPresent());
        configurations = Startup.configurations(config, storage, mark, recovered.leadsToSnapshot());
        onDisk.ifPresent(state -> state.begin(mark));
        storage.noteStateOnDisk(onDisk.isPresent());
        if (!recovered.leadsToSnapshot()) {
            origin.ifPresent(entry -> log.reset(entry.index(), entry.term()));
        }
        final Members members = newestMembers();

        // The peers.
        final Rows rows = new Rows(peerIds);
        trouble = new QuorumTrouble(rows, this::voterRows, this::isMajority, identity.durability(), recovers,
            2 * config.electionTimeout().toNanos());
        links = new Links(rows, storage.boot(), config.heartbeatInterval().toNanos(), nowNs);
        checks = new StateChecks(config.nodeId(), rows, config.stateHashEvery(), this::voterRows,
            this::isMajority, events);
        final Credentials credentials =
            new Credentials(links, configurations, Math.min(storage.newestLevel(), Levels.newest()));
        final PeerAddresses addresses = new PeerAddresses(transport, rows, config.nodeId());
        outbox = new Outbox(transport, log, links, checks, identity.clusterId(), config.nodeId(), storage.boot(),
            identity.storeId(), identity.voter(), config.advertise());
        final long bufferBytes = Math.min(heapBytes / HEAP_SHARE, Credentials.MOST_BUFFERED);
        outbox.addHandshakeFlags(bufferBytes == Credentials.MOST_BUFFERED ? Credentials.HAS_SNAPSHOT_ROOM : 0);
        deferred = new DeferredAppends(this::logIsBusy, bufferBytes, config.electionTimeout().toNanos());
        attendance = new Attendance(links, transport, config.electionTimeout().toNanos());

        // The state machine and its snapshots.
        offLoop = new OffLoop(offLoopExecutor);
        if (offLoopExecutor instanceof VirtualStandby standby) {
            standby.watch(new VirtualLoop(loopOwner));
        }
        snapshots = new Snapshots(onDisk.isPresent() ? config.toBuilder().snapshotEveryBytes(0).build() : config, log,
            storage.snapshots(), offLoop.new Lane(), events);
        final LongSupplier clock = applyClock == null ? () -> 0 : applyClock;
        stages = applyClock == null || offLoopExecutor instanceof VirtualStandby ? Stages.withoutClock()
            : new Stages(applyClock);
        looks = new Looks(config.maxPending());
        applier = new Applier<>(log, storage.snapshots(), snapshots, looks, stateMachine, checks, loopOwner,
            clock, config.applyBudget().toNanos(), config.heartbeatInterval().toNanos() / 2);
        sender = new SnapshotSender(outbox, storage.snapshots(), snapshots, offLoop.new Lane(),
            links, config.snapshotBytesPerSecond(), config.electionTimeout().toNanos(), log);
        snapshots.nameMembersBy(configurations);
        applier.call().passOver(config.passedOver());
        applier.takeLevelsFrom(index -> ((Members) configurations.at(index)).level());
        if (mark.isEmpty()) {
            snapshots.newest().ifPresent(applier::restore);
        }
        if (onDisk.isPresent()) {
            snapshots.writeOnDemand(mark.map(StateMark::index).orElse(0L));
            checkpoints = new Checkpoints(config.snapshotEveryBytes(), offLoop.new Lane(), snapshots::marked, nowNs);
            applier.keepOnDisk(onDisk.get(), mark, checkpoints);
        } else {
            checkpoints = null;
        }

        // The rules, and what carries out their decisions.
        final long commitIndex = Startup.commitIndex(storage, recovered.terms(), origin);
        applier.commitTo(commitIndex);
        leadership = new PublishedLeadership(config, links, configurations, votes.currentTerm(), commitIndex);
        effects = new NodeEffects(log, votes, links, outbox, config.windowBytes(), applier, checks,
            sender, stages, credentials, addresses, members, events, attendance, leadership);
        core = new RaftCore(settings, rows, configurations, votes.currentTerm(), votes.votedFor(),
            recovered.terms(), commitIndex, effects, random, nowNs);
        if (storage.isSecondFounding()) {
            core.belonging().onSecondFounding();
        }
        if (Startup.foundedAlone(config, storage)) {
            core.belonging().onFoundedAlone();
        }
        credentials.configured(members);
        addresses.begin(members);

        // What callers ask for.
        slots = new Slots(config.maxPending());
        callers = new Callers(slots, new CallMeters(clock));
        backlog = new Backlog(() -> configurations.newest().voters().length, config.electionTimeout().toNanos());
        Startup.requirePeers(config, members, transport);
        reads = new Reads(core, configurations, links, outbox, callers,
            config.heartbeatInterval().toNanos(), config.electionTimeout().toNanos());
        final boolean isFounder = storage.upgradesByItself();
        final Upgrades upgrades = new Upgrades(config, core, log, links, credentials, isFounder);
        final String address = transport.addressOf(config.nodeId());
        final StorageFence fence =
            new StorageFence(core, configurations, links, credentials, config.electionTimeout().toNanos(), isFounder);
        // The store's id is random. The boot and the time tell copies of one directory apart.
        final long chance = StateHash.of(StateHash.of(identity.storeId(), storage.boot()), nowNs);
        registrar = new Registrar(core, configurations, links, credentials, fence, addresses,
            new Membership.Member(config.nodeId(), false, false, false, identity.storeId(), address), upgrades,
            Foundings.idOf(identity.clusterId(), chance));
        time = applier.call() instanceof TimedCall<R> call
            ? Optional.of(new ClusterTime(core, configurations, upgrades, log, applier, call,
                new Clocks(core, links, outbox, (Timed) stateMachine, () -> this.nowNs, config),
                () -> applyClock == null ? this.nowNs : Math.max(this.nowNs, applyClock.getAsLong()), config))
            : Optional.empty();
        final BufferGrowth growth =
            new BufferGrowth(storage.groupName() + "-" + config.nodeId(), "the ring of proposals", () -> this.nowNs);
        proposals = time.isPresent()
            ? new TimedProposals<>(config, core, log, reads, slots, callers, stages, growth, time.get())
            : new Proposals<>(config, core, log, reads, slots, callers, stages, growth);
        applier.answerTo(proposals);
        if (stateMachine instanceof SessionMachine<R> sessions) {
            sessionMachine = sessions;
            forwarded = new ForwardedEntries(config, core, log, configurations, rows, proposals, stages, credentials,
                outbox, sessions::isInUse, backlog);
            outbox.addHandshakeFlags(Credentials.HAS_SESSIONS);
            submissions = new Submissions(config,
                new LeaderRoute(core, links, credentials, outbox, forwarded, this::isCaughtUp),
                sessions.limits(), StateHash.of(identity.storeId(), storage.boot()) ^ random.nextLong(),
                callers.meters(), stages, leadership::get, new Alarm(Thread.ofPlatform().daemon()
                    .name(storage.groupName() + "-" + config.nodeId() + "-alarm").factory()),
                backlog);
            streams = new Streams(config, submissions, leadership::get,
                () -> looks.ask(() -> true, Reading.ANYWHERE, proposals), this::isCaughtUp);
            applier.answerTo(submissions);
            forwarded.tellRefusalsTo(submissions::refused);
        } else {
            sessionMachine = null;
            forwarded = null;
            submissions = null;
            streams = null;
        }
        final FeedOrigin feedOrigin = new FeedOrigin(identity.clusterId(), core, configurations,
            () -> looks.ask(() -> true, Reading.ANYWHERE, proposals));
        feeds = new Feeds(feedOrigin, config.maxPending(), core, log, applier, stateMachine);
        effects.answerTo(proposals, reads);
        handOvers = new HandOvers(core);
        final ForwardedChanges passedOn =
            new ForwardedChanges(core, links, credentials, outbox, config.heartbeatInterval().toNanos());
        changes = new Changes(core, configurations, registrar, upgrades, transport, log.maxCommandLength(),
            config.electionTimeout(), reads, passedOn);
        drain = new Drain(proposals, submissions, streams, changes);
        peerChanges = new PeerChanges(core, links, outbox, changes);

        // What peers send.
        receiver = new SnapshotReceiver(core, outbox, links, storage.snapshots(), snapshots, applier::catchUpTo,
            offLoop.new Lane(), Members.founding(config.members()));
        inbox =
            new Inbox(core, log, links, outbox, checks, trouble, receiver, sender, reads, time, storage, credentials,
                new HandshakeReceiver(core, links, outbox, trouble, storage, credentials, fence, addresses,
                    configurations),
                forwarded, deferred, leadership, passedOn, peerChanges);
        outbox.introduceItself(
            new Introduction(core, configurations, credentials, fence, addresses, identity, recovers, address),
            core::persistedIndex);
        handshakeTimers = new HandshakeTimers(core, configurations, links, outbox, trouble, addresses, transport,
            config.electionTimeout().toNanos());
    }

    /** A new leader knows the commit index only once it has committed an entry of its term. */
    private boolean isCaughtUp() {
        return core.commitIndex() >= inbox.meters().leaderCommitIndex().orElse(Long.MAX_VALUE)
            && (!config.noOpPerTerm() || core.termAt(core.commitIndex()) == core.currentTerm());
    }

    /** Names the receiver of events, before the first cycle. It is called on the loop. */
    public void publishTo(Consumer<RaftEvent> listener) {
        events.begin(listener, core.currentTerm(), nowNs);
    }

    /** Returns the submissions, for a caller that needs them. Any thread. */
    public Submissions submissions() {
        if (submissions == null) {
            throw new IllegalStateException("this node's state machine has no sessions: start all members with"
                + " ExactlyOnce.of(machine, codec), or call propose at the leader");
        }
        return submissions;
    }

    /** Opens the newest snapshot. Any thread; waits for the disk. */
    public Optional<OpenSnapshot> openSnapshot() {
        return storage.snapshots().newest().map(snapshot -> new OpenSnapshot(storage.identity().clusterId(), snapshot,
            storage.snapshots().membersOf(snapshot)
                .orElseGet(() -> new Membership.Entry(0, Members.founding(config.members()).membership())),
            storage.snapshots().open(snapshot)));
    }

    /** Opens a stream of ordered commands. Any thread. */
    public StreamAgent<R> openStream() {
        submissions(); // refuses a machine without sessions
        return streams.open();
    }

    /** Returns how many commands a stream may have under way. Any thread. */
    public int streamWindow() {
        submissions(); // refuses a machine without sessions
        return streams.window();
    }

    Members newestMembers() {
        return (Members) configurations.newest();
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
}
