package io.balsa.mmap.internal.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.raft.spi.Storage.Committed;
import io.balsa.raft.spi.Storage.Identity;
import io.balsa.raft.spi.Storage.Standing;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the note of a clean stop counts. It is written in run 5. */
class CommittedFileTest {
    private static final Identity OWNER = new Identity(1, 2, 3, Standing.VOTER);
    private static final Committed NOTE = new Committed(40, 7);

    @TempDir
    private Path dir;

    @BeforeEach
    void stopCleanly() {
        CommittedFile.open(dir, OWNER, 5, RealDisk.REAL).keep(NOTE);
    }

    private Optional<Committed> foundBy(Identity identity, long run) {
        return CommittedFile.open(dir, identity, run, RealDisk.REAL).entry();
    }

    @Test
    void itIsHandedFromRunToRunButNotOverARunThatIgnoredIt() {
        assertEquals(Optional.of(NOTE), foundBy(OWNER, 6));
        assertEquals(Optional.of(NOTE), foundBy(OWNER, 7));
        assertEquals(Optional.empty(), foundBy(OWNER, 9));
    }

    @Test
    void anotherStoreAndARebuiltOneIgnoreIt() {
        assertEquals(Optional.empty(), foundBy(new Identity(1, 2, 4, Standing.VOTER), 6));
        assertEquals(Optional.empty(), foundBy(OWNER.with(Standing.REBUILDING), 6));
        assertEquals(Optional.empty(), foundBy(OWNER.with(Standing.VOTE_LOST), 6));
    }

    @Test
    void aPeekFindsWhatTheNextStartWould() {
        assertEquals(Optional.of(NOTE), CommittedFile.peek(dir, OWNER, 5, RealDisk.REAL));
        assertEquals(Optional.empty(), CommittedFile.peek(dir, OWNER.with(Standing.REBUILDING), 5, RealDisk.REAL));
        assertEquals(Optional.empty(), CommittedFile.peek(dir, OWNER.with(Standing.VOTE_LOST), 5, RealDisk.REAL));
    }

    @Test
    void aDamagedOrShortFileIsIgnored() throws IOException {
        final Path file = dir.resolve(".committed");
        final byte[] sound = Files.readAllBytes(file);
        for (int i = 0; i < sound.length; i++) {
            final byte[] flipped = sound.clone();
            flipped[i] ^= 1;
            Files.write(file, flipped);
            assertEquals(Optional.empty(), foundBy(OWNER, 6), "byte " + i);
            Files.write(file, Arrays.copyOf(sound, i));
            assertEquals(Optional.empty(), foundBy(OWNER, 6), i + " bytes");
        }
    }

    @Test
    void aFileThatCannotBeWrittenStopsNothing() throws IOException {
        Files.delete(dir.resolve(".committed"));
        Files.createDirectory(dir.resolve(".committed"));
        CommittedFile.open(dir, OWNER, 6, RealDisk.REAL).keep(NOTE);
        assertEquals(Optional.empty(), foundBy(OWNER, 7));
    }
}
