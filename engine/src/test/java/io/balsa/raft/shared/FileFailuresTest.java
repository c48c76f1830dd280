package io.balsa.raft.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;

import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.StorageException;
import org.junit.jupiter.api.Test;

class FileFailuresTest {
    @Test
    void wrongBytesAndErrorsOfTheDeviceAreDamage() {
        for (final Exception failure : List.of(new LogCorruptException("checksum"), new EOFException(),
            new NoSuchFileException("vote"), new IOException("Input/output error"),
            new FileSystemException("vote", null, "Structure needs cleaning"))) {
            assertTrue(FileFailures.isDamage(new StorageException("wrapped", failure)), failure::toString);
            assertEquals("check the disk", FileFailures.advice(failure, "check the disk"));
        }
    }

    @Test
    void aFailureOfTheProcessIsNoDamageAndHasItsOwnAdvice() {
        final Map<Throwable, String> cures = Map.of(new ClosedByInterruptException(), "not interrupted",
            new FileSystemException("vote", null, "Too many open files"), "ulimit -n",
            new FileNotFoundException("vote (Too many open files in system)"), "ulimit -n",
            new IOException("Map failed", new OutOfMemoryError("Map failed")), "vm.max_map_count",
            new IOException("Cannot allocate memory"), "more memory", new OutOfMemoryError(), "more memory");
        cures.forEach((failure, cure) -> {
            final Throwable wrapped = new EOFException().initCause(failure);
            assertFalse(FileFailures.isDamage(wrapped), failure::toString);
            assertTrue(FileFailures.advice(wrapped, "check the disk").contains(cure), failure::toString);
        });
    }

    @Test
    void aLackOfDescriptorsIsKnownInTheWordsOfGlibcAndMusl() {
        for (final String words : List.of("Too many open files", "No file descriptors available")) {
            final IOException failure = new IOException(words + " (Accept failed)");
            assertEquals(words, FileFailures.quotedShortage(failure).orElseThrow());
            assertTrue(new StorageException("no file; check the disk", failure).getMessage().contains("ulimit -n"));
        }
    }

    @Test
    void anUnknownFailureIsNoDamage() {
        for (final Exception failure : List.of(new FileSystemException("vote", null, "Zu viele offene Dateien"),
            new IOException("Eingabe-/Ausgabefehler"),
            new IOException("Ne peut allouer de la memoire"), new IOException("Stale file handle"), new IOException(),
            new ClosedChannelException(), new AccessDeniedException("/data/Bad message"))) {
            assertFalse(FileFailures.isDamage(failure), failure::toString);
            assertFalse(FileFailures.lacksDescriptors(failure), failure::toString);
        }
    }
}
