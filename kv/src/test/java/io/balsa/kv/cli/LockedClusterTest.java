package io.balsa.kv.cli;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

import io.balsa.admin.Json;
import io.balsa.aeron.ClusterKey;
import io.balsa.kv.Backup;
import io.balsa.kv.Certificates;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvGroup;
import io.balsa.kv.KvNode;
import io.balsa.kv.NodeTls;
import io.balsa.kv.OptionsBuilder;
import io.balsa.kv.resp.TlsContext;
import io.balsa.mmap.MmapConfig;
import io.balsa.node.GroupMembers;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.Change;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command line against nodes as they are shipped, with a cluster key, TLS and users. */
@Tag("system")
class LockedClusterTest {
    private static final String PASSWORD = "correct hörse";

    @TempDir
    private Path dir;
    private final ClusterKey key = ClusterKey.generate();
    private final Deque<KvNode> nodes = new ArrayDeque<>();
    private NodeTls tls;
    private int port;

    @BeforeEach
    void startOne() throws Exception {
        final Certificates authority = new Certificates(dir, "ca");
        final TlsContext.Identity own = authority.issue("node");
        tls = new NodeTls(own.certificate(), own.key(), authority.authority(), false);
        key.write(dir.resolve("key"));
        port = FreePorts.neighbours(4);
        nodes.add(KvNode.start(options(0, "0").bootstrap(true).build()));
        run(ExitStatus.OK, "member upgrade");
        run(ExitStatus.OK, "put k early");
        run(ExitStatus.OK, "snapshot take");
        run(ExitStatus.OK, "user set default --off");
    }

    @AfterEach
    void closeAll() {
        while (!nodes.isEmpty()) {
            nodes.removeLast().close();
        }
    }

    @Test
    @Tag("slow")
    void theKeyIsTheWayBackAndABackupCarriesTheUsers() throws IOException {
        for (final String line : List.of("get k", "put k v", "status", "status --check", "member list", "leader move",
            "snapshot take", "backup save DIR/backup", "user list")) {
            final String said = run(ExitStatus.USAGE, line);
            assertTrue(said.contains("Authentication required") && said.lines().count() == 1, said);
            assertTrue(said.contains(nodes.getLast().respAddress()) && said.contains("--password-file"), said);
        }
        Certificates.secret(dir.resolve("password"), PASSWORD + "\n");
        run(ExitStatus.OK, "user set ops --rights admin --new-password-file DIR/password --cluster-key-file DIR/key");
        assertSays(ExitStatus.USAGE, "as user 'default'; check the user (--user)",
            "get k --password-file DIR/password");
        final String asOps = " --user ops --password-file DIR/password";
        assertTrue(run(ExitStatus.USAGE, "get k" + asOps).contains("User ops has no permissions"));
        run(ExitStatus.NEGATIVE, "user delete absent" + asOps);
        run(ExitStatus.OK, "backup save DIR/backup" + asOps);
        final String users = run(ExitStatus.OK, "user list" + asOps);
        closeAll();
        try (Stream<Path> files = Files.walk(dir.resolve("0"))) {
            for (final Path file : files.filter(Files::isRegularFile).toList()) {
                assertFalse(Files.readString(file, ISO_8859_1).contains("correct h"), file.toString());
            }
        }

        final KvNode.Options restored = options(0, "restored").build();
        Backup.restore(dir.resolve("backup"), Map.of(0, restored.dir()), restored.members(), "second");
        nodes.add(KvNode.start(restored));
        run(ExitStatus.USAGE, "get k");
        assertEquals(users, run(ExitStatus.OK, "user list --cluster-key-file DIR/key"));
    }

    @Test
    void aNodeWhoseSnapshotIsOlderThanTheUsersStaysClosedWithoutALeader() throws IOException {
        final Credentials ofNode = Credentials.ofNode(Optional.of(tls), Optional.of(key));
        final KvGroup group = KvGroup.of(List.of(nodes.getFirst().respAddress()), PATIENCE, ofNode);
        nodes.add(KvNode.start(group.joining(options(1, "1").build(), OptionalInt.empty())));
        group.apply(Change.add(1, nodes.getLast().raftAddress()));
        run(ExitStatus.USAGE, "get k --reads stale");
        closeAll();

        // After a clean stop the node applies its log again, and strangers never see the state before the users.
        nodes.add(KvNode.start(options(0, "0").build()));
        assertTrue(run(ExitStatus.USAGE, "get k --reads stale").contains("Authentication required"));
        closeAll();

        Files.delete(dir.resolve("0/.committed")); // as after a crash, so the log is not applied without a leader
        nodes.add(KvNode.start(options(0, "0").requestDeadline(Duration.ofMillis(20)).build()));
        assertTrue(run(ExitStatus.OK, "get k --reads stale --cluster-key-file DIR/key").contains("early"));
        run(ExitStatus.UNAVAILABLE, "get k --reads stale --timeout 500ms");
        run(ExitStatus.UNAVAILABLE, "snapshot take");
        run(ExitStatus.OK, "status --cluster-key-file DIR/key");
        run(ExitStatus.OK, "snapshot take --cluster-key-file DIR/key");
    }

