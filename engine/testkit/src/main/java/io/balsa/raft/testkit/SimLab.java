package io.balsa.raft.testkit;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.balsa.raft.Completion;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.internal.Faults;
import io.balsa.raft.testkit.internal.LabInsides;
import io.balsa.raft.testkit.internal.LabNetwork;
import io.balsa.raft.testkit.internal.LogEntry;
import io.balsa.raft.testkit.internal.RaftStateSize;
import io.balsa.raft.testkit.internal.SimDisk;
import io.balsa.raft.testkit.internal.SimNode;
import io.balsa.raft.testkit.internal.SimProcess;
import io.balsa.raft.testkit.internal.SimSnapshots;
import io.balsa.raft.testkit.internal.SimWorld;
import io.balsa.raft.testkit.internal.Transcript;
import io.balsa.raft.testkit.internal.WorldRecorder;
import io.balsa.raft.testkit.internal.checks.JvmAccess;
import io.balsa.raft.testkit.internal.page.Recording.Note;
import io.balsa.raft.testkit.page.RunPage;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A simulated group that a test scripts step by step: real nodes, the labs' network, disks that forget what was not
 * forced, virtual time, and every safety check after every event. One seed is one run.
 *
 * <pre>{@code
 * try (SimLab<Reply> lab = new SimLab<>(SimLab.Options.of(3), 42, server -> new MyMachine(), false)) {
 *     lab.sleep(1_000);
 *     lab.disconnect(0);
 *     final Scripts.Gate answered = lab.scripts().gate();
 *     lab.offer(1, command, completionThatOpens(answered));
 *     answered.await(2_000_000_000L);
 * }
 * }</pre>
 *
 * @param <R> the state machine's result
 */
public final class SimLab<R> implements LabGroup, AutoCloseable {
    private static final int FRAME = 64 << 10;
    /** A window so wide that no lab fills it, even where replies are seconds late. */
    private static final int WINDOW = 64 << 20;
    private static final long TICK_NS = 4_000_000;
    private static final long START_WITHIN_NS = 1_000_000;
    private static final long MAX_START_NS = 1_000_000_000;

    /**
     * Describes the group of a lab.
     *
     * @param plainRaft          whether to turn off PreVote and CheckQuorum, which are on by default
     * @param noOpPerTerm        whether a new leader appends a no-op; off where a test counts indexes
     * @param snapshotEveryBytes see {@link RaftConfig#snapshotEveryBytes}; the log keeps no entries before a snapshot
     * @param limitMs            the virtual time after which a test fails
     * @param durability         when an entry counts towards a majority
     */
    public record Options(int servers, Duration electionTimeout, Duration heartbeat, boolean plainRaft,
                          boolean noOpPerTerm, int maxCommandBytes, long snapshotEveryBytes, int limitMs,
                          Durability durability) {
        /** Returns the labs' defaults: two minutes a test, and no no-ops, since they expect a command at each index. */
        public static Options of(int servers) {
            return new Builder(servers).build();
        }

        public Builder toBuilder() {
            return new Builder(servers).electionTimeout(electionTimeout).heartbeat(heartbeat).plainRaft(plainRaft)
                .noOpPerTerm(noOpPerTerm).maxCommandBytes(maxCommandBytes).snapshotEveryBytes(snapshotEveryBytes)
                .limitMs(limitMs).durability(durability);
        }

        public Options withPlainRaft(boolean plain) {
            return toBuilder().plainRaft(plain).build();
        }

        public Options withNoOpPerTerm(boolean noOp) {
            return toBuilder().noOpPerTerm(noOp).build();
        }

        public Options withSnapshotEveryBytes(long bytes) {
            return toBuilder().snapshotEveryBytes(bytes).build();
        }

        public Options withLimitMs(int limit) {
            return toBuilder().limitMs(limit).build();
        }

        public Options withDurability(Durability whenEntriesCount) {
            return toBuilder().durability(whenEntriesCount).build();
        }

        private RaftConfig configOf(int server) {
            return RaftConfig.builder(server, IntStream.range(0, servers).boxed().toList())
                .electionTimeout(electionTimeout).heartbeatInterval(heartbeat)
                .preVote(!plainRaft).checkQuorum(!plainRaft).noOpPerTerm(noOpPerTerm)
                .maxCommandBytes(maxCommandBytes).windowBytes(1 << 20)
                .proposalBytes(Integer.highestOneBit(16 * (maxCommandBytes + 64) - 1)).maxPending(1 << 12)
                .snapshotEveryBytes(snapshotEveryBytes).keepLogBytes(0)
                .advertise("n" + server).build();
        }

        private SimWorld.Setup setup() {
            return new SimWorld.Setup(servers, servers, this::configOf, maxCommandBytes, FRAME, FRAME, WINDOW, WINDOW,
                TICK_NS,
                WINDOW, durability);
        }
    }

