package io.balsa.raft.testkit.internal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.Reading;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Overloads the group. During the faults, periods of slow calls bring more callers than the group can serve, and the
 * work for them is checked with a margin. The recovered group then runs a few <i>trials</i>: scripted overloads with
 * exact checks.
 */
final class SimOverload<R> {
    private static final int TRIALS = 3;
    /** The average runs or entries allowed for a request during faults, since lost answers and elections repeat it. */
    private static final int MARGIN = 4;
    /** The work allowed beyond {@link #MARGIN}, since one request may be repeated throughout a long partition. */
    private static final int SLACK = 200;

    private final SimWorld<R> world;
    private final long timeoutNs;
    private final SimStreams<R> streams;
    private final RandomGenerator random;
    private final Crowd<R> crowd;
    private final List<Consumer<Calm<R>>> trials = new ArrayList<>();
    private final List<Crowd.Query> queries = new ArrayList<>();
    private final List<Crowd.Command<R>> commands = new ArrayList<>();
    private boolean stopped;

    SimOverload(SimWorld<R> world, Plan plan, SimClients<R> clients, SimSessions<R> sessions, SimStreams<R> streams) {
        this.world = world;
        this.streams = streams;
        timeoutNs = plan.timeoutNs();
        random = world.newRandom();
        crowd = new Crowd<>(world, clients, sessions);
        trials.addAll(new TurnTrials<>(world, crowd, clients, random).all());
        trials.addAll(new WorkTrials<>(world, crowd, this, random).all());
        trials.addAll(new ByteTrials<>(world, crowd, this, sessions.sessionsExpire()).all());
        Collections.shuffle(trials, random);
    }

    Crowd<R> crowd() {
        return crowd;
    }

    /** Schedules the next period of overload. */
    void start() {
        world.schedule().after(random.nextLong(8 * timeoutNs), () -> {
            if (!stopped) {
                crowd.slowCommandsTo(random.nextInt(3) == 0 ? 0 : random.nextLong(timeoutNs / 20, timeoutNs / 2));
                arrive(world.schedule().now() + random.nextLong(2 * timeoutNs, 8 * timeoutNs));
            }
        });
    }

    private void arrive(long endNs) {
        if (stopped) {
            return;
        }
        if (world.schedule().now() >= endNs) {
            crowd.slowCommandsTo(0);
            start();
            return;
        }
        final SimNode<R> node = world.nodes().get(random.nextInt(world.nodes().size()));
        node.process().filter(SimProcess::isAwake).ifPresent(process -> call(node, process));
        world.schedule().after(random.nextLong(timeoutNs / 4), () -> arrive(endNs));
    }

    private void call(SimNode<R> node, SimProcess<R> process) {
        final long patienceNs = random.nextLong(8 * timeoutNs);
        final long lastsNs = random.nextLong(timeoutNs / 8, timeoutNs);
        switch (random.nextInt(16)) {
            case 0 -> stream(streams.atMember(node), patienceNs);
            case 1 -> crowd.outside().ifPresent(client -> client.openStream(patienceNs,
                opened -> world.schedule().after(1, () -> stream(opened, patienceNs))));
            case 2, 3, 4, 5 -> mayLeave(node, crowd.look(process, lastsNs, () -> {}).outcome());
            case 6, 7, 8, 9, 10 -> crowd.outside().ifPresent(client -> {
                queries.add(crowd.query(random.nextBoolean() ? Reading.LEADER : Reading.STALE, lastsNs, patienceNs));
                mayLeave(node, queries.getLast().outcome());
            });
            default -> {
                commands.add(crowd.submit(node, patienceNs));
                mayLeave(node, commands.getLast().outcome());
            }
        }
    }

    private void stream(SimStreams<R>.Client stream, long patienceNs) {
        commands.addAll(crowd.submit(stream, 1 + random.nextInt(24), patienceNs));
        world.schedule().after(random.nextLong(8 * timeoutNs), stream::close);
    }

    private void mayLeave(SimNode<R> node, CompletableFuture<?> outcome) {
        if (random.nextInt(3) == 0) {
            world.schedule().after(random.nextLong(2 * timeoutNs), () -> {
                world.count(Milestone.CALLER_LEFT, outcome.cancel(false) ? 1 : 0);
                node.process().ifPresent(SimProcess::wake);
            });
        }
    }

    void stop() {
        stopped = true;
        crowd.endSlowCalls();
    }

    /** Checks the work that was done under faults, and puts the recovered group through its trials. */
    void requireService(Supplier<List<SimNode<R>>> members) {
        requireMargin(queries.size(), "remote queries", queries.stream().mapToInt(Crowd.Query::runs).sum(), "runs");
        requireMargin(commands.size(), "commands", crowd.entriesOf(commands, 0).size(), "entries");
        for (final Consumer<Calm<R>> trial : trials.subList(0, TRIALS)) {
            world.runUntil(world.schedule().now() + timeoutNs);
            Calm.of(world, timeoutNs, members.get(), Levels.CLOSED_SESSIONS).ifPresent(calm -> {
                trial.accept(calm);
                calm.end();
                crowd.endSlowCalls();
            });
        }
    }

    private static void requireMargin(int requests, String kind, int work, String unit) {
        if (work > MARGIN * requests + SLACK) {
            throw new Violation("Work: under faults " + requests + " " + kind + " took " + work + " " + unit);
        }
    }

    /**
     * Submits {@code count} commands and waits for their outcomes, in waves because a stream's window is small.
     *
     * @return the submitted commands: fewer if the stream has ended, and none if the members have changed
     */
    List<Crowd.Command<R>> submitAll(Calm<R> calm, SimStreams<R>.Client stream, int count) {
        final List<Crowd.Command<R>> all = new ArrayList<>();
        for (int waves = count; waves > 0 && all.size() < count && stream.isOpen(); waves--) {
            final List<Crowd.Command<R>> wave = crowd.submit(stream, count - all.size(), 2 * calm.patienceNs());
            if (!calm.await(stream + " is not answered",
                () -> wave.stream().allMatch(command -> command.outcome().isDone()))) {
                return List.of();
            }
            all.addAll(wave);
        }
        return List.copyOf(all);
    }

    /** Plays a trial with a stream at a member, and then with one from outside. */
    void withEachStream(Calm<R> calm, Consumer<SimStreams<R>.Client> trial) {
        trial.accept(streams.atMember(calm.anyMember(random)));
        crowd.outside().ifPresent(client -> {
            final List<SimStreams<R>.Client> opened = new ArrayList<>();
            client.openStream(2 * calm.patienceNs(), opened::add);
            if (calm.await("a remote client gets no stream", () -> !opened.isEmpty())) {
                trial.accept(opened.getFirst());
            }
        });
    }
}
