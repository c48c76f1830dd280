package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;

import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class TypedNodeTest {
    @TempDir
    private Path dir;

    record Stamp(List<String> names) {
        Stamp {
            if (names.isEmpty()) {
                throw new IllegalArgumentException("no names");
            }
        }
    }

    /** Replies with the time of each command. */
    private static final class Stamps implements TypedMachine<Stamp, Optional<Instant>, Long>, Timed {
        private long now;

        @Override
        public Optional<Instant> apply(Stamp command) {
            return Optional.of(Instant.ofEpochMilli(now));
        }

        @Override
        public Long snapshot() {
            return now;
        }

        @Override
        public void restore(Long state) {
            now = state;
        }

        @Override
        public void onTime(long index, long millis) {
            now = millis;
        }

        @Override
        public long now() {
            return now;
        }
    }

    record Count(String name) {
    }

    record Counted(Map<String, Integer> byName) {
    }

    private static final class Counts implements TypedMachine<Count, Integer, Counted> {
        private Map<String, Integer> byName = new LinkedHashMap<>();

        @Override
        public Integer apply(Count count) {
            return byName.merge(count.name(), 1, Integer::sum);
        }

        @Override
        public Counted snapshot() {
            return new Counted(new LinkedHashMap<>(byName));
        }

        @Override
        public void restore(Counted state) {
            byName = state.byName();
        }
    }

    @Test
    void aTimedMachineAndItsSessionsComeBackFromASnapshot() {
        final Stamp stamp = new Stamp(List.of("ada"));
        final CommandId id;
        final SubmitOutcome<Optional<Instant>> first;
        try (TypedNode<Stamp, Optional<Instant>> node = TypedNode.start(BalsaNode.development(dir), new Stamps())) {
            id = new CommandId(node.openSession(PATIENCE).orElseThrow(), 1);
            first = node.submit(id, stamp, PATIENCE);
            assertNotEquals(Optional.of(Instant.EPOCH), first.orElseThrow());
            node.raft().takeSnapshot().join();
        }
        final Stamps stamps = new Stamps();
        try (TypedNode<Stamp, Optional<Instant>> node = TypedNode.start(BalsaNode.development(dir), stamps)) {
            assertEquals(first.orElseThrow().orElseThrow().toEpochMilli(), node.read(stamps::now, PATIENCE));
            assertEquals(first, node.submitAsync(id, stamp, PATIENCE).join());
        }
    }

    @Test
    void aCommandThatCannotBeReadBackNeverReachesTheLog() {
        final Stamp spoiled = new Stamp(new ArrayList<>(List.of("ada")));
        spoiled.names().clear();
        try (TypedNode<Stamp, Optional<Instant>> node = TypedNode.start(BalsaNode.development(dir), new Stamps())) {
            assertThrows(IllegalArgumentException.class, () -> node.submit(spoiled, PATIENCE));
            assertTrue(node.submitAsync(new Stamp(List.of("bob")), PATIENCE).join().orElseThrow().isPresent());
            node.raft().close();
            assertEquals("the read was refused: STOPPED; ask another member",
                assertThrows(RaftException.class, () -> node.read(() -> 1, PATIENCE)).getMessage());
        }
    }

    @Test
    void aVoterOfAGroupThatStaysAtLevelOneRejectsACommand() {
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2), 1,
            "127.0.0.1:" + FreePorts.neighbours(2));
        final IntFunction<TypedNode<Bank.Open, Bank.Account>> start = id -> TypedNode.start(
            BalsaNode.of(id, members, dir.resolve("n" + id)).bootstrap(true).raft(raft -> raft.noOpPerTerm(false)),
            new Bank());
        try (TypedNode<Bank.Open, Bank.Account> first = start.apply(0);
             TypedNode<Bank.Open, Bank.Account> second = start.apply(1)) {
            for (TypedNode<Bank.Open, Bank.Account> node : List.of(first, second)) {
                final SubmitOutcome<Bank.Account> outcome = Poll.awaitValue("the member knows a leader",
                    () -> Optional.of(node.submit(new Bank.Open("ada", 500, "5e88"), Duration.ofMillis(30)))
                        .filter(one -> !one.equals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NO_LEADER))));
                assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NOT_UPGRADED), outcome);
            }
        }
    }

    @Test
    void theFirstCommandsOfANewGroupWaitForItsLevelAndKeepEveryComponent() {
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2), 1,
            "127.0.0.1:" + FreePorts.neighbours(2));
        final IntFunction<TypedNode<Bank.Open, Bank.Account>> start = id -> TypedNode
            .start(BalsaNode.of(id, members, dir.resolve("n" + id)).bootstrap(true), new Bank());
        final Bank.Open open = new Bank.Open("ada", 500, "5e88");
        try (TypedNode<Bank.Open, Bank.Account> first = start.apply(0)) {
            final SubmitOutcome<Bank.Account> noLeader = new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.NO_LEADER);
            assertEquals(noLeader, first.submit(open, Duration.ofMillis(30)));
            assertEquals(noLeader, first.submitAsync(open, Duration.ofMillis(30)).join());
            final CompletableFuture<SubmitOutcome<Bank.Account>> early = first.submitAsync(open, PATIENCE);
            try (TypedNode<Bank.Open, Bank.Account> second = start.apply(1)) {
                assertEquals(new Bank.Account(100, 500, "5e88"), second.submit(open, PATIENCE).orElseThrow());
                assertEquals(new Bank.Account(100, 500, "5e88"), early.join().orElseThrow());
                first.raft().close();
                second.raft().close();
            }
        }
    }

    @Test
    void aNullKeyFailsTheSnapshotByNameAndTheNodeGoesOn() {
        final Counts counts = new Counts();
        try (TypedNode<Count, Integer> node = TypedNode.start(BalsaNode.development(dir), counts)) {
            node.submit(new Count(null), PATIENCE).orElseThrow();
            assertEquals("no snapshot was taken: the state of " + Counts.class.getName() + " cannot be stored: Counted"
                + " cannot be written: Counted.byName has a null key; remove it, and refuse it where it enters",
                assertThrows(CompletionException.class, node.raft().takeSnapshot()::join).getCause().getMessage());
            assertEquals(2, node.submit(new Count(null), PATIENCE).orElseThrow());
        }
    }
}
