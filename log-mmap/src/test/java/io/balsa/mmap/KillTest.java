package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

import io.balsa.harness.Child;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A process that appends is killed (kill -9), again and again, on the same directory; the writers take turns. */
@Tag("system")
class KillTest {
    private static final int ROUNDS = 5;

    @TempDir
    private Path temp;

    @Test
    void nothingReportedDurableIsLost() throws Exception {
        final Path dir = Directories.formatted(temp.resolve("node"));
        final Random random = new Random(42);
        long durable = 0;
        for (int round = 1; round <= ROUNDS; round++) {
            final MmapConfig.Writer writer = round % 2 == 0 ? MmapConfig.Writer.MAPPED : MmapConfig.Writer.CALLS;
            try (Child process = ChildJvm.of(ChildJvm.Appender.class, dir, writer).start()) {
                final BufferedReader output = process.output();
                assertEquals("term " + round, output.readLine());
                final int lines = 1 + random.nextInt(200);
                String line = null;
                for (int i = 0; i < lines; i++) {
                    line = output.readLine();
                    durable = Long.parseLong(line.substring("durable ".length()));
                }
                process.kill();
                // what it said before it died counts too
                for (line = output.readLine(); line != null; line = output.readLine()) {
                    if (line.matches("durable \\d+")) {
                        durable = Math.max(durable, Long.parseLong(line.substring("durable ".length())));
                    }
                }
            }
            assertEquals(List.of(), LogVerify.verify(dir));
            final long atLeast = durable;
            final long term = round;
            Directories.use(dir, storage -> {
                assertEquals(term, storage.votes().currentTerm());
                final List<Long> terms = Directories.terms(storage.log());
                assertTrue(terms.size() >= atLeast, () -> "durable " + atLeast + ", found " + terms.size());
                assertEquals(terms.stream().sorted().toList(), terms, "terms never fall");
            });
        }
    }
}
