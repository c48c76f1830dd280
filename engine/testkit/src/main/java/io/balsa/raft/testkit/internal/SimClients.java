package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.random.RandomGenerator;

import io.balsa.raft.Completion;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.ReadCompletion;
import io.balsa.raft.Reading;
import io.balsa.raft.shared.KnownVersions;
import io.balsa.raft.testkit.Commands;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.ClientOutcomes;
import io.balsa.raft.testkit.internal.checks.ReadSafety;
import io.balsa.raft.testkit.internal.checks.StateMachineSafety;
import io.balsa.raft.testkit.internal.page.Recording.Note;
import org.agrona.concurrent.UnsafeBuffer;

/** Drives clients that propose and read at every node, mostly at the leader, and checks each answer. */
final class SimClients<R> {
    /** After this many bytes all commands are short, so that copying does not dominate the run's time. */
    private static final long BYTES_PER_RUN = 2 << 20;
    /** Commands that stay long get this many bytes at once, and as many again during the faults. */
    private static final long PACED_BYTES = 8 << 20;
    /** How many commands a run without an upgrade draws in search of one that the group's version allows. */
    private static final int MAX_DRAWS = 100;

    private final SimCluster<R> cluster;
    private final SimWorld<R> world;
    private final Commands commands;
    private final KnownVersions versions;
    private final RandomGenerator random;
    private final StateMachineSafety applied;
    private final ClientOutcomes outcomes;
    private final ReadSafety reads;
    private final boolean readings;
    private boolean stopped;
    private long number;
    private long lent;
    private long bytes;
    private long rejected;
    private long readable;
    private long readsRefused;

    /**
     * @param versions those of the newest release, which tells the version of each command
     * @param readings whether clients draw a {@link Reading} for each read, instead of {@link Reading#LEADER}
     */
    SimClients(SimCluster<R> cluster, Commands commands, KnownVersions versions, RandomGenerator random,
               boolean readings) {
        this.versions = versions;
        this.readings = readings;
        this.cluster = cluster;
        this.world = cluster.world();
        this.commands = commands;
        this.random = random;
        this.applied = world.applied();
        this.outcomes = new ClientOutcomes(world.committed());
        this.reads = new ReadSafety(world.committed());
    }

    /** Offers and reads, in bursts, until {@link #stop()}. */
    void start() {
        final long mean = cluster.plan().meanOfferNs();
        world.schedule().after(random.nextLong(2 * mean + 1), () -> {
            if (!stopped) {
                if (readings) {
                    reads.onTime(world.schedule().now());
                }
                final SimNode<R> node = cluster.draw(random, 0.7);
                final int operations = 1 + random.nextInt(cluster.plan().burst());
                for (int i = 0; i < operations; i++) {
                    if (random.nextDouble() < cluster.plan().readShare() || isAhead()) {
                        read(node);
                    } else {
                        propose(node);
                    }
                }
                readWhereSeveralLead();
                start();
            }
        });
    }

    /**
     * Returns whether the clients should send no command for now, since long ones have used up the bytes for the time
     * so far. Without that, they would fill the heap, and leave a backlog that outlasts the time for the recovery.
     */
    boolean isAhead() {
        return bytes > PACED_BYTES * (1 + (double) world.schedule().now() / cluster.plan().chaosNs());
    }

    /** Stale reads arise while two nodes both act as leader, which is too rare and brief for random reads to hit. */
    private void readWhereSeveralLead() {
        int leaders = 0;
        for (final SimNode<R> node : world.nodes()) {
            leaders += node.leads() ? 1 : 0;
        }
        if (leaders > 1) {
            world.nodes().stream().filter(SimNode::leads).forEach(this::read);
        }
    }

    /** Makes a command of the group's version for another kind of client, and allows it to be applied once. */
    byte[] nextCommand(int maxLength) {
        return nextCommand(maxLength, world.committedVersion());
    }

    /** Makes a command as above for one call at this process. It may be one that the process must reject as early. */
    byte[] nextCommand(int maxLength, SimProcess<R> process) {
        return nextCommand(maxLength, versionFor(process));
    }

    /** During the faults, every fourth command may have any version that the process's release knows. */
    private int versionFor(SimProcess<R> process) {
        return Math.max(world.committedVersion(),
            stopped || number % 4 != 0 ? 0 : new KnownVersions(process).newest());
    }

