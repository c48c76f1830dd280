package io.balsa.kv.cli;

import static io.balsa.harness.Poll.PATIENCE;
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
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.logging.Handler;
import java.util.logging.Logger;
import java.util.stream.Stream;

import io.balsa.aeron.ClientKeys;
import io.balsa.client.ClientPort;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaNode;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.internal.Registers;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** {@code balsa group}, as typed, to an embedded group of one member that is no store. */
@ResourceLock(Resources.SYSTEM_OUT)
@ResourceLock(Resources.SYSTEM_ERR)
@Tag("system")
final class GroupCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final PrintStream realOut = System.out;
    private final PrintStream realErr = System.err;
    private final String address = "127.0.0.1:" + FreePorts.neighbours(1);
    private final String peer = "127.0.0.1:" + FreePorts.neighbours(2);
    @TempDir
    private Path dir;
    private RaftNode<Long> node;
    private ClientPort port;

    @BeforeEach
    void start() {
        node = BalsaNode.of(0, Map.of(0, peer), dir.resolve("old")).cluster("orders").bootstrap(true)
            .start(new Registers());
        node.read(() -> true, PATIENCE);
        // The console handler keeps the stream of its first use, so the node's warnings stay out of a command's lines.
        final Handler[] unused = Logger.getLogger("").getHandlers();
        System.setOut(new PrintStream(out, true, UTF_8));
        System.setErr(new PrintStream(err, true, UTF_8));
        assertEquals(ExitStatus.OK, run("keygen operator @operator --keys @keys --rights admin,backup --prefix ord"));
        assertEquals(ExitStatus.OK, run("keygen reader @reader --keys @keys --rights query"));
        port = ClientPort.on(address).keys(ClientKeys.read(dir.resolve("keys"))).serve(node).start();
    }

    @AfterEach
    void stop() {
        System.setOut(realOut);
        System.setErr(realErr);
        port.close();
        node.close();
    }

    /** Runs a command. A word that begins with {@code @} names a file of this test. */
    private int run(String line) {
        out.reset();
        err.reset();
        final String[] words = Stream.of(("group " + line).split(" "))
            .map(word -> word.replace("@", dir + "/")).toArray(String[]::new);
        return Main.commandLine(words).execute(words);
    }

    private String remote(String line) {
        return line + " --cluster " + address + " --cluster-name orders --key-file @operator --timeout 2m";
    }

    private String prints(String line) {
        assertEquals(ExitStatus.OK, run(line), () -> out + " " + err);
        return out.toString(UTF_8);
    }

    private void assertEnds(int status, String why, String line) {
        assertEquals(status, run(line), err::toString);
        assertTrue(err.toString(UTF_8).contains(why) && err.toString(UTF_8).lines().count() == 1, err::toString);
    }

    @Test
    void membersPrioritiesAndTheLeaseAreShownAndChanged() {
        final String leads = "node 0 voter " + peer + " leads\n";
        final String standby = "127.0.0.1:" + FreePorts.neighbours(2);
        assertTrue(prints(remote("member upgrade")).startsWith(leads));
        assertTrue(prints(remote("status")).lines().toList().get(1).matches("0 +leader .*"), out::toString);
        assertEquals("ok: node 0 leads, 1 of 1 members are well\n", prints(remote("status --check")));
        assertEquals(leads + "node 1 learner " + standby + "\n", prints(remote("member add --learner 1 " + standby)));
        assertEquals("node 0 priority 2\nnode 1 priority 0\n", prints(remote("priority 0=2")));
        assertEquals(leads, prints(remote("member remove 1")));
        assertEquals("node 0 priority 2\n", prints(remote("priority")));
        assertEquals("lease 250ms\n", prints(remote("lease 250ms")));
        assertEquals("no lease\n", prints(remote("lease 0ms")));
        assertEquals("node 0 leads\n", prints(remote("leader move 0")));
        assertEquals("version 0\nnode 0 knows version 0 only, has stored version 0\n", prints(remote("version")));
        assertEquals("""
            {"version":0,"requested":0,"storedByAll":0,\
            "members":[{"id":0,"connected":true,"oldest":0,"newest":0,"stored":0}]}
            """, prints(remote("version --json")));
    }

    @Test
    void whatCannotBeEndsWithItsStatusAndOneLine() throws IOException {
        prints(remote("member upgrade"));
        assertEnds(ExitStatus.USAGE, "no other member can lead", remote("leader move"));
        assertEnds(ExitStatus.USAGE, "node 7 is no member", remote("member move 7 " + peer));
        assertEnds(ExitStatus.USAGE, "0 to 255", remote("priority 0=256"));
        assertEnds(ExitStatus.USAGE, "'0=1 0=2' repeats an id", remote("priority 0=1 0=2"));
        assertEnds(ExitStatus.USAGE, "lacks the right admin", remote("status").replace("@operator", "@reader"));
        assertEnds(ExitStatus.USAGE, "lacks the right admin", remote("version 1").replace("@operator", "@reader"));
        assertEnds(ExitStatus.USAGE, "node 0 knows version 0 only", remote("version 1"));
        assertEnds(ExitStatus.USAGE, "1 to 65535", remote("version 0"));
        assertEnds(ExitStatus.USAGE, "ordinary", remote("member list").replace("orders", "ordinary"));
        assertEnds(ExitStatus.USAGE, "cannot be read", remote("snapshot").replace("@operator", "@missing"));
        assertEnds(ExitStatus.USAGE, "somewhere", "member list --cluster somewhere");

        final String keys = Files.readString(dir.resolve("keys"));
        assertEnds(ExitStatus.USAGE, "the name is also in line 2", "keygen reader @new --keys @keys --rights feed");
        assertEnds(ExitStatus.USAGE, "unknown right", "keygen new @new --keys @keys --rights all");
        assertEnds(ExitStatus.USAGE, "it exists", "keygen new @reader --keys @keys --rights feed");
        assertEnds(ExitStatus.USAGE, "one word", "keygen #new @new --keys @keys --rights feed");
        assertEnds(ExitStatus.FAILED, "cannot be extended", "keygen new @new --keys @missing/keys --rights feed");
        assertEquals(keys, Files.readString(dir.resolve("keys")));
        assertFalse(Files.exists(dir.resolve("new")));

        port.close();
        assertEnds(ExitStatus.UNAVAILABLE, "answered", remote("member cancel").replace(" 2m", " 100ms"));
        assertEnds(ExitStatus.UNAVAILABLE, "answered", remote("version 1").replace(" 2m", " 100ms"));
        assertEquals(ExitStatus.UNAVAILABLE, run(remote("status").replace(" 2m", " 100ms")));
    }

    @Test
    void aSecondClusterIsNamedEvenWithoutALeaderOrTheRightAdmin() {
        prints("keygen saver @saver --keys @keys --rights backup");
        final ClientKeys keys = ClientKeys.read(dir.resolve("keys"));
        port.close();
        port = ClientPort.on(address).keys(keys).serve(node).start();
        final int first = FreePorts.neighbours(5);
        final String second = "127.0.0.1:" + (first + 4);
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + first, 1, "127.0.0.1:" + (first + 2));
        final BalsaNode other = BalsaNode.of(0, members, dir.resolve("other")).cluster("orders").clusterId(0xabc);
        try (RaftNode<Long> leaderless = other.bootstrap(true).start(new Registers());
             ClientPort itsPort = ClientPort.on(second).keys(keys).start()) {
            itsPort.add(more -> more.serve(leaderless));
            final String ours = Long.toHexString(node.status().clusterId());
            final String theirs = Long.toHexString(leaderless.status().clusterId());
            final String named = theirs + " at " + second + " and cluster " + ours + " at " + address;
            final String both = remote(" --cluster " + second);

            assertEquals(ExitStatus.NEGATIVE, run("status --check" + both));
            assertTrue(out.toString(UTF_8).contains(named), out::toString);
            prints("status --check --all --cluster-id " + ours + both);
            assertEquals(ExitStatus.NEGATIVE, run("status --check --cluster-id " + theirs + both));
            assertTrue(prints("snapshot --cluster-id " + ours + both).startsWith(address + " snapshot "));

            final String save = "backup save @backup" + both.replace("@operator", "@saver");
            assertEnds(ExitStatus.FAILED, named, save);
            assertTrue(prints(save + " --cluster-id " + ours).contains(" cluster " + ours));
        }
    }

    @Test
    void twoGroupsOfOneNameFailTheCheckAndTheBackup() {
        final int first = FreePorts.neighbours(3);
        final String second = "127.0.0.1:" + (first + 2);
        final BalsaNode other = BalsaNode.of(0, Map.of(0, "127.0.0.1:" + first), dir.resolve("other"));
        try (RaftNode<Long> twin = other.cluster("orders").bootstrap(true).start(new Registers());
             ClientPort itsPort = ClientPort.on(second).keys(ClientKeys.read(dir.resolve("keys"))).start()) {
            itsPort.add(more -> more.serve(twin));
            final String named = "at " + second + " and at " + address;
            final String both = remote(" --cluster " + second);
            Poll.await("both groups are founded", () -> prints("status" + both).contains(named));

            assertEquals(ExitStatus.NEGATIVE, run("status --check" + both));
            assertEnds(ExitStatus.FAILED, named, "backup save @backup" + both);
            assertEnds(ExitStatus.FAILED, named,
                "backup save @backup --cluster-id " + Long.toHexString(node.status().clusterId()) + both);
        }
    }

    @Test
    void statesThatDifferFailTheCheckOfAllUntilTheMemberIsCured() {
        final int first = FreePorts.neighbours(7);
        final Map<Integer, String> members =
            Map.of(0, "127.0.0.1:" + first, 1, "127.0.0.1:" + (first + 2), 2, "127.0.0.1:" + (first + 4));
        final IntFunction<BalsaNode> member = id -> BalsaNode.of(id, members, dir.resolve("member" + id))
            .cluster("orders").bootstrap(true).raft(config -> config.stateHashEvery(1)
                .electionTimeout(id == 0 ? Duration.ofSeconds(1) : PATIENCE));
        final IntFunction<Registers> state = salt -> {
            final Registers registers = new Registers();
            registers.apply(0, 0, new UnsafeBuffer(new byte[] {(byte) salt}), 0, 1);
            return registers;
        };
        final String itsAddress = "127.0.0.1:" + (first + 6);
        final String check = remote("status --check --all").replace(address, itsAddress);
        try (RaftNode<Long> leader = member.apply(0).start(state.apply(0));
             RaftNode<Long> third = member.apply(2).start(state.apply(0));
             ClientPort itsPort = ClientPort.on(itsAddress).keys(ClientKeys.read(dir.resolve("keys"))).start()) {
            itsPort.add(more -> more.serve(leader));
            try (RaftNode<Long> diverged = member.apply(1).start(state.apply(1))) {
                Poll.await("the check names the states", () -> run(check) == ExitStatus.NEGATIVE
                    && out.toString(UTF_8).contains("node 0 reports that the founders' first states differ"));
                assertTrue(diverged.status().failure().isEmpty());
            }
            try (RaftNode<Long> cured = member.apply(1).start(state.apply(0))) {
                Poll.await("the check passes",
                    () -> cured.status().voter() && third.status().voter() && run(check) == ExitStatus.OK);
            }
        }
    }

    @Test
    void aBackupIsSavedVerifiedAndRestored() throws IOException {
        node.propose(new byte[] {1}, PATIENCE);
        assertTrue(prints(remote("snapshot")).startsWith(address + " snapshot "));
        final String saved = prints(remote("backup save @backup"));
        assertEnds(ExitStatus.FAILED, "exists", remote("backup save @backup --at " + address));
        assertEquals(saved.replaceFirst("saved", "ok"), prints("backup verify @backup"));

        final String moved = "127.0.0.1:" + FreePorts.neighbours(2);
        final List<String> words =
            List.of(prints("backup restore @backup --members 0=" + moved + " --dir 0=@new").split(" "));
        final Registers state = new Registers();
        try (RaftNode<Long> restored = BalsaNode.of(0, Map.of(0, moved), dir.resolve("new")).cluster("orders")
            .clusterId(Long.parseUnsignedLong(words.get(words.indexOf("cluster") + 1), 16)).start(state)) {
            final Registers expected = new Registers();
            expected.apply(1, 1, new UnsafeBuffer(new byte[] {1}), 0, 1);
            assertEquals(expected.stateHash(), restored.read(state::stateHash, PATIENCE));
        }

        final byte[] bytes = Files.readAllBytes(dir.resolve("backup"));
        bytes[bytes.length / 2] ^= 1;
        Files.write(dir.resolve("damaged"), bytes);
        assertEquals(ExitStatus.NEGATIVE, run("backup verify @damaged"));
    }
}
