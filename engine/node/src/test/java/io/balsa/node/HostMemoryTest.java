package io.balsa.node;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.balsa.harness.Exit;
import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.raft.ExactlyOnce;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.SessionLimits;
import io.balsa.raft.spi.Codec;
import io.balsa.raft.testkit.FreePorts;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Gives many groups long commands at once, in a JVM that has too little memory for all their buffers. */
@Tag("system")
class HostMemoryTest {
    @TempDir
    private Path temp;

    @Test
    @Tag("slow")
    void theGroupsOfAHostTakeTurnsAndGiveTheirMemoryBack() throws Exception {
        run(1, 28, "-Xmx128m", 19);
    }

    @Test
    @Tag("processes")
    void soDoTheirFollowers() throws Exception {
        run(3, 40, "-Xmx384m", 66);
    }

    @Test
    void hostsInOneJvmShareALimitFarBelowTheHeap() throws Exception {
        run(2, 14, "-Xmx2g", 31);
    }

    @Test
    void aHostSaysHowMuchItNeeds() throws Exception {
        final String log = run(1, 0, "-Xmx128m", 8).output();
        assertTrue(log.contains("set -XX:MaxDirectMemorySize to at least 12m"), log);
    }

    private Exit run(int hosts, int groups, String heap, int directMib) throws Exception {
        return Jvm.withFlags(Service.class, heap, "-XX:MaxDirectMemorySize=" + directMib + "m").with(temp, groups)
            .with(Stream.generate(() -> "127.0.0.1:" + FreePorts.neighbours(2)).limit(hosts).toList()).run().expect(0);
    }

    /** Takes a directory, the number of groups, and the address of each host. */
    static final class Service {
        private static final byte[] COMMAND = new byte[200_000];
        private static final String PADDING = "x".repeat(400_000);

        private Service() {
        }

        public static void main(String[] args) {
            new Random(1).nextBytes(COMMAND);
            final Map<Integer, String> addresses = new TreeMap<>();
            Stream.of(args).skip(2).forEach(address -> addresses.put(addresses.size(), address));
            final List<BalsaHost> hosts = addresses.keySet().stream()
                .map(id -> BalsaHost.of(id, addresses, Path.of(args[0], "host-" + id)).open()).toList();
            try {
                final List<RaftNode<String>> nodes = new ArrayList<>();
                for (int group = 0; group < Integer.parseInt(args[1]); group++) {
                    for (final BalsaHost host : hosts) {
                        nodes.add(host.group("g" + group).bootstrap(true).start(ExactlyOnce.of(Service::apply,
                            Codec.of(reply -> Codec.STRING.encode(hosts.size() == 1 ? reply + PADDING : reply),
                                bytes -> Codec.STRING.decode(bytes).replace(PADDING, "")))));
                    }
                }
                load(nodes, hosts.size() == 1);
            } finally {
                hosts.forEach(BalsaHost::close);
            }
        }

        private static String apply(long index, long term, DirectBuffer buffer, int offset, int length) {
            final byte[] command = new byte[length];
            buffer.getBytes(offset, command);
            return Arrays.equals(command, COMMAND) ? "whole" : "other";
        }

        private static void load(List<RaftNode<String>> nodes, boolean allLead) {
            submitToAll(nodes, new byte[1], "other");
            final long idleBytes = directBytes();
            submitToAll(nodes, COMMAND, "whole");
            for (int round = 0; allLead && round < 2; round++) {
                nodes.stream().map(node -> node.proposeAsync(COMMAND)).toList().forEach(outcome -> assertEquals("whole",
                    assertInstanceOf(Outcome.Committed.class, outcome.join()).reply()));
            }
            final Poll rarely = new Poll(Duration.ofMillis(500), () -> directBytes() + " bytes, before " + idleBytes);
            rarely.until(() -> directBytes() < idleBytes + (2 << 20), PATIENCE, "idle members keep their buffers");
            rarely.until(() -> replyBytes(nodes) <= SessionLimits.DEFAULT.replyBytes() * 1.1, PATIENCE,
                "the replies exceed the budget");
        }

        private static void submitToAll(List<RaftNode<String>> nodes, byte[] command, String reply) {
            nodes.stream().map(node -> node.submitAsync(command, PATIENCE)).toList()
                .forEach(outcome -> assertEquals(reply, outcome.join().orElseThrow()));
        }

        private static long replyBytes(List<RaftNode<String>> nodes) {
            return nodes.stream().mapToLong(node -> node.metrics().replies().bytes()).sum();
        }

        private static long directBytes() {
            System.gc();
            return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct")).mapToLong(BufferPoolMXBean::getMemoryUsed).sum();
        }
    }
}
