package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

import io.balsa.raft.CommandStream;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.Deciders;
import io.balsa.raft.testkit.internal.checks.StreamOrder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Drives clients that pipeline commands in streams, at a member or from outside through a {@link RoamingStream}. The
 * applied commands of each stream must be a prefix of it. A healthy group must apply all commands of an open stream,
 * including those whose callers have given up.
 */
final class SimStreams<R> implements SimWorkload<R> {
    /** The failure message of a remote client's streams when the test ends that client. */
    static final String RUN_IS_OVER = "the run is over";
    /** The first byte of an ordered command's entry, with the long header. */
    static final byte ORDERED = 3;

    private static final int CLIENTS = 3;
    /** The longest that a caller waits, in election timeouts. */
    private static final int PATIENCE = 12;
    /** The longest that a healthy group may take for the next command, in election timeouts. */
    private static final int RECOVERY = 100;
    private static final byte SHORT_ORDERED = 6;
    private static final byte NEXT = 9;

    private final SimWorld<R> world;
    private final Plan plan;
    private final SimClients<R> commands;
    private final boolean sessionsExpire;
    private final RandomGenerator random;
    private final StreamOrder order = new StreamOrder();
    private final List<Client> clients = new ArrayList<>();
    private boolean stopped;

    SimStreams(SimWorld<R> world, Plan plan, SimClients<R> commands, boolean sessionsExpire) {
        this.world = world;
        this.plan = plan;
        this.commands = commands;
        this.sessionsExpire = sessionsExpire;
        random = world.newRandom();
    }

    @Override
    public void start() {
        world.schedule().after(random.nextLong(4 * plan.meanOfferNs() + 1), () -> {
            if (!stopped) {
                step();
                start();
            }
        });
    }

    private void step() {
        clients.removeIf(client -> !client.isOpen());
        if (clients.size() < CLIENTS) {
            final SimNode<R> node = world.nodes().get(random.nextInt(world.nodes().size()));
            if (random.nextBoolean()) {
                clients.add(new Client(new RoamingStream<>(world, plan, random).forCallers(), Optional.empty(),
                    Milestone.ORDERED_ROAMING));
            } else if (node.process().filter(SimProcess::isAwake).isPresent()) {
                clients.add(atMember(node));
            }
            return;
        }
        final Client client = clients.get(random.nextInt(CLIENTS));
        for (int left = 1 + random.nextInt(6); left > 0 && client.isAwake() && !commands.isAhead(); left--) {
            client.submit(Duration.ofNanos(random.nextLong(PATIENCE * plan.timeoutNs())));
        }
        if (random.nextInt(40) == 0 && client.isAwake()) {
            client.close();
        }
    }

    private boolean isUpgraded() {
        final long lastIndex = world.committed().lastIndex();
        final LogEntry configuration = lastIndex == 0 ? null : world.committed().get(lastIndex).configuration();
        return configuration != null && Deciders.members(configuration).level() >= Levels.ORDERED_COMMANDS;
    }

