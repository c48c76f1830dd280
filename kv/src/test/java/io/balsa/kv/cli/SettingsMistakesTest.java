package io.balsa.kv.cli;

import static io.balsa.kv.cli.InProcess.assertEnds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.kv.KvNode;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.spi.Storage;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds what {@code --print-config} names against what a start does. */
@Tag("system")
@ResourceLock(Resources.SYSTEM_OUT)
@ResourceLock(Resources.SYSTEM_ERR)
final class SettingsMistakesTest {
    private static final String CHECK = " --print-config";

    @TempDir
    private Path dir;
    private final int port = FreePorts.neighbours(3);
    private final String own = "127.0.0.1:" + port;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --members 1=127.0.0.1:1,01=127.0.0.1:3 | gives id 1 to 127.0.0.1:1 and 127.0.0.1:3
        --members 0=127.0.0.1:1 --bootstrap    | gives id 0 to
        --members 1=127.0.0.1:1,2=127.0.0.1:2  | each node takes two
        --members 1=127.0.0.1:0                | 1 to 65535
        --members 1=127.0.0.1                  | is not host:port
        --heartbeat 1s --election-timeout 2s   | more than a third
        --batch-interval 2s                    | batchInterval
        --tls-cert absent --tls-key absent     | absent
        --bootstrap --rebuild                  | not both
        --learner                              | belong to --join
        --advertise a:1,b:2                    | not the list
        --join 127.0.0.1                       | is not host:port
        --discover 127.0.0.1                   | is not host:port
        --bind 127.0.0.1:65535                 | no next port
        --max-connections 0                    | at least 1
        --bind 0.0.0.0 --bootstrap             | make a key with 'balsa keygen'
        --bind 0.0.0.0 --rebuild               | with --insecure or BALSA_NODE_INSECURE=true
        --bind [::] --discover OWN             | is beyond loopback
        --raft 192.0.2.1:1 --join OWN          | is beyond loopback
        --bind [::x]                           | the name is unknown here
        """)
    void theCheckAndTheStartRefuseAlike(String options, String reason) {
        final String line = node(0) + " " + options.replace("OWN", own);
        assertEnds(2, reason, line + CHECK);
        assertEnds(2, reason, line);
        assertFalse(Files.exists(data()));
    }

    @Test
    void oneMistakeHidesNoOther() throws IOException {
        final String line = node(7) + " --members 1=127.0.0.1:1,2=127.0.0.1:2,3=127.0.0.1,4=127.0.0.1:5,4=127.0.0.1:7"
            + " --heartbeat 9s --disk-stall-timeout 1ms --mtu 1 --tls-cert absent.pem --tls-key absent.pem --http-port "
            + (port + 2) + " --aeron-dir " + Files.createFile(dir.resolve("file")) + "/below" + CHECK;
        for (final String reason : List.of("id 7 is not among", "each node takes two", "is not host:port",
            "gives id 4", "more than a third", "diskStallTimeout", "mtu:", "absent.pem", "for clients and for HTTP",
            "file is no folder")) {
            assertEnds(2, reason, line);
        }
        assertEnds(2, "0 to 65535", node(70_000) + CHECK);
        assertEnds(2, "not both", node(0) + " --bootstrap --join " + own + CHECK);
        assertEnds(2, "the host is not known", node(0) + " --resp-bind [::x]" + CHECK);
    }

    @Test
    void theDirectoryIsComparedAndStaysAsItIs() throws IOException {
        assertEnds(0, "max-connections = 1024", node(0) + " --bootstrap --aeron-dir " + data() + CHECK);
        assertFalse(Files.exists(data()));
        MmapStorage.format(data(), new Storage.Identity(1, 0, 1, Storage.Standing.VOTER));
        final List<String> before = files();
        assertEnds(0, "warning: --members gives id 1", node(0) + " --members 1=127.0.0.1:1,1=127.0.0.1:3" + CHECK);
        assertEnds(0, "warning: --http-peers gives id 1", node(0) + " --http-port 0 --http-peers 1=a:1,1=b:1" + CHECK);
        assertEnds(2, "belongs to node 0", node(1) + CHECK);
        assertEnds(2, "made for durability", node(0) + " --durability memory-quorum" + CHECK);
        assertEnds(2, "needs no unsafe recovery", node(0) + " --unsafe-recover" + CHECK);
        assertEquals(before, files());

        Files.move(data().resolve("vote"), data().resolve("members"));
        assertEnds(2, "no term and vote", node(0) + CHECK);
        assertEnds(0, "rebuild = true", node(0) + " --rebuild" + CHECK);
        assertFalse(MmapStorage.isFormatted(data()));
    }

    @Test
    void aStoredAddressBeyondLoopbackNeedsAKeyOrTheOptOut() throws IOException {
        try (KvNode node = KvNode.start(KvNode.Options.builder(0, Map.of(0, "192.0.2.1:" + port), port + 2, data())
            .bootstrap(true).raftBind("0.0.0.0").insecure(true).build())) {
            Poll.await("the log names the members", () -> node.status().members().index() > 0
                && node.status().durableIndex() >= node.status().members().index());
        }
        final String restart = "node --id 0 --resp-port " + (port + 2) + " --dir " + data();
        final List<String> before = files();
        for (final String rest : List.of("", CHECK, " --rebuild", " --rebuild" + CHECK)) {
            assertEnds(2, "UDP 192.0.2.1:" + port + " without a cluster key", restart + rest);
        }
        assertEnds(0, "insecure = true", restart + " --insecure" + CHECK);
        assertEnds(0, "bind = 127.0.0.1", restart + " --bind 127.0.0.1" + CHECK);
        assertEquals(before, files());
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0:7400", "[::]:7400", "a:0", "$HOST:7400"})
    void anAdvertisedAddressThatNobodyCanUseDrawsAWarning(String address) {
        assertEnds(0, "warning: this node advertises", node(0) + " --advertise " + address + CHECK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.0:7400", "[::1]:7400", "[fe80::1%eth0]:1", "[::ffff:1.2.3.4]:1", "kv_0.my-shop.:1"})
    void aUsableOneDrawsNone(String address) {
        assertEquals(List.of(), KvNode.check(advertising(address), line -> assertFalse(line.contains("advertises"))));
    }

    @Test
    void aNodeStartsWithThatWarningAndIsCheckedWhileItRuns() {
        try (KvNode node = KvNode.start(advertising("0.0.0.0:" + (port + 2)))) {
            assertTrue(node.warnings().toString().contains("a wildcard"), node.warnings()::toString);
            assertEnds(0, "warning: cannot listen on UDP " + own, node(0) + CHECK);
            assertEnds(0, "warning: cannot listen on TCP", node(0) + CHECK);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup restore file --cluster-name c --id 0 --dir DIR --members 0=a:1,0=b:1",
        "group backup restore file --dir 0=DIR --members 0=a:1 --members 0=b:1",
        "group backup restore file --dir 0=DIR/a,b --dir 0=DIR/c --members 0=a:1,1=b:1"})
    void aRestoreRefusesARepeatedId(String line) {
        assertEnds(2, "gives id 0 to", line.replace("DIR", data().toString()));
    }

    private KvNode.Options advertising(String address) {
        return KvNode.Options.builder(0, Map.of(0, own), port + 2, data()).bootstrap(true).respAdvertised(address)
            .build();
    }

    private String node(int id) {
        return "node --id " + id + " --members 0=" + own + " --resp-port " + (port + 2) + " --dir " + data();
    }

    private Path data() {
        return dir.resolve("data");
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.walk(dir)) {
            return files.map(file -> file + " " + file.toFile().lastModified()).sorted().toList();
        }
    }
}