    /** Builds {@link Options}; each setter sets the component of its name. */
    public static final class Builder {
        private final int servers;
        private Duration electionTimeout = Duration.ofMillis(300);
        private Duration heartbeat = Duration.ofMillis(100);
        private boolean plainRaft;
        private boolean noOpPerTerm;
        private int maxCommandBytes = 8 << 10;
        private long snapshotEveryBytes;
        private int limitMs = 120_000;
        private Durability durability = Durability.FORCED;

        private Builder(int servers) {
            this.servers = servers;
        }

        public Builder electionTimeout(Duration value) {
            electionTimeout = value;
            return this;
        }

        public Builder heartbeat(Duration value) {
            heartbeat = value;
            return this;
        }

        public Builder plainRaft(boolean value) {
            plainRaft = value;
            return this;
        }

        public Builder noOpPerTerm(boolean value) {
            noOpPerTerm = value;
            return this;
        }

        public Builder maxCommandBytes(int value) {
            maxCommandBytes = value;
            return this;
        }

        public Builder snapshotEveryBytes(long value) {
            snapshotEveryBytes = value;
            return this;
        }

        public Builder limitMs(int value) {
            limitMs = value;
            return this;
        }

        public Builder durability(Durability value) {
            durability = value;
            return this;
        }

        public Options build() {
            return new Options(servers, electionTimeout, heartbeat, plainRaft, noOpPerTerm, maxCommandBytes,
                snapshotEveryBytes, limitMs, durability);
        }
    }

    private final SplittableRandom random;
    private final Transcript transcript;
    private final SimWorld<R> world;
    private final List<SimNode<R>> nodes;
    private final LabNetwork network;
    private final Scripts scripts;
    private final boolean[] connected;
    private final boolean[] putBack;
    private final LabOffers<R> offers;
    private final Insides insides = new Insides();

    /**
     * Makes the group; its servers start within a millisecond of the first sleep.
     *
     * @param machineOf   makes the state machine of a server's process as it starts
     * @param transcribed whether to record the events as text, for {@link #transcript}
     */
    public SimLab(Options options, long seed, IntFunction<? extends StateMachine<R>> machineOf, boolean transcribed) {
        this(options, seed, (server, snapshots) -> machineOf.apply(server), transcribed);
    }

    /**
     * Makes a group whose servers run a service that takes snapshots.
     *
     * @param service makes each state machine, with access to its server's snapshots
     */
    public SimLab(Options options, long seed, LabService<R> service, boolean transcribed) {
        JvmAccess.require();
        this.random = new SplittableRandom(seed);
        this.transcript = new Transcript(transcribed);
        this.world = new SimWorld<>(options.setup(), server -> service.start(server, new SnapshotsOf(server)),
            random.split(), Faults.none(), transcript, insides);
        this.nodes = world.nodes();
        this.network = new LabNetwork(options.servers(), random.split());
        this.scripts = new Scripts(world.schedule(), world::runNext, options.limitMs() * 1_000_000L);
        this.offers = new LabOffers<>(options.servers(), scripts);
        this.connected = new boolean[options.servers()];
        this.putBack = new boolean[options.servers()];
        world.network().setRule(network);
        world.startWithin(START_WITHIN_NS);
        for (int server = 0; server < size(); server++) {
            connected[server] = true;
        }
    }

    @Override
    public int size() {
        return nodes.size();
    }

    @Override
    public RandomGenerator random() {
        return random;
    }

    @Override
    public double nowMs() {
        return nowNs() / 1e6;
    }

    /** Nanoseconds since the group was made. */
    public long nowNs() {
        return world.schedule().now();
    }

    @Override
    public void sleep(long ms) {
        scripts.sleepNs(ms * 1_000_000);
    }

    @Override
    public Fork fork(String name, Runnable script) {
        final Scripts.Script forked = scripts.fork(name, script);
        return () -> {
            while (!forked.join(1_000_000_000)) {
                // the test's time limit ends this loop
            }
        };
    }

