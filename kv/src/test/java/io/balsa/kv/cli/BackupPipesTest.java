package io.balsa.kv.cli;

import static io.balsa.kv.cli.InProcess.assertEnds;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.GZIPInputStream;

import io.balsa.cli.BackupPipes;
import io.balsa.harness.Launch;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
final class BackupPipesTest {
    private static final Path GZIPPED = Path.of("src/test/resources/fcb8a450/backup.gz");

    @TempDir
    private Path dir;
    private Path pipe;
    private byte[] backup;

    @BeforeEach
    void prepare() throws Exception {
        pipe = dir.resolve("pipe");
        Launch.of("mkfifo", pipe).run().expect(0);
        try (InputStream in = new GZIPInputStream(Files.newInputStream(GZIPPED))) {
            backup = in.readAllBytes();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup verify ", "group backup verify "})
    void onlyAWholeBackupPasses(String verify) {
        feed(backup);
        assertEnds(ExitStatus.OK, " " + pipe + "\n", verify + pipe);
        for (final int length : new int[] {0, backup.length / 2, backup.length - 1, backup.length + 1}) {
            feed(Arrays.copyOf(backup, length));
            assertEnds(ExitStatus.NEGATIVE, pipe + " is damaged", verify + pipe);
        }
        assertEnds(ExitStatus.NEGATIVE, "is compressed with gzip", verify + GZIPPED);
        assertEnds(ExitStatus.FAILED, "no such file or directory", verify + dir.resolve("none"));
        assertEnds(ExitStatus.USAGE, "is a terminal or another device", verify + "/dev/zero");
    }

    @Test
    void aCutStreamRestoresNothing() {
        final Path node = dir.resolve("node");
        final String restore = "backup restore " + pipe + " --cluster-name c --id 0 --members 0=127.0.0.1:1 --dir ";
        feed(Arrays.copyOf(backup, backup.length - 1));
        assertEnds(ExitStatus.NEGATIVE, pipe + " is damaged", restore + node);
        assertFalse(Files.exists(node));
        feed(backup);
        assertEnds(ExitStatus.OK, "restored node 0", restore + node);

        assertEnds(ExitStatus.OK, "ok", "log verify " + node);
        for (final String command : new String[] {"log verify ", "log stats ", "log dump ", "snapshot verify "}) {
            assertEnds(ExitStatus.FAILED, "give the directory of a node, such as " + node + "\n", command + dir);
            assertEnds(ExitStatus.FAILED, "holds no server", command + node.resolve("snapshots"));
        }
        assertEnds(ExitStatus.FAILED, "there is no folder " + dir.resolve("none"),
            "backup rescue --old-nodes-are-stopped " + node + " " + dir.resolve("none/backup"));
    }

    @Test
    void aPipeGetsAllOrNothingAndNoCopyStays() throws Exception {
        final AtomicReference<Path> copy = new AtomicReference<>();
        final FutureTask<byte[]> whole = drain();
        BackupPipes.save(pipe, file -> {
            copy.set(file);
            write(file, backup);
            return "saved";
        });
        assertArrayEquals(backup, whole.get());
        assertFalse(Files.exists(copy.get().getParent()));

        final FutureTask<byte[]> nothing = drain();
        assertThrows(RaftException.class, () -> BackupPipes.save(pipe, file -> {
            copy.set(file);
            write(file, backup);
            throw new RaftException("not what was announced");
        }));
        assertEquals(0, nothing.get().length);
        assertFalse(Files.exists(copy.get().getParent()));
    }

    private FutureTask<byte[]> drain() {
        final FutureTask<byte[]> reader = new FutureTask<>(() -> Files.readAllBytes(pipe));
        Thread.ofPlatform().daemon().start(reader);
        return reader;
    }

    private void feed(byte[] bytes) {
        Thread.ofPlatform().daemon().start(() -> write(pipe, bytes));
    }

    private static void write(Path file, byte[] bytes) {
        try {
            Files.write(file, bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