    /**
     * An earlier release cannot reject a command that it does not know, so an upgrade must find one that fits. The
     * committed version is 0 until the founding, even if no release knows that version.
     */
    private byte[] drawCommand(int maxLength, int version) {
        final Optional<Releases<R>> releases = cluster.releases();
        if (releases.isPresent()) {
            return AllowedCommands.draw(versions, Math.max(version, releases.get().versionsOf(0).oldest()),
                () -> commands.next(random, number, maxLength));
        }
        byte[] command = commands.next(random, number, maxLength);
        for (int draws = 1; draws < MAX_DRAWS && !versions.allows(version, command); draws++) {
            command = commands.next(random, number, maxLength);
        }
        return command;
    }

    private byte[] nextCommand(int maxLength, int version) {
        number++;
        final byte[] command = drawCommand(bytes < BYTES_PER_RUN ? maxLength : 64, version);
        requireFit(command.length + ExactlyOnce.HEADER_BYTES);
        lent++;
        bytes += command.length;
        outcomes.onOffered(Mix.bytes(new UnsafeBuffer(command), 0, command.length));
        return command;
    }

    private void requireFit(int entryBytes) {
        if (entryBytes > cluster.plan().maxCommandBytes()) {
            throw new CommandTooLong(entryBytes, cluster.plan().maxCommandBytes());
        }
    }

    ClientOutcomes outcomes() {
        return outcomes;
    }

    void stop() {
        stopped = true;
    }

