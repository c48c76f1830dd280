package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.concurrent.UnsafeBuffer;

/** Makes the calls of an overload, at members and from outside, and keeps count of the work that each has caused. */
final class Crowd<R> {
    /** Models a remote client. The client ports that serve it must call {@link Crowd#onQuery}. */
    interface Outside<R> {
        /** Sends the query with this number. Cancelling the result abandons the query. */
        CompletableFuture<?> query(int number, Reading reading, long timeoutNs);

        /** Opens a stream, unless the time runs out. */
        void openStream(long timeoutNs, Consumer<SimStreams<R>.Client> then);
    }

    /** A look or a remote query. */
    static final class Query {
        private final long lastsNs;
        private CompletableFuture<?> outcome;
        private long leftNs = Long.MAX_VALUE;
        private int runs;
        private long lateNs;

        private Query(long lastsNs) {
            this.lastsNs = lastsNs;
        }

        CompletableFuture<?> outcome() {
            return outcome;
        }

        int runs() {
            return runs;
        }

        /** Returns how long after the caller stopped waiting the query last began to run, or 0. */
        long lateNs() {
            return lateNs;
        }
    }

    record Command<R>(byte[] bytes, CompletableFuture<SubmitOutcome<R>> outcome) {
        boolean isApplied() {
            return outcome.state() == CompletableFuture.State.SUCCESS
                && outcome.resultNow() instanceof SubmitOutcome.Applied;
        }

        /** Returns whether the entry is a duplicate of this command, after the index at which it was applied. */
        boolean isRepeatedIn(LogEntry entry) {
            return isApplied() && outcome.resultNow() instanceof SubmitOutcome.Applied<R> applied
                && applied.index() < entry.index() && isIn(entry);
        }

        boolean isIn(LogEntry entry) {
            final byte[] all = entry.command();
            return entry.kind() == RaftLog.SESSION && all.length > bytes.length
                && Arrays.equals(all, all.length - bytes.length, all.length, bytes, 0, bytes.length);
        }
    }

    private static final int COMMAND_BYTES = 64;

    private final SimWorld<R> world;
    private final SimClients<R> commands;
    private final SimSessions<R> sessions;
    private final List<Query> queries = new ArrayList<>();
    private Optional<Outside<R>> outside = Optional.empty();
    private long commandNs;
    /** Queries with a lower number take no virtual time. */
    private int firstSlowQuery;

    Crowd(SimWorld<R> world, SimClients<R> commands, SimSessions<R> sessions) {
        this.world = world;
        this.commands = commands;
        this.sessions = sessions;
    }

    void add(Outside<R> client) {
        outside = Optional.of(client);
    }

    Optional<Outside<R>> outside() {
        return outside;
    }

    /** Returns how long each command takes now, on every member. */
    long commandNs() {
        return commandNs;
    }

    void slowCommandsTo(long ns) {
        commandNs = ns;
    }

    /** Makes all commands, and the queries submitted so far, take no virtual time. */
    void endSlowCalls() {
        commandNs = 0;
        firstSlowQuery = queries.size();
    }

    /** Submits a slow look at a member, and checks that it never begins after its caller has cancelled it. */
    Query look(SimProcess<R> process, long lastsNs, Runnable onBegun) {
        final int number = queries.size();
        final Query query = new Query(lastsNs);
        queries.add(query);
        process.wake();
        query.outcome = process.agent().look(() -> {
            world.guarded(() -> {
                if (query.outcome.isCancelled()) {
                    throw new Violation("Work: n" + process.status().nodeId() + " begins a look that is cancelled");
                }
            });
            onBegun.run();
            return onQuery(process, number);
        }, Reading.STALE);
        return query;
    }

    /** Sends a slow query from the remote client. */
    Query query(Reading reading, long lastsNs, long timeoutNs) {
        final Query query = new Query(lastsNs);
        queries.add(query);
        query.outcome = outside.orElseThrow().query(queries.size() - 1, reading, timeoutNs);
        final CompletableFuture<?> unused =
            query.outcome.whenComplete((answer, thrown) -> query.leftNs = world.schedule().now());
        return query;
    }

    /** Runs the query with this number, as a call of this process's machine. */
    long onQuery(SimProcess<R> process, int number) {
        final Query query = queries.get(number);
        query.runs++;
        query.lateNs = Math.max(0, world.schedule().now() - query.leftNs);
        if (number >= firstSlowQuery) {
            process.spend(query.lastsNs);
        }
        return number;
    }

    /** Submits a command at a member. */
    Command<R> submit(SimNode<R> node, long timeoutNs) {
        final byte[] command = nextCommand();
        return new Command<>(command, sessions.submit(node, command, Duration.ofNanos(timeoutNs)));
    }

    /** Submits up to {@code count} commands, and returns those that the stream has accepted. */
    List<Command<R>> submit(SimStreams<R>.Client stream, int count, long timeoutNs) {
        final List<Command<R>> submitted = new ArrayList<>();
        for (int left = count; left > 0; left--) {
            final byte[] command = nextCommand();
            stream.submit(command, Duration.ofNanos(timeoutNs)).filter(outcome -> !outcome.isDone())
                .ifPresent(outcome -> submitted.add(new Command<>(command, outcome)));
        }
        return submitted;
    }

    /** Prefers a command that is long enough to be found in the log by its bytes. */
    byte[] nextCommand() {
        byte[] command = commands.nextCommand(COMMAND_BYTES);
        for (int left = 8; left > 0 && command.length < Long.BYTES; left--) {
            commands.outcomes().onRejected(0, Mix.bytes(new UnsafeBuffer(command), 0, command.length), "never sent");
            command = commands.nextCommand(COMMAND_BYTES);
        }
        return command;
    }

    /** Returns the committed entries after {@code afterIndex} that carry one of these commands. */
    List<LogEntry> entriesOf(List<Command<R>> sought, long afterIndex) {
        final List<LogEntry> entries = new ArrayList<>();
        final long firstIndex = Math.max(afterIndex + 1, world.committed().firstIndex());
        for (long index = firstIndex; index <= world.committed().lastIndex(); index++) {
            final LogEntry entry = world.committed().get(index);
            if (sought.stream().anyMatch(command -> command.bytes.length >= Long.BYTES && command.isIn(entry))) {
                entries.add(entry);
            }
        }
        return entries;
    }
}
