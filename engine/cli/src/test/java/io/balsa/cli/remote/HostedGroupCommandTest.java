package io.balsa.cli.remote;

import static io.balsa.harness.Poll.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.balsa.cli.AmountConverters;
import io.balsa.client.ClientPort;
import io.balsa.harness.Poll;
import io.balsa.node.BalsaHost;
import io.balsa.node.BalsaNode;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Versioned;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.raft.testkit.internal.Registers;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** {@code balsa group}, as typed, to groups that share their hosts and client ports. */
@ResourceLock(Resources.SYSTEM_OUT)
@Tag("system")
final class HostedGroupCommandTest {
    private static final String TIMEOUT = " --timeout " + PATIENCE.toSeconds() + "s";

    private final int first = FreePorts.neighbours(6);
    @TempDir
    private Path dir;

    private String address(int offset) {
        return "127.0.0.1:" + (first + offset);
    }

    /** Returns what a command prints. {@code @} stands for this test's directory. */
    private String run(String line) {
        final PrintStream real = System.out;
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        System.setOut(new PrintStream(out, true, UTF_8));
        try {
            assertEquals(0, GroupCommand.commandLine().registerConverter(Duration.class, new AmountConverters.Time())
                .execute(Stream.of(line.split(" ")).map(word -> word.replace("@", dir + "/")).toArray(String[]::new)),
                line);
        } finally {
            System.setOut(real);
        }
        return out.toString(UTF_8);
    }

    private String ask(String group, String line) {
        return run(line + " --cluster " + address(4) + "," + address(5) + TIMEOUT + " --cluster-name " + group);
    }

    private String failure(String group, String line) {
        final StringBuilder message = new StringBuilder();
        GroupCommand.commandLine().registerConverter(Duration.class, new AmountConverters.Time())
            .setExecutionExceptionHandler((thrown, command, parsed) -> {
                message.append(thrown.getMessage());
                return 1;
            }).execute((line + " --cluster " + address(4) + TIMEOUT + " --cluster-name " + group).split(" "));
        return message.toString();
    }

    private static RaftNode<Long> serve(ClientPort port, BalsaNode member, Registers state) {
        // A single founder leads at once, and with this timeout a pause of the JVM deposes nobody.
        final RaftNode<Long> node = member.raft(raft -> raft.electionTimeout(Duration.ofSeconds(15))).start(state);
        port.add(more -> more.serve(node));
        return node;
    }

    /** Knows the versions up to its own, and has no state. */
    private record Rules(int newestVersion) implements StateMachine<Long>, Versioned {
        @Override
        public Long apply(long index, long term, DirectBuffer command, int offset, int length) {
            return index;
        }

        @Override
        public void onVersion(int from, int to) {
            // There is nothing to migrate.
        }

        @Override
        public Optional<View> freeze() {
            return Optional.of(OutputStream::flush);
        }

        @Override
        public void restore(InputStream state) {
            // A snapshot is empty.
        }
    }

    private RaftNode<Long> deploy(ClientPort port, int host, BalsaNode member, int newestVersion) {
        final RaftNode<Long> node =
            member.raft(raft -> raft.advertise(address(4 + host))).start(new Rules(newestVersion));
        port.add(more -> more.serve(node));
        return node;
    }

    private void awaitVersions(String group, String expected) {
        new Poll(Duration.ofMillis(100), () -> ask(group, "version"))
            .until(() -> ask(group, "version").equals(expected), PATIENCE, "the versions never show");
    }

