package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The log is a Chronicle Queue, whichever writer made it. */
@ParameterizedClass
@EnumSource(MmapConfig.Writer.class)
@Tag("system")
class QueueUserTest {
    @Parameter
    private MmapConfig.Writer writer;
    @TempDir
    private Path temp;
    private Path dir;

    @BeforeEach
    void format() {
        dir = Directories.formatted(temp.resolve("node"));
    }

    @Test
    @DisplayName("the library reads every record of every segment, and appends behind the last")
    void afterACleanStop() {
        try (MmapStorage storage = MmapStorage.open(dir, Directories.SMALL.withWriter(writer), new PlainDisk())) {
            Directories.appendDurably(storage.log(), 1, 100, 20_000);
        }
        assertTrue(Directories.segments(dir).size() > 3, "segments");
        QueueUser.assertReadsAll(dir, Directories.SMALL);
        QueueUser.assertGoesOn(Directories.copy(dir, temp.resolve("copy")), Directories.SMALL);
    }

    @Test
    @DisplayName("it reads every record where the end was torn, once a start has recovered the log")
    void afterACrash() {
        final StalledDisk disk = new StalledDisk();
        final Path killed;
        final MmapStorage storage = MmapStorage.open(dir, Directories.SMALL.withWriter(writer), disk);
        try {
            Directories.appendDurably(storage.log(), 1, 100, 20_000);
            disk.stall();
            Directories.append(storage.log(), 1, 64);
            disk.awaitHeld();
            for (int i = 0; i < 20; i++) {
                Directories.append(storage.log(), 1, 1_000);
            }
            disk.letOneThrough(); // the twenty are written now, and not forced
            killed = Directories.asKilledNow(dir, temp.resolve("killed"), disk);
        } finally {
            disk.goOn();
            storage.close();
        }
        final List<Directories.Place> records = Directories.records(killed);
        final Directories.Place torn = records.get(records.size() - 10);
        Directories.overwrite(torn.file(), torn.payload() + 50, new byte[4_096]);
        Directories.use(killed, recovered -> {
            assertEquals(111, recovered.log().lastIndex(), "nothing from the torn one on");
            Directories.appendDurably(recovered.log(), 2, 10, 64);
        });
        QueueUser.assertReadsAll(killed, Directories.SMALL);
        if (writer == MmapConfig.Writer.CALLS) { // else the library has noted a place in what was dropped
            QueueUser.assertGoesOn(killed, Directories.SMALL);
        }
    }
}
