package io.balsa.kv;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.AeronTransport;
import io.balsa.aeron.Endpoint;
import io.balsa.harness.OwnThread;
import io.balsa.harness.Poll;
import io.balsa.mmap.MmapConfig;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.testkit.FreePorts;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A slow state machine over the real transport and the real log, as they are configured by default. */
@OwnThread
@Tag("system")
class SlowStateMachineTest {
    /** Outlasts a pause of the JVM, which would cost a term too. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);
    private static final int COMMANDS_MEANWHILE = 500;

    @TempDir
    private Path dir;
    private final List<Dwelling> machines = new ArrayList<>();
    private final List<RaftNode<Integer>> nodes = new ArrayList<>();

    /** Notes numbers; dwells on one of them until it is released. Long commands: their bytes are looked at twice. */
    private static final class Dwelling implements StateMachine<Integer> {
        private final List<Integer> applied = new ArrayList<>();
        private final CountDownLatch entered = new CountDownLatch(1);
        private final CountDownLatch released = new CountDownLatch(1);
        private volatile int dwellsOn = -1;
        private volatile int size;

        @Override
        public Integer apply(long index, long term, DirectBuffer command, int offset, int length) {
            final int number = command.getInt(offset);
            if (number == dwellsOn) {
                entered.countDown();
                try {
                    released.await();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
            for (int i = Integer.BYTES; i < length; i++) {
                if (command.getByte(offset + i) != (byte) number) {
                    throw new IllegalStateException("byte " + i + " of command " + number + " changed under the call");
                }
            }
            applied.add(number);
            size = applied.size();
            return size;
        }
    }

    private void start(int size) throws IOException {
        final Map<Integer, Endpoint> members = new TreeMap<>();
        for (int id = 0; id < size; id++) {
            members.put(id, new Endpoint("127.0.0.1", FreePorts.neighbours(2)));
        }
        for (int id = 0; id < size; id++) {
            final Path data = dir.resolve("node" + id);
            MmapStorage.format(data, new Storage.Identity(42, id, id + 1, Storage.Standing.VOTER));
            machines.add(new Dwelling());
            final RaftConfig config =
                RaftConfig.builder(id, members.keySet()).electionTimeout(ELECTION_TIMEOUT).build();
            nodes.add(RaftNode.start(config,
                MmapStorage.open(data, MmapConfig.defaults()), AeronTransport.open(AeronConfig.of(42, id,
                    new TreeMap<>(members), data)),
                machines.get(id)));
        }
    }

    @AfterEach
    void close() {
        machines.forEach(machine -> machine.released.countDown());
        nodes.forEach(RaftNode::close);
    }

    private static byte[] command(int number) {
        final byte[] command = new byte[40_000];
        Arrays.fill(command, (byte) number);
        new UnsafeBuffer(command).putInt(0, number);
        return command;
    }

    @Test
    void aCallOfASecondOnEachNodeCostsNoElectionAndNoCommand() throws Exception {
        start(3);
        Poll.await("a node leads", () -> nodes.stream().anyMatch(node -> node.status().role() == Role.LEADER));
        final RaftNode<Integer> leader =
            nodes.stream().filter(node -> node.status().role() == Role.LEADER).findFirst().orElseThrow();
        final List<CompletableFuture<Outcome<Integer>>> answers = new ArrayList<>();
        int number = 0;
        for (; number < 10; number++) {
            assertTrue(leader.propose(command(number), PATIENCE) instanceof Outcome.Committed);
        }
        Poll.await("all have applied ten", () -> machines.stream().allMatch(machine -> machine.size == 10));
        final List<Long> terms = nodes.stream().map(node -> node.status().term()).toList();
        machines.forEach(machine -> machine.dwellsOn = 10);
        answers.add(leader.proposeAsync(command(number++)));
        for (final Dwelling machine : machines) {
            machine.entered.await();
        }
        // For longer than any election timer runs, commands go on being stored and known to be committed by all,
        // through messages of the leader, written where the log's memory is used again and again.
        for (int i = 0; i < COMMANDS_MEANWHILE; i++) {
            Thread.sleep(ELECTION_TIMEOUT.multipliedBy(2).dividedBy(COMMANDS_MEANWHILE));
            answers.add(leader.proposeAsync(command(number++)));
            Poll.await("all know that it is committed",
                () -> nodes.stream().allMatch(node -> node.status().commitIndex() == leader.status().lastIndex()));
        }
        assertEquals(terms, nodes.stream().map(node -> node.status().term()).toList());
        assertEquals(Role.LEADER, leader.status().role());
        assertTrue(machines.stream().allMatch(machine -> machine.size == 10), "nothing was applied meanwhile");
        assertTrue(answers.stream().noneMatch(CompletableFuture::isDone), "or answered");
        machines.forEach(machine -> machine.released.countDown());
        for (int i = 0; i < answers.size(); i++) {
            final Outcome<Integer> outcome = answers.get(i).join();
            assertTrue(outcome instanceof Outcome.Committed<Integer> done && done.reply() == 11 + i, "" + outcome);
        }
        final int commands = number;
        Poll.await("all have applied all", () -> machines.stream().allMatch(machine -> machine.size == commands));
        assertEquals(terms, nodes.stream().map(node -> node.status().term()).toList());
        nodes.forEach(node -> assertTrue(node.status().slowApplies().longestMs() > 900, node.status().toString()));
        close();
        for (final Dwelling machine : machines) {
            assertEquals(IntStream.range(0, commands).boxed().toList(), machine.applied);
        }
    }
}
