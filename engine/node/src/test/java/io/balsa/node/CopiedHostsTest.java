package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.balsa.harness.Poll;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the directory of host 0 with new addresses for the hosts 0 and 1, and with none for host 2. */
@Tag("system")
final class CopiedHostsTest {
    private static final Map<String, Set<Integer>> GROUPS = Map.of("all", Set.of(0, 1, 2), "pair", Set.of(0, 2));

    private final Map<Integer, String> original = Loopback.members(3);
    private final Map<Integer, String> staging = Loopback.members(2);

    @TempDir
    private Path dir;

    private BalsaHost open(int id, Map<Integer, String> hosts) {
        return BalsaHost.of(id, hosts, dir.resolve("host" + id)).open();
    }

    private void foundOriginal() {
        try (BalsaHost first = open(0, original); BalsaHost second = open(1, original);
             BalsaHost third = open(2, original)) {
            final List<BalsaHost> hosts = List.of(first, second, third);
            final List<RaftNode<Long>> nodes = new ArrayList<>();
            GROUPS.forEach((name, ids) -> ids.forEach(id -> nodes.add(hosts.get(id).group(name, ids).bootstrap(true)
                .raft(raft -> raft.electionTimeout(Duration.ofMillis(300)).heartbeatInterval(Duration.ofMillis(50)))
                .start(BackupsTest.counter()))));
            Poll.await("the groups store their addresses",
                () -> nodes.stream().allMatch(node -> node.leadership().level() > Levels.FIRST));
        }
    }

    /** Starts the member, and returns the addresses that it starts with. */
    private static Map<Integer, String> start(BalsaHost host, String group) {
        final OpenNode member = host.group(group, GROUPS.get(group)).open();
        member.start(BackupsTest.counter());
        return member.members();
    }

    @Test
    void aHostThatKnowsOfItsMoveCallsOnlyRegisteredHosts() {
        foundOriginal();
        try (BalsaHost copy = open(0, staging)) {
            assertEquals(staging, start(copy, "all"));
            assertEquals(Map.of(0, staging.get(0)), start(copy, "pair"));
            assertThrows(IllegalArgumentException.class, () -> copy.group("new", Set.of(0, 2)), "host 2 is unknown");
        }
        try (BalsaHost copy = open(0, staging)) {
            assertEquals(original.get(2), start(copy, "pair").get(2), "this group alone shows one moved host");
            assertEquals(staging, start(copy, "all"), "an introduced host is not a given one");
        }
    }
}
