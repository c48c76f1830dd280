package io.balsa.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import io.balsa.harness.Poll;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.StateMachine;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the byte-level API that the documentation quotes. */
@Tag("system")
final class EmbeddingExampleTest {
    private static final Duration TIMEOUT = Poll.PATIENCE;

    @TempDir
    private Path dir;

    /** Counts how often each name was called. */
    static final class Tally implements StateMachine<Long> {
        final Map<String, Long> counts = new HashMap<>();

        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return counts.merge(command.getStringWithoutLengthUtf8(offset, length), 1L, Long::sum);
        }
    }

    /** @param firstStart of the whole group, and never again: an empty directory may have forgotten votes */
    static RaftNode<Long> start(int id, Map<Integer, String> members, Path dir, boolean firstStart, Tally tally) {
        return BalsaNode.of(id, members, dir).cluster("tally").bootstrap(firstStart).start(tally);
    }

    static String call(RaftNode<Long> node, String name) {
        return switch (node.propose(name.getBytes(UTF_8), TIMEOUT)) {
            case Outcome.Committed<Long> done -> name + " was called " + done.reply() + " times";
            case Outcome.Rejected<Long> refused -> refused.reason() + ", ask node " + refused.leaderHint();
            case Outcome.Indeterminate<Long> unknown -> "counted or not: " + unknown.cause();
        };
    }

    static String read(RaftNode<Long> node, Tally tally, String name) {
        return switch (node.look(() -> tally.counts.getOrDefault(name, 0L), Reading.LEADER, TIMEOUT)) {
            case LookOutcome.Seen<Long> now -> name + " was called " + now.value() + " times";
            case LookOutcome.NotReadable<Long> refused -> refused.reason() + ", ask node " + refused.leaderHint();
            case LookOutcome.TimedOut<Long> late -> "no answer, ask again";
        };
    }

    @Test
    void theExampleRuns() {
        final Map<Integer, String> alone = Loopback.members(1);
        final Path data = dir.resolve("tally");
        final Tally tally = new Tally();
        try (RaftNode<Long> node = start(0, alone, data, true, tally)) {
            assertEquals("ada was called 1 times", callOnceItLeads(node, "ada"));
            assertEquals("bob was called 1 times", call(node, "bob"));
            assertEquals("ada was called 2 times", call(node, "ada"));
            assertEquals("ada was called 2 times", read(node, tally, "ada"));
            assertEquals("eve was called 0 times", read(node, tally, "eve"));
        }
        try (RaftNode<Long> again = start(0, alone, data, false, new Tally())) {
            assertEquals("ada was called 3 times", callOnceItLeads(again, "ada"));
        }
    }

    /** Nobody leads before the first election. */
    private static String callOnceItLeads(RaftNode<Long> node, String name) {
        return Poll.awaitValue("the node leads",
            () -> Optional.of(call(node, name)).filter(answer -> !answer.startsWith("NOT_LEADER")));
    }
}
