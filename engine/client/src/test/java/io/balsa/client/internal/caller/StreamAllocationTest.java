package io.balsa.client.internal.caller;

import static io.balsa.client.internal.caller.ScriptedPorts.PATIENCE_NS;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.Test;

/**
 * Counts what a client's agent allocates to send a stream's commands, on one thread and in virtual time. The bounds
 * hold without escape analysis, in a heap with compressed references.
 */
class StreamAllocationTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int COMMAND_BYTES = 24;
    private static final int COMMANDS = 1000;
    private static final long MAX_BYTES_PER_COMMAND = 190;
    /** The first rounds load classes, and let the window and the queues grow. */
    private static final int WARM_UP_ROUNDS = 3;

    private final ScriptedPorts ports = new ScriptedPorts();
    private final StreamAgent<String> stream =
        ports.await(ports.agent.openStream(Codec.STRING, PATIENCE_NS)).resultNow();

    @Test
    void sendingABatchAllocatesLittleForEachCommand() {
        for (int round = 0; round < WARM_UP_ROUNDS; round++) {
            awaitApplied(submit(COMMANDS));
        }
        final List<CompletableFuture<SubmitOutcome<String>>> outcomes = submit(COMMANDS);
        final long bytes = bytesOfTurns(1) / COMMANDS;
        assertTrue(bytes >= COMMAND_BYTES && bytes <= MAX_BYTES_PER_COMMAND, bytes + " bytes for a command");
        awaitApplied(outcomes);
    }

    @Test
    void aTurnThatOnlyWaitsForAnAnswerAllocatesNothing() {
        final List<CompletableFuture<SubmitOutcome<String>>> outcomes = submit(1);
        ports.agent.doWork();
        final int turns = 10_000;
        final long bytes = bytesOfTurns(turns);
        assertTrue(bytes < turns, bytes + " bytes in " + turns + " turns");
        awaitApplied(outcomes);
    }

    private List<CompletableFuture<SubmitOutcome<String>>> submit(int commands) {
        return Stream.generate(() -> stream.submit(new byte[COMMAND_BYTES], Duration.ofNanos(PATIENCE_NS)))
            .limit(commands).toList();
    }

    private long bytesOfTurns(int turns) {
        final long before = THREADS.getCurrentThreadAllocatedBytes();
        for (int turn = 0; turn < turns; turn++) {
            ports.agent.doWork();
        }
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    private void awaitApplied(List<CompletableFuture<SubmitOutcome<String>>> outcomes) {
        outcomes.forEach(outcome -> assertInstanceOf(SubmitOutcome.Applied.class, ports.await(outcome).resultNow()));
    }
}