    @Test
    void eachGroupHasItsVersionAndAnUnfitOneFailsAlone() {
        final Map<Integer, String> hosts = Map.of(0, address(0), 1, address(2));
        try (BalsaHost zero = BalsaHost.of(0, hosts, dir.resolve("0")).open();
             BalsaHost one = BalsaHost.of(1, hosts, dir.resolve("1")).open();
             ClientPort zeroPort = ClientPort.on(address(4)).start();
             ClientPort onePort = ClientPort.on(address(5)).start()) {
            deploy(zeroPort, 0, zero.group("a").bootstrap(true), 2);
            deploy(zeroPort, 0, zero.group("b").bootstrap(true), 2);
            final RaftNode<Long> outdated = deploy(onePort, 1, one.group("a").bootstrap(true), 0);
            deploy(onePort, 1, one.group("b").bootstrap(true).foundingVersion(1), 2);
            Poll.await("the raise is refused", () -> failure("a", "version 2").equals("group a: the group stays at"
                + " version 0: node 1 knows version 0 only; start a release that knows version 2 on all members, then"
                + " ask again"));

            outdated.close();
            final RaftNode<Long> updated = deploy(onePort, 1, one.group("a"), 2);
            Poll.await("the raise is done", () -> failure("a", "version 2").isEmpty());
            awaitVersions("a", """
                version 2
                node 0 knows versions 0 to 2, has stored version 2
                node 1 knows versions 0 to 2, has stored version 2
                all members have stored version 2: a release may declare oldestVersion 2, and delete the older rules
                """);
            assertTrue(ask("a", "member list").endsWith(", version 2\n"));
            assertTrue(ask("a", "member list --json").endsWith(",\"version\":2}\n"));
            assertTrue(ask("a", "status").contains("\nversion 2 in the log of node 0, 1\n"));

            updated.close();
            assertTrue(assertThrows(RaftException.class, () -> deploy(onePort, 1, one.group("a"), 1)).getMessage()
                .contains("raised to version 2"));
            awaitVersions("b", """
                version 1
                node 0 knows versions 0 to 2, has stored version 1
                node 1 knows versions 0 to 2, has stored version 1
                all members know version 2: 'group version 2' switches to it, and ends the way back
                all members have stored version 1: a release may declare oldestVersion 1, and delete the older rules
                """);
        }
    }

    @Test
    void oneGroupMovesToANewHostAndAnotherIsRestoredThere() {
        try (BalsaHost old = BalsaHost.of(0, Map.of(0, address(0)), dir.resolve("0")).open();
             BalsaHost added = BalsaHost.of(1, Map.of(0, address(0), 1, address(2)), dir.resolve("1")).open();
             ClientPort oldPort = ClientPort.on(address(4)).start();
             ClientPort addedPort = ClientPort.on(address(5)).start()) {
            final Registers state = new Registers();
            serve(oldPort, old.group("a").bootstrap(true), new Registers());
            final RaftNode<Long> b = serve(oldPort, old.group("b").bootstrap(true), state);
            b.read(() -> true, PATIENCE);
            assertTrue(b.propose(new byte[] {1}, PATIENCE) instanceof Outcome.Committed);
            final long hash = b.read(state::stateHash, PATIENCE);

            serve(addedPort, added.group("a").joining(true), new Registers());
            ask("a", "member upgrade");
            assertTrue(ask("a", "member add 1 " + address(2)).contains("node 1 voter"));
            assertEquals("node 1 leads\n", ask("a", "leader move 1"));
            assertTrue(ask("a", "status").lines().anyMatch(line -> line.matches("1 +leader .*")));
            assertEquals("node 1 voter " + address(2) + " leads\n", ask("a", "member remove 0"));
            assertEquals("node 0 voter " + address(0) + " leads\n", ask("b", "member list"));
            assertTrue(failure("b", "leader move 1").startsWith("group b: node 0 still leads"));
            assertTrue(failure("c", "snapshot").startsWith("the port serves no group c;"));

            ask("b", "backup save @backup");
            b.close();
            final List<String> words =
                List.of(run("backup restore @backup --members 1=" + address(2) + " --dir 1=@1/b").split(" "));
            final Registers restored = new Registers();
            final BalsaNode member = added.group("b", Set.of(1)).clusterId(words.get(words.indexOf("cluster") + 1));
            assertEquals(hash, serve(addedPort, member, restored).read(restored::stateHash, PATIENCE));
            assertEquals("node 1 voter " + address(2) + " leads\n", ask("b", "member list"));
        }
    }
}
