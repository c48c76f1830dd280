package io.balsa.kv.cli;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.balsa.kv.KvNode;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;

/** The commands about members and leader, and reads at a member, as typed, to a cluster of one node. */
@ResourceLock(Resources.SYSTEM_OUT)
@ResourceLock(Resources.SYSTEM_ERR)
@Tag("system")
final class MemberCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final PrintStream realOut = System.out;
    private final PrintStream realErr = System.err;
    @TempDir
    private Path dir;
    private String address;
    private KvNode node;

    @BeforeEach
    void start() throws Exception {
        address = "127.0.0.1:" + FreePorts.neighbours(2);
        node = KvNode.start(KvNode.Options.of(0, Map.of(0, address), 0, dir).withBootstrap(true));
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
        assertEquals(ExitStatus.OK, run("member", "upgrade"), "done already, or done now");
        assertTrue(text(out).endsWith("level " + Levels.newest() + "\n"), text(out));
    }

    @AfterEach
    void stop() {
        System.setOut(realOut);
        System.setErr(realErr);
        node.close();
    }

    @Test
    void theMembersAreShownToPeopleAndPrograms() {
        assertEquals(ExitStatus.OK, run("member", "list"));
        assertEquals("node 0 voter " + address + " leads\n", text(out));
        assertEquals(ExitStatus.OK, run("member", "list", "--json"));
        final JsonObject group = JsonParser.parseString(text(out)).getAsJsonObject();
        assertEquals("voter", group.getAsJsonArray("members").get(0).getAsJsonObject().get("role").getAsString());
        assertEquals(ExitStatus.OK, run("leader", "move", "0"));
        assertEquals("node 0 leads\n", text(out));
    }

    @Test
    void whatCannotBeIsRefusedInOneLine() {
        assertRefused("the only one that votes", "member", "remove", "0");
        assertRefused("node 7 is no member", "member", "replace", "7", "8", "127.0.0.1:9000");
        assertRefused("no other member can lead", "leader", "move");
        assertRefused("is not host:port", "member", "add", "8", "somewhere");
        assertRefused("node 0 is a member already", "node", "--id", "0", "--dir", dir.resolve("new").toString(),
            "--resp-port", "0", "--raft", "127.0.0.1:9000", "--join", node.respAddress());
    }

    @Test
    void aReadThatMayBeOldSaysSoBesideItsResult() {
        assertEquals(ExitStatus.NEGATIVE, run("get", "--reads", "anywhere", "k"));
        assertEquals("", text(err));
        assertEquals(ExitStatus.OK, run("put", "k", "k"));
        for (final String command : List.of("get", "mget", "scan")) {
            for (final String how : List.of("2s", "stale")) {
                assertEquals(ExitStatus.OK, run(command, "--reads", how, "k"));
                assertEquals("k\n", text(out));
                assertTrue(text(err).matches("balsa: read from a state at most \\d+ ms old\n"), text(err));
            }
        }
        assertRefused("leader, anywhere, stale or a time", "get", "--reads", "fresh", "k");
    }

    private void assertRefused(String why, String... arguments) {
        assertEquals(ExitStatus.USAGE, run(arguments), () -> text(err));
        final String message = text(err);
        assertTrue(message.contains(why) && message.lines().count() == 1, message);
    }

    /** Runs a command, and keeps what it says apart from what was said before. */
    private int run(String... arguments) {
        out.reset();
        err.reset();
        final List<String> line = new ArrayList<>(List.of(arguments));
        if (!arguments[0].equals("node")) {
            line.addAll(List.of("--cluster", node.respAddress(), "--timeout", PATIENCE.toSeconds() + "s"));
        }
        final String[] words = line.toArray(String[]::new);
        return Main.commandLine(words).execute(words);
    }

    private static String text(ByteArrayOutputStream stream) {
        return stream.toString(StandardCharsets.UTF_8);
    }
}