    Client atMember(SimNode<R> node) {
        return new Client(node.process().orElseThrow().agent().stream(), node.process(), Milestone.ORDERED_AT_MEMBER);
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public void onFirstApplied(SimNode<R> node, long index, long content) {
        LogEntry entry = world.committed().get(index);
        if (continuesRun(entry)) {
            world.count(Milestone.COMMAND_IN_RUN, 1);
        }
        for (long before = index - 1; continuesRun(entry); before--) {
            entry = world.committed().get(before);
        }
        // Only ordered entries count, since a client without a stream may send a command with the same bytes.
        if (entry.kind() == RaftLog.SESSION
            && (entry.command()[0] == ORDERED || entry.command()[0] == SHORT_ORDERED)) {
            order.onFirstApplied(index, content);
        }
    }

    /** Returns whether the entry takes its header from the one before it. */
    static boolean continuesRun(LogEntry entry) {
        return entry.kind() == RaftLog.SESSION && entry.command()[0] == NEXT;
    }

    @Override
    public void requireService(Supplier<List<SimNode<R>>> members) {
        final List<SimProcess<R>> serving = new ArrayList<>();
        for (final SimNode<R> node : members.get()) {
            if (node.process().filter(it -> it.agent().leadership().level() >= Levels.ORDERED_COMMANDS).isPresent()) {
                serving.add(node.process().orElseThrow());
                clients.add(atMember(node));
                clients.getLast().submit(Duration.ZERO);
            }
        }
        for (final Client client : clients) {
            long applied = -1;
            long endNs = 0;
            while (client.home.map(serving::contains).orElse(!serving.isEmpty()) && client.isOpen()
                && !client.taken.isComplete()) {
                // The deadline is per command: where members have little room for calls, a roaming stream may try
                // several random servers for each one.
                if (applied < client.taken.applied()) {
                    applied = client.taken.applied();
                    endNs = world.schedule().now() + RECOVERY * plan.timeoutNs();
                }
                if (!world.runNext(endNs)) {
                    throw new Violation("Liveness: " + client.taken + " stands still in a healthy group");
                }
            }
        }
        clients.forEach(Client::close);
    }

    /** Wraps a remote stream in a client that checks its safety. The caller submits the commands. */
    Client follow(CommandStream<byte[], R> stream) {
        return new Client(stream, Optional.empty(), Milestone.ORDERED_REMOTE);
    }

    final class Client {
        private final CommandStream<byte[], R> stream;
        /** The process that runs the stream; empty for a stream from outside. */
        private final Optional<SimProcess<R>> home;
        private final StreamOrder.Stream taken = order.open();
        private final Milestone milestone;
        private final long openedAtIndex = world.committed().lastIndex();
        private boolean closed;
        private long answeredIndex;
        /** Whether the group's {@linkplain Levels level} allowed streams at the first command; empty until then. */
        private Optional<Boolean> wasUpgraded = Optional.empty();

        Client(CommandStream<byte[], R> stream, Optional<SimProcess<R>> home, Milestone milestone) {
            this.milestone = milestone;
            this.stream = stream;
            this.home = home;
        }

        boolean isOpen() {
            final boolean runs = home.isEmpty() || world.nodes().stream().anyMatch(node -> node.process().equals(home));
            requireCauseOfFailure(!runs);
            return !closed && stream.failure().isEmpty() && runs;
        }

        private void requireCauseOfFailure(boolean homeMayHaveStopped) {
            final String why = stream.failure().orElse("");
            // A roaming stream trusts any one member's refusal, even if that member has yet to see the upgrade.
            final boolean mayBeBelowLevel = milestone == Milestone.ORDERED_ROAMING || !wasUpgraded.orElse(true);
            final boolean isSound = why.isEmpty() || (why.contains("expired") && sessionsExpire)
                || (why.contains("node has stopped") && homeMayHaveStopped)
                || (why.contains("was removed") && home.filter(this::wasRemoved).isPresent())
                || ((why.contains("member upgrade") || why.contains("all its founders")) && mayBeBelowLevel)
                || why.equals(RUN_IS_OVER);
            if (!isSound) {
                throw new Violation(taken + " has ended without cause: " + why);
            }
        }

        /**
         * Also searches the committed log: a leader that has removed itself may append another change in the same
         * cycle, and its status then never shows the removal.
         */
        private boolean wasRemoved(SimProcess<R> process) {
            final int id = process.status().nodeId();
            return process.wasRemoved() || LongStream.rangeClosed(Math.max(1, openedAtIndex),
                world.committed().lastIndex()).mapToObj(index -> world.committed().get(index).configuration())
                .filter(Objects::nonNull)
                .anyMatch(entry -> Deciders.members(entry).members().stream().noneMatch(member -> member.id() == id));
        }

        StreamOrder.Stream taken() {
            return taken;
        }

        /** Returns the highest index at which this stream has acknowledged a command. */
        long answeredIndex() {
            return answeredIndex;
        }

        boolean isAwake() {
            return home.map(SimProcess::isAwake).orElse(true);
        }

        void close() {
            closed = true;
            stream.close();
            home.ifPresent(SimProcess::wake);
        }

        void submit(Duration timeout) {
            submit(commands.nextCommand(plan.maxCommandBytes() - ExactlyOnce.HEADER_BYTES), timeout);
        }

        /** Returns empty and sends nothing if the command equals an earlier one, since the checks go by digests. */
        Optional<CompletableFuture<SubmitOutcome<R>>> submit(byte[] command, Duration timeout) {
            final long content = Mix.bytes(new UnsafeBuffer(command), 0, command.length);
            if (order.knows(content)) {
                commands.outcomes().onRejected(0, content, "never sent");
                return Optional.empty();
            }
            wasUpgraded = wasUpgraded.or(() -> Optional.of(isUpgraded()));
            final CompletableFuture<SubmitOutcome<R>> outcome = stream.submitAsync(command, timeout);
            if (!outcome.isDone()) {
                taken.onTaken(content);
            }
            home.ifPresent(SimProcess::onAccepted);
            home.ifPresent(SimProcess::wake);
            final CompletableFuture<Void> unused = outcome.thenAccept(answer -> {
                home.ifPresent(SimProcess::onAnswered);
                world.guarded(() -> check(content, answer));
            });
            return Optional.of(outcome);
        }

        @Override
        public String toString() {
            return home.map(process -> "a stream at n" + process.status().nodeId()).orElse("a stream from outside");
        }

        private void check(long content, SubmitOutcome<R> outcome) {
            requireCauseOfFailure(home.isPresent()); // a node answers while it stops
            switch (outcome) {
                case SubmitOutcome.Applied<R> applied -> {
                    order.onAcknowledged(content);
                    world.count(milestone, 1);
                    answeredIndex = Math.max(answeredIndex, applied.index());
                    if (!world.applied().wasAppliedAt(applied.index(), content)
                        || !Objects.equals(world.applied().replyAt(applied.index()), applied.reply())) {
                        throw new Violation(taken + " answers " + applied + ", which is another command or reply");
                    }
                }
                case SubmitOutcome.Rejected<R> rejected ->
                    commands.outcomes().onRejected(0, content, rejected.reason().name());
                case SubmitOutcome.Unknown<R> unknown -> {
                    if ((unknown.cause() == SubmitOutcome.Cause.REPLY_GONE && !world.story().hasLargeReplies())
                        || (unknown.cause() == SubmitOutcome.Cause.SESSION_EXPIRED && !sessionsExpire)) {
                        throw new Violation(taken + " answers " + unknown + " within the limits");
                    }
                }
            }
        }
    }
}