    /** Schedules {@code action} after {@code ns} of simulated time. It has no thread of its own, so must not block. */
    public void after(long ns, Runnable action) {
        world.schedule().after(ns, action);
    }

    /** Returns the scheduler of the scripts, through which a script waits for events other than a delay. */
    public Scripts scripts() {
        return scripts;
    }

    /**
     * Offers a command and returns its index, as the labs' {@code Start} does. The engine reports an index only at the
     * commit, so the script waits a few microseconds for the server's next cycle and watches its log. That works
     * because a server appends or refuses offers in their order of arrival.
     */
    @Override
    public Started start(int server, byte[] command) {
        final LabOffers<R>.Offer offer = offers.unheard();
        if (offer(server, command, offer) != RaftNode.ACCEPTED || !offer.isAnsweredWithin(MAX_START_NS)) {
            return Started.REFUSED;
        }
        return offer.answer();
    }

    /** As {@link RaftNode#offer} at this server; {@link RaftNode#STOPPED} when it is down. */
    public int offer(int server, byte[] command, Completion<R> completion) {
        return offer(server, command, offers.of(completion));
    }

    private int offer(int server, byte[] command, LabOffers<R>.Offer offer) {
        final SimProcess<R> process = nodes.get(server).process().orElse(null);
        if (process == null) {
            return RaftNode.STOPPED;
        }
        final int answer = process.agent().offer(new UnsafeBuffer(command), 0, command.length, offer);
        if (answer == RaftNode.ACCEPTED) {
            offers.accepted(server, offer);
            process.wake();
        }
        return answer;
    }

    /**
     * Sets the error of this server's wall clock, from which {@link io.balsa.raft.spi.Timed} machines get their time.
     *
     * @param ms the offset from true time; 0 corrects the clock
     */
    public void turnClock(int server, long ms) {
        nodes.get(server).turnClock(ms);
    }

    /** Returns the true simulated time, in milliseconds since 1970. */
    public long wallClock() {
        return world.wallClock();
    }

    /** As {@link io.balsa.raft.RaftAgent#offerRead} at this server; {@link RaftNode#STOPPED} when it is down. */
    public int offerRead(int server, ReadCompletion completion) {
        return offerRead(server, Reading.LEADER, completion);
    }

    /** Offers a read at this server, with the consistency of {@code reading}. */
    public int offerRead(int server, Reading reading, ReadCompletion completion) {
        final SimProcess<R> process = nodes.get(server).process().orElse(null);
        if (process == null) {
            return RaftNode.STOPPED;
        }
        final int answer = process.agent().offerRead(reading, completion);
        process.wake();
        return answer;
    }

    @Override
    public State state(int server) {
        final RaftStatus status = status(server).orElseThrow(() -> new IllegalStateException("n" + server
            + " is down: ask isUp first"));
        return new State(status.term(), status.role() == Role.LEADER);
    }

    /** Returns the status of {@code server}, or nothing while it is down. */
    public Optional<RaftStatus> status(int server) {
        return nodes.get(server).process().map(process -> process.agent().status());
    }

    @Override
    public boolean isUp(int server) {
        return nodes.get(server).isUp();
    }

    @Override
    public boolean isConnected(int server) {
        return connected[server];
    }

    @Override
    public void disconnect(int server) {
        connected[server] = false;
        world.mark(server, Note.FAULT, "is disconnected");
        for (int peer = 0; peer < size(); peer++) {
            link(server, peer, false);
        }
    }

    @Override
    public void connect(int server) {
        connected[server] = true;
        world.mark(server, Note.ACTION, "is connected");
        for (int peer = 0; peer < size(); peer++) {
            link(server, peer, connected[peer]);
        }
    }

    /** Joins or cuts one link, both ways, whatever else is connected. */
    public void link(int server, int peer, boolean joined) {
        if (joined) {
            world.network().join(server, peer);
            world.network().join(peer, server);
        } else {
            world.network().cut(server, peer);
            world.network().cut(peer, server);
        }
    }

    @Override
    public void crash(int server) {
        disconnect(server);
        nodes.get(server).crash("crashes");
    }

    /** Cuts the links of {@code server}, and shuts it down cleanly. */
    public void stop(int server) {
        disconnect(server);
        nodes.get(server).stop("stops in good order");
    }

    /** Sets the duration of later forces of this server's log. */
    public void slowDownLog(int server, long forceMs) {
        nodes.get(server).disk().slowDownLog(forceMs * 1_000_000);
    }

