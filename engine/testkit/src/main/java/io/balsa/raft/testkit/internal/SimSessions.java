package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.balsa.raft.CommandId;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.RaftAgent;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Drives clients that submit at any node. Some leave retries to the node; others hold a session and repeat a command at
 * several nodes at once. Each command must be applied at most once, never after a rejection, and be answered with its
 * own reply.
 */
final class SimSessions<R> implements SimWorkload<R> {
    private static final int CLIENTS = 3;
    /** The longest that a client waits, in election timeouts. */
    private static final int PATIENCE = 12;
    /** Callers {@linkplain OpenCommands pipeline} in this million of the seeds, so named seeds keep their runs. */
    private static final int PIPELINING_MILLION = 30;

    private final SimWorld<R> world;
    private final Plan plan;
    private final SimClients<R> commands;
    private final Codec<R> codec;
    private final RandomGenerator random;
    private final boolean tightLimits;
    /** Whether streams continue after the faults, and may fill a member's capacity for pending calls. */
    private final boolean sharesRoom;
    private final List<Client> clients;
    private final boolean pipelines;
    private boolean stopped;

    SimSessions(SimWorld<R> world, Plan plan, SimClients<R> commands, Codec<R> codec, boolean sharesRoom) {
        this.sharesRoom = sharesRoom;
        this.world = world;
        this.plan = plan;
        this.commands = commands;
        this.codec = codec;
        random = world.newRandom();
        tightLimits = random.nextBoolean();
        pipelines = plan.seed() / 1_000_000 == PIPELINING_MILLION;
        clients = Stream.generate(() -> new Client()).limit(CLIENTS).toList();
    }

    /** Adds sessions. In half of the runs each process draws its own tight limits, so that sessions often expire. */
    StateMachine<R> wrap(StateMachine<R> machine) {
        final SessionLimits limits =
            tightLimits ? new SessionLimits(2 + random.nextInt(8), 2 + random.nextInt(30)) : SessionLimits.DEFAULT;
        return ExactlyOnce.of(machine, codec,
            world.story().isOverloaded() ? limits.withReplyBytes(LargeReplies.BOUND_BYTES) : limits);
    }

    boolean sessionsExpire() {
        return tightLimits;
    }

    @Override
    public void start() {
        world.schedule().after(random.nextLong(2 * plan.meanOfferNs() + 1), () -> {
            if (!stopped) {
                final SimNode<R> node = world.nodes().get(random.nextInt(world.nodes().size()));
                if (node.process().filter(SimProcess::isAwake).isPresent() && !commands.isAhead()) {
                    final Duration timeout = Duration.ofNanos(random.nextLong(PATIENCE * plan.timeoutNs()));
                    clients.get(random.nextInt(CLIENTS)).step(node, timeout);
                    for (int left = random.nextInt(3); left > 0; left--) {
                        submit(node, timeout, outcome -> {});
                    }
                }
                start();
            }
        });
    }

    @Override
    public void stop() {
        stopped = true;
    }

    /** Checks that a command succeeds at each member whose {@linkplain io.balsa.raft.spi.Levels level} is 2 or more. */
    @Override
    public void requireService(Supplier<List<SimNode<R>>> members) {
        final long patienceNs = PATIENCE * plan.timeoutNs();
        if (sharesRoom) {
            world.nodes().forEach(node -> node.process().ifPresent(SimProcess::spare));
            world.runUntil(world.schedule().now() + 2 * plan.timeoutNs()); // a change that was waiting begins
        } else {
            world.runUntil(world.schedule().now() + patienceNs + plan.timeoutNs()); // earlier submissions end
        }
        for (final SimNode<R> node : members.get()) {
            if (node.process().filter(process -> process.status().members().membership().level() > 1).isPresent()) {
                node.process().ifPresent(SimProcess::spare); // an idle member may not have reached a planned kill
                final long endNs = world.schedule().now() + (sharesRoom ? 10 : 2) * patienceNs;
                List<SubmitOutcome<R>> outcome = submitAndWait(node, patienceNs, endNs);
                while (sharesRoom && outcome.stream().anyMatch(this::isCrowdedOut) && world.schedule().now() < endNs) {
                    world.runUntil(world.schedule().now() + plan.timeoutNs());
                    outcome = submitAndWait(node, patienceNs, endNs);
                }
                if (outcome.isEmpty() || !(outcome.getFirst() instanceof SubmitOutcome.Applied)) {
                    throw new Violation("Liveness: n" + node.id() + " answers " + outcome + " in a healthy group");
                }
            }
        }
    }

    /** Returns whether other clients have filled the member's capacity, or evicted its session. */
    private boolean isCrowdedOut(SubmitOutcome<R> outcome) {
        return outcome.equals(new SubmitOutcome.Rejected<R>(SubmitOutcome.Reason.OVERLOADED))
            || isUnknown(outcome, SubmitOutcome.Cause.SESSION_EXPIRED); // check() allows it only under tight limits
    }

    private List<SubmitOutcome<R>> submitAndWait(SimNode<R> node, long patienceNs, long endNs) {
        final List<SubmitOutcome<R>> outcome = new ArrayList<>();
        submit(node, Duration.ofNanos(patienceNs), outcome::add);
        while (outcome.isEmpty() && world.runNext(endNs)) {
            // until it is answered
        }
        return outcome;
    }

    /** Returns the commands of a new caller that names them itself. */
    OpenCommands newCaller(RandomGenerator itsRandom) {
        return new OpenCommands(this::nextCommand, itsRandom, pipelines);
    }

