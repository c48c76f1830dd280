package io.balsa.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.balsa.harness.Jvm;
import io.balsa.harness.Poll;
import io.balsa.kv.server.RespSocket;
import io.balsa.raft.testkit.internal.DirectoryArchive;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens a log whose last command, an LREM, ended commit 98f7ee6 at each start. The heap is the same as then. */
@Tag("slow")
final class RecordedOutOfMemoryTest {
    private static final Path RECORDED = Path.of("src/test/resources/98f7ee6/out-of-memory");
    private static final long LREM_INDEX = 151;
    private static final long ITEMS_LEFT = 1_400_000;

    @Test
    void theLogOpensAndItsLastCommandTakesEffect(@TempDir Path dir) throws Exception {
        try (InputStream archive = Files.newInputStream(RECORDED)) {
            DirectoryArchive.unpack(archive, dir);
        }
        Jvm.withFlags(RecordedOutOfMemoryTest.class, "-Xmx128m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError")
            .with(dir).run().expect(0);
    }

    public static void main(String[] arguments) throws IOException {
        try (LevelTwoGroup group = new LevelTwoGroup(1)) {
            group.start(Path.of(arguments[0]), false);
            Poll.await("the LREM is applied", () -> group.nodes.getFirst().status().appliedIndex() >= LREM_INDEX);
            try (RespSocket client = group.client(0)) {
                assertEquals(ITEMS_LEFT, client.ask("LLEN", "queue"));
                assertEquals(List.of(), client.ask("LPOS", "queue", "twice", "COUNT", "0"));
                assertEquals(ITEMS_LEFT + 1, client.ask("RPUSH", "queue", "more"));
            }
        }
    }
}
