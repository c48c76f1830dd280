package io.balsa.kv.cli;

import static io.balsa.kv.cli.InProcess.assertEnds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.kv.KvNode;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.RespSocket;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes the store back to the entry before a mistaken command, with the commands of the manual. */
@Tag("system")
final class RescueUpToTest {
    private static final Pattern FOUND =
        Pattern.compile("entry index (\\d+) .*, after \\d{4}-\\d\\d-\\d\\dT[\\d:.]{12}Z\n");

    @TempDir
    private Path dir;

    private KvNode.Options options(String name) throws IOException {
        return KvNode.Options.of(0, Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2)), 0, dir.resolve(name));
    }

    private static RespSocket socket(KvNode node) throws IOException {
        return new RespSocket(HostPort.parse(node.respAddress()).port());
    }

    private long find(String text, String shown) {
        final String printed = assertEnds(ExitStatus.OK, shown, "log dump " + dir.resolve("old") + " --grep " + text);
        final Matcher line = FOUND.matcher(printed);
        assertTrue(line.find() && printed.lines().count() == 1, printed);
        return Long.parseLong(line.group(1));
    }

    private String rescue(String file, long upTo) {
        return "backup rescue " + dir.resolve("old") + " " + dir.resolve(file) + " --old-nodes-are-stopped --up-to "
            + upTo;
    }

    @Test
    void theKeysComeBackAfterAFlushAll() throws IOException {
        try (KvNode node = KvNode.start(options("old").withBootstrap(true)); RespSocket client = socket(node)) {
            client.ask("SET", "a", "x".repeat(500) + "needle");
            client.ask("EVAL", "return redis.call('SET', 'scripted', 'two words')", "0");
            assertEnds(ExitStatus.OK, "saved", "backup save --cluster " + node.respAddress() + " " + dir + "/early");
            client.ask("MULTI");
            client.ask("SET", "queued", "\n");
            client.ask("EXEC");
            client.ask("EVAL", "return redis.call('SET', 'scripted', 'raw\\255\\194\\133\\195')", "0");
            client.ask("SET", "b", "2");
            client.ask("flushall");
            client.ask("SET", "later", "3");
            assertEnds(ExitStatus.OK, "saved", "backup save --cluster " + node.respAddress() + " " + dir + "/late");
        }
        find("needle", "SET a xxx");
        find("words", "SET scripted \"two words\"");
        final String dump = "log dump " + dir.resolve("old");
        assertEnds(ExitStatus.OK, "raw\\xff\\xc2\\x85\\xc3]", dump + " --entry " + find("raw", "SET scripted raw"));
        final String whole = assertEnds(ExitStatus.OK, "bytes: SET\n", dump);
        assertFalse(Pattern.compile("xxx|scripted|words|queued|SET later").matcher(whole).find(), whole);
        final String flushed = assertEnds(ExitStatus.OK, ", after ", dump + " --grep FLUSHALL").strip();
        final int time = flushed.lastIndexOf('T');
        assertEnds(ExitStatus.OK, flushed, dump + " --grep " + flushed.substring(time, time + "T14:03".length()));
        find("queued", "SET queued \\x0a");
        assertEnds(ExitStatus.NEGATIVE, "has no entry with", "log dump " + dir.resolve("old") + " --grep FLUSHDB");
        final long flush = find("FLUSHALL", "bytes: ");
        final String printed =
            assertEnds(ExitStatus.OK, "index " + (flush - 1) + " term 1 keys 4", rescue("before", flush - 1));
        assertTrue(printed.contains(", SET\n") && printed.contains("left out: entry " + flush + ", "), printed);
        assertEnds(ExitStatus.OK, "keys 0", rescue("after", flush));
        assertEnds(ExitStatus.OK, "keys 4", rescue("based", flush - 1) + " --base " + dir.resolve("early"));
        assertEnds(ExitStatus.FAILED, "give an older backup", rescue("none", flush) + " --base " + dir.resolve("late"));
        assertEnds(ExitStatus.FAILED, "before entry " + (flush + 100), rescue("none", flush + 100));
        assertEnds(ExitStatus.USAGE, "--up-to", rescue("none", 0));
        assertFalse(Files.exists(dir.resolve("none")));

        final KvNode.Options restored = options("new");
        assertEnds(ExitStatus.OK, "restored node 0", "backup restore " + dir.resolve("before") + " --dir "
            + restored.dir() + " --cluster-name second --id 0 --members 0=" + restored.members().get(0));
        try (KvNode node = KvNode.start(restored); RespSocket client = socket(node)) {
            assertEquals(4L, client.ask("EXISTS", "a", "b", "scripted", "queued"));
            assertEquals(0L, client.ask("EXISTS", "later"));
            assertEquals(3L, client.ask("INCR", "b"));
        }
    }
}