    byte[] nextCommand() {
        return commands.nextCommand(plan.maxCommandBytes() - ExactlyOnce.HEADER_BYTES);
    }

    private void submit(SimNode<R> node, Duration timeout, Consumer<SubmitOutcome<R>> then) {
        final byte[] command =
            commands.nextCommand(plan.maxCommandBytes() - ExactlyOnce.HEADER_BYTES, node.process().orElseThrow());
        final CompletableFuture<?> unused = submit(node, command, timeout, then);
    }

    /** Submits a command for another kind of client, with all checks. That client may cancel the result. */
    CompletableFuture<SubmitOutcome<R>> submit(SimNode<R> node, byte[] command, Duration timeout) {
        return submit(node, command, timeout, outcome -> {});
    }

    private CompletableFuture<SubmitOutcome<R>> submit(SimNode<R> node, byte[] command, Duration timeout,
                                                       Consumer<SubmitOutcome<R>> then) {
        final CompletableFuture<SubmitOutcome<R>> result =
            node.process().orElseThrow().agent().submit(command, timeout);
        call(node, agent -> result, outcome -> {
            check("n" + node.id(), command, outcome);
            if (outcome instanceof SubmitOutcome.Rejected<R> rejected) {
                commands.outcomes().onRejected(node.id(), digest(command), rejected.reason().name());
            }
            requireReply("n" + node.id(), outcome);
            then.accept(outcome);
        });
        return result;
    }

    private <T> void call(SimNode<R> node, Function<RaftAgent<R>, CompletableFuture<T>> call, Consumer<T> then) {
        final SimProcess<R> process = node.process().orElseThrow();
        process.onAccepted();
        process.wake();
        final CompletableFuture<T> unused = call.apply(process.agent()).whenComplete((outcome, cancelled) -> {
            process.onAnswered();
            if (cancelled == null) {
                world.note(node.id(), "answers ", outcome);
                world.guarded(() -> then.accept(outcome));
            }
        });
    }

    /** Checks the answer to a remote caller that still waits for this command. */
    void checkRemote(byte[] command, SubmitOutcome<R> outcome) {
        check("a port", command, outcome);
        requireReply("a port", outcome);
    }

    /** Notes that all calls with this command were rejected. */
    void onRejected(byte[] command, SubmitOutcome.Reason reason) {
        commands.outcomes().onRejected(-1, digest(command), reason.name());
    }

    private void check(String who, byte[] command, SubmitOutcome<R> outcome) {
        if (outcome instanceof SubmitOutcome.Applied<R> applied
            && !(world.applied().wasAppliedAt(applied.index(), digest(command))
                && Objects.equals(world.applied().replyAt(applied.index()), applied.reply()))) {
            throw new Violation(who + " answers " + applied + ", which is another command or reply: the"
                + " reply there was " + world.applied().replyAt(applied.index()));
        }
        if (!tightLimits && isUnknown(outcome, SubmitOutcome.Cause.SESSION_EXPIRED)) {
            throw new Violation(who + " has lost a session within the limits");
        }
    }

    private void requireReply(String who, SubmitOutcome<R> outcome) {
        if (isUnknown(outcome, SubmitOutcome.Cause.REPLY_GONE) && !world.story().hasLargeReplies()) {
            throw new Violation(who + " has discarded, or cannot decode, a reply that a client waits for");
        }
    }

    private static boolean isUnknown(SubmitOutcome<?> outcome, SubmitOutcome.Cause cause) {
        return outcome instanceof SubmitOutcome.Unknown<?> unknown && unknown.cause() == cause;
    }

    private static long digest(byte[] command) {
        return Mix.bytes(new UnsafeBuffer(command), 0, command.length);
    }

    /** Repeats each command until it hears the reply. It misses half of the replies, as over a bad connection. */
    private final class Client {
        private final OpenCommands open = newCaller(random);

        void step(SimNode<R> node, Duration timeout) {
            if (!open.hasSession()) {
                call(node, agent -> agent.openSession(timeout), outcome -> {
                    if (!open.hasSession() && outcome instanceof SubmitOutcome.Applied<Long> opened) {
                        open.beginSession(opened.reply());
                    }
                });
                return;
            }
            for (final OpenCommands.Command command : open.draw()) {
                final CommandId id = open.beginCall(command);
                final Duration own = pipelines && random.nextInt(4) == 0 ? timeout.dividedBy(PATIENCE) : timeout;
                call(node, agent -> agent.submit(id, command.bytes, own),
                    outcome -> onOutcome("n" + node.id(), command, outcome));
            }
        }

        private void onOutcome(String who, OpenCommands.Command command, SubmitOutcome<R> outcome) {
            check(who, command.bytes, outcome);
            if (!open.contains(command)) {
                return;
            }
            requireReply(who, outcome);
            if ((outcome instanceof SubmitOutcome.Applied && random.nextBoolean())
                || isUnknown(outcome, SubmitOutcome.Cause.REPLY_GONE)) {
                open.moveOn(command, pipelines && random.nextInt(8) == 0 ? 1 : 0);
            } else if (isUnknown(outcome, SubmitOutcome.Cause.SESSION_EXPIRED)) {
                open.endSession();
            } else if (pipelines && outcome instanceof SubmitOutcome.Rejected<R> no && open.onRejected(command)) {
                onRejected(command.bytes, no.reason());
            }
        }
    }
}