    @Test
    void aSecondClusterIsNamedAndOneIsSelectedByItsId() {
        nodes.add(KvNode.start(options(1, "1").bootstrap(true).build()));
        run(ExitStatus.OK, "put k other");
        final String first = nodes.getFirst().respAddress();
        final String second = nodes.getLast().respAddress();
        final String id = Json.read(run(ExitStatus.OK, "member list --json"), GroupMembers.class).clusterId();
        final String both = " --cluster-key-file DIR/key --cluster " + first;
        final String named = " at " + first + " and cluster " + id + " at " + second;

        assertSays(ExitStatus.NEGATIVE, named, "status --check" + both);
        assertSays(ExitStatus.OK, named, "status" + both);
        assertSays(ExitStatus.OK, "\"" + id + "\":[\"" + second + "\"]}}", "status --json" + both);
        assertSays(ExitStatus.OK, named, "snapshot take" + both);
        assertSays(ExitStatus.FAILED, named, "backup save DIR/backup" + both);
        assertSays(ExitStatus.FAILED, named, "backup save DIR/backup --at " + first + both);
        assertSays(ExitStatus.UNAVAILABLE, "no node of cluster f ", "status --check --cluster-id F" + both);
        assertSays(ExitStatus.UNAVAILABLE, "no node of cluster f ", "status --cluster-id f" + both);
        assertSays(ExitStatus.UNAVAILABLE, "no node of cluster f ", "status --json --cluster-id f" + both);
        assertSays(ExitStatus.UNAVAILABLE, named, "backup save DIR/backup --cluster-id f" + both);

        final String selected = both + " --cluster-id " + id;
        assertSays(ExitStatus.OK, "ok: node 1 leads", "status --check --all" + selected);
        assertFalse(run(ExitStatus.OK, "snapshot take" + selected).contains(first + " index"));
        assertSays(ExitStatus.USAGE, "name one of " + second, "backup save DIR/backup --at " + first + selected);
        assertSays(ExitStatus.OK, "cluster " + id, "backup save DIR/backup" + selected);
    }

    @Test
    void theStatusShowsSilentNodesBesideOneWithAnotherKey() {
        ClusterKey.generate().write(dir.resolve("other"));
        final String silent = "127.0.0.1:" + FreePorts.neighbours(1);
        final List<String> rows = run(ExitStatus.USAGE, "status --cluster-key-file DIR/other --cluster " + silent)
            .lines().filter(line -> line.contains("unreachable")).toList();
        assertEquals(2, rows.size());
        assertTrue(rows.getFirst().contains(silent + " does not answer"), rows::toString);
        assertTrue(rows.getLast().endsWith("the cluster key is not that of this node"), rows::toString);
    }

    private void assertSays(int status, String words, String line) {
        final String said = run(status, line);
        assertTrue(said.contains(words), said);
    }

    private OptionsBuilder options(int id, String folder) {
        return KvNode.Options.builder(id, Map.of(id, "127.0.0.1:" + (port + 2 * id)), 0, dir.resolve(folder))
            .clusterKey(key).tls(tls).requestDeadline(PATIENCE).disk(new KvNode.DiskUse(0, 0, 16 << 20, PATIENCE,
                MmapConfig.Writer.MAPPED, MmapConfig.defaults().forcePause(), Duration.ZERO));
    }

    /** Runs a command at the newest node, and returns all that it printed. */
    private String run(int expectedStatus, String line) {
        final String[] words = Stream.of((line + " --tls-ca DIR/ca.pem --cluster " + nodes.getLast().respAddress()
            + (line.contains("--timeout") ? "" : " --timeout " + PATIENCE.toSeconds() + "s")).split(" "))
            .map(word -> word.replace("DIR", dir.toString())).toArray(String[]::new);
        final PrintStream out = System.out;
        final PrintStream err = System.err;
        final ByteArrayOutputStream said = new ByteArrayOutputStream();
        try (PrintStream both = new PrintStream(said, true, UTF_8)) {
            System.setOut(both);
            System.setErr(both);
            assertEquals(expectedStatus, Main.commandLine(words).execute(words),
                () -> line + ": " + said.toString(UTF_8));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        return said.toString(UTF_8);
    }
}
