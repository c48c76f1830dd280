package io.balsa.raft.testkit.internal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;

/** Checks that the replies and sessions that a healthy group keeps for streams are bounded and released. */
final class ByteTrials<R> {
    /** Enough commands for their replies to total about twice {@link LargeReplies#BOUND_BYTES}. */
    private static final int STREAMED = 64;
    /** More sessions than a session table with tight limits holds. */
    private static final int SESSIONS = 10;
    /** The second after which a stream counts as idle, with a margin for a slow clock. */
    private static final long IDLE_NS = 1_200_000_000;

    private final SimWorld<R> world;
    private final Crowd<R> crowd;
    private final SimOverload<R> overload;
    private final boolean sessionsExpire;

    ByteTrials(SimWorld<R> world, Crowd<R> crowd, SimOverload<R> overload, boolean sessionsExpire) {
        this.world = world;
        this.crowd = crowd;
        this.overload = overload;
        this.sessionsExpire = sessionsExpire;
    }

    List<Consumer<Calm<R>>> all() {
        return sessionsExpire ? List.of(this::anIdleStreamSurvives, this::aClosedStreamLeavesNoSession)
            : List.of(this::aStreamGetsAllItsLargeReplies, this::aClosedStreamLeavesNoSession);
    }

    /** Ends with a snapshot, so that {@link LargeReplies#requireBound} checks the replies that are kept. */
    private void aStreamGetsAllItsLargeReplies(Calm<R> calm) {
        overload.withEachStream(calm, stream -> {
            final List<Crowd.Command<R>> commands = overload.submitAll(calm, stream, STREAMED);
            final long answered = commands.stream().filter(Crowd.Command::isApplied).count();
            calm.require(answered == commands.size(),
                "Bytes: " + stream + " got " + answered + " of " + commands.size() + " replies");
            calm.leader().process().ifPresent(process -> {
                process.wake();
                calm.await("no snapshot is taken", process.agent().takeSnapshot()::isDone);
            });
            stream.close();
        });
    }

    private void aClosedStreamLeavesNoSession(Calm<R> calm) {
        overload.withEachStream(calm, stream -> {
            final List<LogEntry> entries = crowd.entriesOf(overload.submitAll(calm, stream, 2), calm.firstIndex())
                .stream().filter(entry -> !SimStreams.continuesRun(entry)).toList();
            stream.close();
            calm.pass(2);
            if (entries.isEmpty() || !calm.leader().isUp()) {
                return;
            }
            final SimProcess<R> process = calm.leader().process().orElseThrow();
            process.wake();
            final CompletableFuture<SubmitOutcome<R>> late = process.agent().submit(
                new CommandId(sessionOf(entries.getLast()), STREAMED), crowd.nextCommand(),
                Duration.ofNanos(calm.patienceNs() / 2));
            if (calm.await("a command in a closed session is not answered", late::isDone)) {
                calm.require(late.resultNow().equals(new SubmitOutcome.Unknown<R>(SubmitOutcome.Cause.SESSION_EXPIRED)),
                    "Bytes: " + stream + " is closed, and its session answers " + late.resultNow());
                world.count(Milestone.SESSION_GIVEN_BACK, 1);
            }
        });
    }

    /** Reads the session id from an ordered command's header, long or short. */
    private static long sessionOf(LogEntry entry) {
        return ByteBuffer.wrap(entry.command()).order(ByteOrder.LITTLE_ENDIAN)
            .getLong(1 + (entry.command()[0] == SimStreams.ORDERED ? 2 : 1) * Long.BYTES);
    }

    private void anIdleStreamSurvives(Calm<R> calm) {
        overload.withEachStream(calm, stream -> {
            if (overload.submitAll(calm, stream, 1).stream().anyMatch(Crowd.Command::isApplied)) {
                world.runUntil(world.schedule().now() + IDLE_NS);
                for (int left = SESSIONS; left > 0; left--) {
                    calm.leader().process().ifPresent(process -> {
                        process.wake();
                        calm.await("no session is opened",
                            process.agent().openSession(Duration.ofNanos(calm.patienceNs() / 2))::isDone);
                    });
                }
                final List<Crowd.Command<R>> next = overload.submitAll(calm, stream, 1);
                calm.require(stream.isOpen() && next.stream().allMatch(Crowd.Command::isApplied),
                    "Bytes: " + stream + " was idle while other sessions were opened, and takes no more commands");
                world.count(Milestone.IDLE_STREAM_RENEWED, 1);
            }
            stream.close();
        });
    }
}
