package io.balsa.raft.testkit.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import io.balsa.raft.Reading;

/** Checks that an overloaded group executes each request once, and sheds the requests of callers that have given up. */
final class WorkTrials<R> {
    private static final int QUERIES = 12;
    private static final int STREAMED = 40;
    /** The election timeouts during which impatient callers arrive, four times as fast as they are served. */
    private static final int RUSH = 6;
    /** The election timeouts after the last caller has given up, within which the members must have no work left. */
    private static final int AFTERMATH = 5;

    private final SimWorld<R> world;
    private final Crowd<R> crowd;
    private final SimOverload<R> overload;
    private final RandomGenerator random;

    WorkTrials(SimWorld<R> world, Crowd<R> crowd, SimOverload<R> overload, RandomGenerator random) {
        this.world = world;
        this.crowd = crowd;
        this.overload = overload;
        this.random = random;
    }

    List<Consumer<Calm<R>>> all() {
        return List.of(this::aQueryRunsOnce, this::noQueryBeginsForACallerThatHasLeft, this::aCommandTakesOneEntry,
            this::commandsOfCallersThatHaveLeftAreShed);
    }

    private void aQueryRunsOnce(Calm<R> calm) {
        final List<Crowd.Query> queries = ask(calm, 2 * calm.patienceNs());
        if (!queries.isEmpty() && calm.await("a queue of remote queries is not answered",
            () -> queries.stream().allMatch(query -> query.outcome().isDone()))) {
            calm.pass(2);
            final List<Integer> runs = queries.stream().map(Crowd.Query::runs).toList();
            calm.require(runs.stream().allMatch(count -> count == 1),
                "Work: " + QUERIES + " remote queries were run " + runs + " times");
            world.count(Milestone.QUERY_RUN_ONCE, QUERIES);
        }
    }

    private void noQueryBeginsForACallerThatHasLeft(Calm<R> calm) {
        leaveQueries(calm, true);
        leaveQueries(calm, false);
    }

    private void leaveQueries(Calm<R> calm, boolean cancels) {
        final List<Crowd.Query> queries = ask(calm, cancels ? calm.patienceNs() : calm.timeoutNs());
        calm.pass(1);
        if (cancels) {
            queries.forEach(query -> query.outcome().cancel(false));
        }
        calm.pass(AFTERMATH);
        for (final Crowd.Query query : queries) {
            calm.require(query.lateNs() <= calm.timeoutNs(), "Work: a remote query began " + query.lateNs() / 1_000_000
                + " ms after its caller had " + (cancels ? "cancelled it" : "timed out"));
            world.count(Milestone.QUERY_SHED, query.runs() == 0 ? 1 : 0);
        }
    }

    /** Sends remote queries worth four election timeouts of work, or none in a run without a remote client. */
    private List<Crowd.Query> ask(Calm<R> calm, long timeoutNs) {
        final Reading reading = random.nextBoolean() ? Reading.LEADER : Reading.ANYWHERE;
        return Stream.generate(() -> crowd.query(reading, calm.timeoutNs() / 3, timeoutNs))
            .limit(crowd.outside().isPresent() ? QUERIES : 0).toList();
    }

    private void aCommandTakesOneEntry(Calm<R> calm) {
        overload.withEachStream(calm, stream -> {
            crowd.slowCommandsTo(calm.timeoutNs() / 6);
            final List<Crowd.Command<R>> commands = overload.submitAll(calm, stream, STREAMED);
            if (stream.isOpen()) {
                final List<LogEntry> entries = crowd.entriesOf(commands, calm.firstIndex());
                // Earlier copies are allowed: they followed a gap in the stream, as a leader's full queue may cause.
                final long copies = entries.stream()
                    .filter(entry -> commands.stream().anyMatch(command -> command.isRepeatedIn(entry))).count();
                calm.require(copies == 0, "Work: " + commands.size() + " commands of " + stream + " took "
                    + entries.size() + " entries, " + copies + " of them behind the one that was applied");
                world.count(Milestone.COMMAND_LOGGED_ONCE, entries.size());
            }
            stream.close();
        });
    }

    private void commandsOfCallersThatHaveLeftAreShed(Calm<R> calm) {
        final long timeoutNs = calm.timeoutNs();
        final SimNode<R> node = calm.anyMember(random);
        final long endNs = world.schedule().now() + RUSH * timeoutNs;
        final List<Crowd.Command<R>> commands = new ArrayList<>();
        crowd.slowCommandsTo(timeoutNs / 4);
        calm.repeat(() -> {
            if (world.schedule().now() < endNs && node.isUp()) {
                commands.add(crowd.submit(node, 2 * timeoutNs));
                final Crowd.Command<R> left = crowd.submit(node, calm.patienceNs());
                commands.add(left);
                world.schedule().after(2 * timeoutNs, () -> {
                    left.outcome().cancel(false);
                    node.process().ifPresent(SimProcess::wake);
                });
            }
        });
        calm.pass(RUSH + 2 + AFTERMATH);
        final long appliedIndex = node.process().map(process -> process.agent().status().appliedIndex()).orElse(0L);
        final int waiting = crowd.entriesOf(commands, appliedIndex).size();
        calm.require(waiting == 0, "Work: " + AFTERMATH + " election timeouts after the last of " + commands.size()
            + " callers has left n" + node.id() + ", " + waiting + " of their commands wait in its log");
        world.count(Milestone.COMMAND_SHED,
            Math.max(0, commands.size() - crowd.entriesOf(commands, calm.firstIndex()).size()));
    }
}
