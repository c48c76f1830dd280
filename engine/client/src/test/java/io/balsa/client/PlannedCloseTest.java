package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;

import io.balsa.client.Tally.Add;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.raft.NoticeClock;
import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a planned close warns of nothing, and that a lost majority does. */
@Tag("system")
final class PlannedCloseTest {
    private static final Duration TIMEOUT = Poll.PATIENCE;
    private static final Poll POLL = new Poll(Duration.ofMillis(10), () -> "");
    private static final Add ADD = new Add("ada", 5);
    private static final String NO_MAJORITY = "no majority has answered";

    private final Logger balsa = Logger.getLogger("io.balsa");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<String> warnings = new CopyOnWriteArrayList<>();
    private final Handler collector = new Handler() {
        @Override
        public void publish(LogRecord record) {
            if (record.getLevel().intValue() >= Level.WARNING.intValue()) {
                warnings.add(record.getMessage());
            }
            lines.add(record.getMessage());
        }

        @Override
        public void flush() {
        }

        @Override
        public void close() {
        }
    };
    private final List<AutoCloseable> opened = new ArrayList<>();
    @TempDir
    private Path dir;

    @AfterEach
    void close() {
        balsa.removeHandler(collector);
        balsa.setLevel(null);
        CloseHelper.closeAll(opened);
    }

    @Test
    void aLocalGroupWhoseMembersCloseSlowly() {
        final List<RaftNode<Long>> nodes = new ArrayList<>();
        final LocalGroup<AutoCloseable> group = opened(LocalGroup.start(3, dir, member -> {
            final TypedNode<Add, Long> node = start(member);
            nodes.add(node.raft());
            return () -> {
                if (node.raft() == nodes.getLast() && node.raft().leadership().leads()) {
                    POLL.until(() -> lines.stream().anyMatch(line -> line.contains(NO_MAJORITY)), TIMEOUT,
                        "the lost majority is not logged at any level");
                }
                node.close();
            };
        }));
        POLL.until(() -> {
            nodes.get(group.leaderId()).handOver(OptionalInt.of(2), TIMEOUT);
            return group.leaderId() == 2;
        }, TIMEOUT, "the last member does not lead");
        balsa.setLevel(Level.FINE);
        assertQuiet(group::close);
    }

    @Test
    void threeNodesOneAfterAnotherWithTheLeaderLast() {
        final LocalGroup<TypedNode<Add, Long>> group = startGroup();
        final int leader = group.leaderId();
        assertQuiet(() -> {
            group.member((leader + 1) % 3).close();
            group.member((leader + 2) % 3).close();
            awaitStepDown(group.member(leader).raft());
            group.member(leader).close();
        });
    }

    @Test
    void aClientItsPortAndASingleNode() {
        final TypedNode<Add, Long> node = opened(start(BalsaNode.development(dir)));
        final String address = "127.0.0.1:" + FreePorts.neighbours(1);
        final ClientPort port = opened(ClientPort.on(address).serve(node).start());
        final BalsaClient client = opened(BalsaClient.of(List.of(address)).cluster("development").open());
        client.stream(Tally.CODECS, TIMEOUT).submitAsync(ADD, TIMEOUT).join().orElseThrow();
        assertQuiet(() -> CloseHelper.closeAll(client, port, node));
    }

    @Test
    void threeHostsOneAfterAnother() {
        final int port = FreePorts.neighbours(6);
        final Map<Integer, String> addresses =
            Map.of(0, "127.0.0.1:" + port, 1, "127.0.0.1:" + (port + 2), 2, "127.0.0.1:" + (port + 4));
        final List<BalsaHost> hosts = new ArrayList<>();
        for (int id = 0; id < 3; id++) {
            hosts.add(opened(BalsaHost.of(id, addresses, dir.resolve("host" + id)).open()));
        }
        // A group's members start in a row, since a leader rightly warns of one that starts late.
        final List<TypedNode<Add, Long>> nodes = new ArrayList<>();
        for (final String name : List.of("a", "b")) {
            for (final BalsaHost host : hosts) {
                nodes.add(start(host.group(name).bootstrap(true)));
            }
        }
        nodes.forEach(node -> node.submit(ADD, TIMEOUT).orElseThrow());
        assertQuiet(() -> CloseHelper.closeAll(opened));
    }

    @Test
    void aLeaderThatStaysWithoutItsMajorityWarns() {
        final LocalGroup<TypedNode<Add, Long>> group = startGroup();
        final int first = group.leaderId();
        group.stop((first + 1) % 3);
        // Of two members, the leader loses its term only by stepping down.
        final int leader = group.leaderId();
        balsa.addHandler(collector);
        IntStream.range(0, 3).filter(id -> id != leader).forEach(group::stop);
        awaitStepDown(group.member(leader).raft());
        assertEquals(Optional.empty(), warningOfNoMajority());
        NoticeClock.advance(group.member(leader).raft());
        final String warning = Poll.awaitValue("the leader warns", this::warningOfNoMajority);
        assertTrue(warning.startsWith("local-" + leader + ": "), warning);
    }

    private Optional<String> warningOfNoMajority() {
        return warnings.stream().filter(line -> line.contains(NO_MAJORITY)).findFirst();
    }

    private LocalGroup<TypedNode<Add, Long>> startGroup() {
        return opened(LocalGroup.start(3, dir, PlannedCloseTest::start));
    }

    private static TypedNode<Add, Long> start(BalsaNode member) {
        final TypedNode<Add, Long> node = TypedNode.start(member, new Tally());
        NoticeClock.stop(node.raft());
        return node;
    }

    private <T extends AutoCloseable> T opened(T resource) {
        opened.add(resource);
        return resource;
    }

    private static void awaitStepDown(RaftNode<?> node) {
        POLL.until(() -> !node.leadership().leads(), TIMEOUT, "it still leads");
    }

    private void assertQuiet(Runnable closing) {
        GuardedLogger.flush();
        balsa.addHandler(collector);
        closing.run();
        GuardedLogger.flush();
        // Other programs can fill shared memory at any time, so that warning says nothing about the close.
        assertEquals(List.of(), warnings.stream().filter(line -> !line.contains("network buffers go to")).toList());
    }
}
