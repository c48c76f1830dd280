package io.balsa.raft.testkit.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.caller.ClientAgent;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.SubmitOutcome.Cause;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Plays a remote caller that stores each command with its id, crashes at any time, and repeats the command through a
 * new client. The command is applied once at most, and each answer is its reply. If all its calls were rejected, it is
 * never applied.
 */
final class SimRepeatingCaller<R> {
    private final SimWorld<R> world;
    private final SimSessions<R> checks;
    private final SimPorts<R> ports;
    private final Codec<R> replies;
    private final RandomGenerator random;
    /** Survives a crash. */
    private final OpenCommands open;
    private Incarnation running;
    private int applied;

    SimRepeatingCaller(SimWorld<R> world, SimSessions<R> checks, SimPorts<R> ports, Codec<R> replies) {
        this.world = world;
        this.checks = checks;
        this.ports = ports;
        this.replies = replies;
        random = world.newRandom();
        open = checks.newCaller(random);
        running = new Incarnation();
    }

    int applied() {
        return applied;
    }

    /** Drops the client without a word. Its requests stay on their way. */
    void crash() {
        running = new Incarnation();
    }

    /** Makes the next calls, unless one is under way. */
    void step(long patienceNs) {
        if (running.waiting > 0) {
            return;
        }
        if (!open.hasSession()) {
            running.await(running.agent.openSession(patienceNs), outcome -> {
                if (outcome instanceof SubmitOutcome.Applied<Long> opened) {
                    open.beginSession(opened.reply());
                }
            });
        } else if (random.nextInt(30) == 0) {
            running.await(running.agent.closeSession(open.endSession(), patienceNs), outcome -> {});
        } else {
            for (final OpenCommands.Command command : open.draw()) {
                running.await(running.agent.submit(open.beginCall(command), command.bytes, replies, patienceNs),
                    outcome -> onOutcome(command, outcome));
            }
        }
    }

    private void onOutcome(OpenCommands.Command command, SubmitOutcome<R> outcome) {
        checks.checkRemote(command.bytes, outcome);
        if (!open.contains(command)) { // a neighbour's outcome has ended the session
            return;
        }
        switch (outcome) {
            case SubmitOutcome.Applied<R> done -> {
                applied++;
                if (random.nextInt(3) == 0) { // before it has stored the reply
                    crash();
                } else {
                    open.moveOn(command, random.nextInt(3));
                }
            }
            case SubmitOutcome.Rejected<R> rejected -> {
                if (open.onRejected(command)) {
                    checks.onRejected(command.bytes, rejected.reason());
                }
            }
            case SubmitOutcome.Unknown<R> unknown -> {
                if (unknown.cause() == Cause.SESSION_EXPIRED || unknown.cause() == Cause.REPLY_GONE) {
                    open.endSession();
                }
            }
        }
    }

    /** One life of the caller's process. */
    private final class Incarnation {
        private final ClientAgent agent;
        private int waiting;
        private long wakeNs = Long.MAX_VALUE;

        Incarnation() {
            final List<Endpoint> addresses = new ArrayList<>(ports.addresses());
            Collections.rotate(addresses, random.nextInt(addresses.size()));
            agent = new ClientAgent(addresses, SimPorts.GROUP, ports.connect(this::run), world.schedule()::now,
                world.newRandom());
        }

        @SuppressWarnings("FutureReturnValueIgnored") // the world keeps what a check throws
        <T> void await(CompletableFuture<T> call, Consumer<T> then) {
            waiting++;
            call.whenComplete((outcome, thrown) -> world.guarded(() -> {
                if (thrown != null) {
                    throw new Violation("a remote call on a session fails: " + thrown, thrown);
                }
                waiting--;
                if (equals(running)) {
                    then.accept(outcome);
                }
            }));
            run();
        }

        private void run() {
            if (equals(running)) {
                agent.doWork();
                final long nowNs = world.schedule().now();
                wakeNs = wakeNs <= nowNs ? Long.MAX_VALUE : wakeNs;
                if (agent.dueNs() < wakeNs) {
                    wakeNs = Math.max(agent.dueNs(), nowNs + 1);
                    world.schedule().at(wakeNs, this::run);
                }
            }
        }
    }
}