    /** Sets the duration of later forces of this server's term and vote, during which the server blocks. */
    public void slowDownVotes(int server, long forceMs) {
        nodes.get(server).disk().slowDownVotes(forceMs * 1_000_000);
    }

    /** Sets whether later starts of {@code server} recover unsafely, and go on with the longest log that is left. */
    public void tellToRecoverUnsafely(int server, boolean told) {
        nodes.get(server).disk().recoverUnsafely(told);
    }

    @Override
    public void restart(int server) {
        crash(server);
        nodes.get(server).start();
    }

    @Override
    public void setUnreliable(boolean unreliable) {
        network.setUnreliable(unreliable);
    }

    @Override
    public void setLongReordering(boolean longReordering) {
        network.setLongReordering(longReordering);
    }

    @Override
    public long requests() {
        return network.requests();
    }

    @Override
    public long bytes() {
        return network.bytes();
    }

    @Override
    public long received(int server) {
        return network.received(server);
    }

    @Override
    public long raftStateBytes(int server) {
        return RaftStateSize.of(nodes.get(server).disk());
    }

    @Override
    public long snapshotsReceived(int server) {
        return status(server).orElseThrow().snapshots().installed();
    }

    /** Returns whether this server's disk records it as a voter. */
    public boolean isVoter(int server) {
        return nodes.get(server).disk().isVoter();
    }

    /**
     * Returns the simulator behind this lab, for Balsa's own tests.
     *
     * @hidden
     */
    public LabInsides<R> insides() {
        return insides;
    }

    private final class Insides implements LabInsides<R>, SimWorld.Story<R> {
        @Override
        public SimWorld<R> world() {
            return world;
        }

        @Override
        public LabNetwork network() {
            return network;
        }

        @Override
        public SimSnapshots snapshots(int server) {
            return nodes.get(server).disk().snapshots();
        }

        @Override
        public SimDisk.Copy copyOfDisk(int server) {
            return nodes.get(server).disk().copy();
        }

        @Override
        public void putBack(int server, SimDisk.Copy copy) {
            crash(server);
            note(server, "is put back to term " + copy.currentTerm() + " and entry " + copy.log().last());
            nodes.get(server).disk().putBack(copy);
            putBack[server] = true;
            nodes.get(server).start();
        }

        @Override
        public void onAppend(SimNode<R> node, LogEntry entry) {
            if (entry.kind() == RaftLog.COMMAND
                && node.process().orElseThrow().agent().status().role() == Role.LEADER) {
                offers.appended(node.id(), new Started(entry.index(), entry.term(), true));
            }
        }

        @Override
        public void onDown(SimNode<R> node) {
            offers.lost(node.id());
        }

        @Override
        public boolean mayStop(SimNode<R> node, RuntimeException words) {
            return putBack[node.id()] && words instanceof RaftException
                && words.getMessage().contains("later state of this directory");
        }
    }

    private final class SnapshotsOf implements LabService.Snapshots {
        private final int server;

        private SnapshotsOf(int server) {
            this.server = server;
        }

        @Override
        public Optional<byte[]> newest() {
            return insides.snapshots(server).newestState();
        }

        @Override
        public CompletableFuture<Long> take() {
            final SimProcess<R> process = nodes.get(server).process().orElseThrow();
            process.wake();
            return process.agent().takeSnapshot();
        }
    }

    /** Returns the original violation, even if a node or a script has wrapped it in {@code broken}. */
    public Throwable firstOf(Throwable broken) {
        return world.firstOf(broken);
    }

    /** Returns a hash of every frame sent and its time. Equal runs have equal fingerprints. */
    public long fingerprint() {
        return world.fingerprint();
    }

    /** Returns the most recent events as text, if the group is transcribed. */
    public String transcript() {
        return transcript.toString();
    }

    /** Returns the run so far as a page; the group must be transcribed. */
    public RunPage page(String title) {
        return recorder().page(title, title, Optional.empty());
    }

    /** Returns the page of a run that has ended with this failure. */
    public RunPage page(String title, Throwable failure) {
        return recorder().page(title, title, Optional.of(firstOf(failure)));
    }

    private WorldRecorder recorder() {
        return world.recorder()
            .orElseThrow(() -> new IllegalStateException("this run is not recorded: make it with transcribed = true"));
    }

    /** Adds the line {@code what} to the transcript, as an event of {@code server}. */
    public void note(int server, String what) {
        world.note(server, what);
    }

    /** Ends the scripts. */
    @Override
    public void close() {
        scripts.close();
    }
}
