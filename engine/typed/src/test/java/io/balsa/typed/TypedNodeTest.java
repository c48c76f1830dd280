package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.node.BalsaNode;
import io.balsa.raft.CommandId;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Timed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TypedNodeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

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
}