    /** Offers one command to this node, if its process is awake. */
    void propose(SimNode<R> node) {
        final SimProcess<R> process = node.process().filter(SimProcess::isAwake).orElse(null);
        if (process == null) {
            return;
        }
        final int maxLength = bytes < BYTES_PER_RUN ? cluster.plan().maxCommandBytes() : 64;
        final boolean tooLarge = random.nextInt(200) == 0;
        number++;
        final byte[] command = tooLarge ? new byte[cluster.plan().maxCommandBytes() + 1]
            : drawCommand(maxLength, versionFor(process));
        if (!tooLarge) {
            requireFit(command.length);
            bytes += command.length;
        }
        final int margin = random.nextInt(9);
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[margin + command.length]);
        buffer.putBytes(margin, command);
        final long content = tooLarge ? number : Mix.bytes(buffer, margin, command.length);
        final Proposal proposal = new Proposal(node, process, content, number);
        outcomes.onOffered(proposal.content);
        process.rouse();
        final int answer;
        try {
            answer = process.agent().offer(buffer, margin, command.length, proposal);
        } catch (IllegalArgumentException early) {
            if (versions.allows(process.status().members().membership().version(), command)) {
                throw new Violation("n" + node.id() + " refuses a command of its version: " + early, early);
            }
            rejected++;
            outcomes.onRejected(node.id(), proposal.content, "early");
            return;
        }
        // Exposes a node that keeps the buffer beyond the call.
        buffer.setMemory(0, buffer.capacity(), (byte) 0x5A);
        if (answer == RaftNode.ACCEPTED) {
            process.onAccepted();
        } else {
            proposal.answer();
            rejected++;
            outcomes.onRejected(node.id(), proposal.content, "not accepted");
        }
        if ((tooLarge && answer == RaftNode.ACCEPTED) || (!tooLarge && answer == RaftNode.TOO_LARGE)) {
            throw new Violation("n" + node.id() + " answers " + answer + " to a command of " + command.length
                + " bytes, and the limit is " + cluster.plan().maxCommandBytes());
        }
    }

    private void read(SimNode<R> node) {
        read(node, cluster.leases().isPresent() && random.nextBoolean());
    }

    void readByLease(SimNode<R> node) {
        read(node, true);
    }

    private void read(SimNode<R> node, boolean byLease) {
        final SimProcess<R> process = node.process().filter(SimProcess::isAwake).orElse(null);
        if (process == null) {
            return;
        }
        final Wanted wanted = byLease
            ? new Wanted(Reading.LEASE, cluster.leases().orElseThrow().isWaived() ? 0 : reads.onAsked())
            : readings ? draw() : new Wanted(Reading.LEADER, reads.onAsked());
        final Read read = new Read(node, process, wanted.floor);
        world.count(Milestone.READ_UNDER_LEASE, byLease && cluster.leases().orElseThrow().isHeldBy(node) ? 1 : 0);
        process.rouse();
        if (process.agent().offerRead(wanted.reading, read) == RaftNode.ACCEPTED) {
            process.onAccepted();
        } else {
            read.answer();
            readsRefused++;
        }
    }

    /** @param floor the least index that the answer may show */
    private record Wanted(Reading reading, long floor) {
    }

    private Wanted draw() {
        return switch (random.nextInt(6)) {
            case 0 -> new Wanted(Reading.LEADER, reads.onAsked());
            case 1 -> new Wanted(Reading.STALE, 0);
            case 2 -> {
                final long ageNs = 1 + random.nextLong(10 * cluster.plan().timeoutNs());
                // the server's own clock may be slow
                final long ageByFastClock = ageNs + ageNs / (cluster.leases().isPresent() ? 8 : 32);
                yield new Wanted(Reading.atMost(Duration.ofNanos(ageNs)),
                    reads.onAsked(world.schedule().now() - ageByFastClock));
            }
            default -> new Wanted(Reading.ANYWHERE, reads.onAsked());
        };
    }

    /** Checks that this log holds every acknowledged command at the acknowledged index. */
    void requireAllKept(SimNode<R> node, LogImage log) {
        outcomes.requireAllKept(node.id(), log);
    }

    void onFirstApplied(int node, long content) {
        outcomes.onFirstApplied(node, content);
    }

    long acknowledged() {
        return outcomes.acknowledged();
    }

    long rejected() {
        return rejected;
    }

    /** Returns how many commands have no answer, or an unknown outcome. */
    long indeterminate() {
        return number - lent - rejected - acknowledged();
    }

    long readable() {
        return readable;
    }

    long readsRefused() {
        return readsRefused;
    }

    /** Tracks a request that its process must answer exactly once. */
    private abstract class Operation {
        final SimNode<R> node;
        final SimProcess<R> process;
        private boolean answered;

        Operation(SimNode<R> node, SimProcess<R> process) {
            this.node = node;
            this.process = process;
        }

        final void answer() {
            if (answered) {
                throw new Violation("n" + node.id() + " answers an operation twice");
            }
            answered = true;
        }

        /** Records the answer to a request that the node had accepted. */
        final void answerLater(String what, Object detail) {
            answer();
            process.onAnswered();
            world.note(node.id(), Note.ROUTINE, what, detail);
        }
    }

    private final class Proposal extends Operation implements Completion<R> {
        private final long content;
        private final long order;

        Proposal(SimNode<R> node, SimProcess<R> process, long content, long order) {
            super(node, process);
            this.content = content;
            this.order = order;
        }

        @Override
        public void onCommitted(long index, R reply) {
            answerLater("committed ", index);
            process.requireInOrder(order);
            world.onCommitted(node, index);
            outcomes.onAcknowledged(node.id(), content, index);
            if (process.lastApplied() < index || !Objects.equals(applied.replyAt(index), reply)) {
                throw new Violation("n" + node.id() + " acknowledges index " + index + " with " + reply
                    + ", it has applied " + process.lastApplied() + " and the reply there is "
                    + applied.replyAt(index));
            }
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            answerLater("rejected ", reason);
            rejected++;
            outcomes.onRejected(node.id(), content, reason.name());
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            answerLater("indeterminate ", cause);
        }
    }

    private final class Read extends Operation implements ReadCompletion {
        private final long floor;

        Read(SimNode<R> node, SimProcess<R> process, long floor) {
            super(node, process);
            this.floor = floor;
        }

        @Override
        public boolean readsOnlyImmutableState() {
            return true;
        }

        @Override
        public void onReadable(long readIndex) {
            answerLater("readable ", readIndex);
            world.onCommitted(node, readIndex);
            reads.onReadable(node.id(), readIndex, floor, process.lastPassedBefore(readIndex + 1), process.log());
            readable++;
        }

        @Override
        public void onNotReadable(Outcome.Reason reason, int leaderHint) {
            answerLater("not readable ", reason);
            readsRefused++;
        }
    }
}
