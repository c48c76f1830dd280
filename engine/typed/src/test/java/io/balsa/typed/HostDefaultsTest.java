package io.balsa.typed;

import static io.balsa.typed.Hosts.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.typed.Hosts.Add;
import io.balsa.typed.Hosts.Member;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a host spares its program snapshots and warnings. */
@Tag("system")
class HostDefaultsTest {
    @TempDir
    private Path dir;

    /** Has a state of 10 MiB at its first snapshot. The later ones are empty, which saves time. */
    static final class Ballast implements TypedMachine<Add, Long, byte[]> {
        private long sum;

        @Override
        public Long apply(Add add) {
            sum += add.amount();
            return sum;
        }

        @Override
        public byte[] snapshot() {
            return new byte[sum == 1 ? 10 << 20 : 0];
        }

        @Override
        public void restore(byte[] state) {
            sum = state.length == 0 ? 0 : 1;
        }
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 2"})
    void onlyTheDefaultDistanceGrowsWithTheSnapshot(boolean setsDistance, long snapshots) {
        try (Hosts hosts = new Hosts(dir)) {
            final TypedNode<Add, Long> node = TypedNode.start(hosts.host(0).group("a", Set.of(0)).bootstrap(true)
                .raft(raft -> Hosts.quick(setsDistance ? raft.snapshotEveryBytes(8 << 20) : raft)), new Ballast());
            node.submit(Add.ONE, TIMEOUT).orElseThrow();
            node.raft().takeSnapshot().join();
            for (int i = 0; i < 36; i++) {
                node.submit(new Add(1, "x".repeat(250_000)), TIMEOUT).orElseThrow();
            }
            Poll.await("the snapshots are taken", () -> node.raft().status().snapshots().taken() >= snapshots);
            Poll.await("no snapshot is under way", () -> !node.raft().status().snapshots().writing());
            assertEquals(snapshots, node.raft().status().snapshots().taken());
        }
    }

    @Test
    @Tag("processes")
    void aDeadHostDrawsOneWarningFromEachHostThatMissesIt() {
        final List<String> reporters = new CopyOnWriteArrayList<>();
        final Logger logger = Logger.getLogger(RaftNode.class.getName());
        try (Hosts hosts = new Hosts(dir)) {
            Stream.of("a", "b", "c", "d").map(name -> hosts.found(name, raft -> {}).getFirst()).toList()
                .forEach(Member::addOne);
            logger.setFilter(line -> !line.getMessage().contains(hosts.addresses.get(2) + " has not answered")
                || reporters.add(line.getMessage().split(":", 2)[0]));
            hosts.close(2);
            Poll.await("two warnings", () -> reporters.size() >= 2);
            GuardedLogger.flush();
            assertEquals(List.of("host-0", "host-1"), reporters.stream().sorted().toList());
        } finally {
            logger.setFilter(null);
        }
    }
}
