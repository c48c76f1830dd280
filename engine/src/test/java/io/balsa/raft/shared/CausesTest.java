package io.balsa.raft.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.ReadOnlyFileSystemException;
import java.util.concurrent.ExecutionException;

import org.junit.jupiter.api.Test;

final class CausesTest {
    @Test
    void aNameAloneGetsItsReason() {
        assertEquals("/a: no such file or directory", Causes.of(new NoSuchFileException("/a")));
        assertEquals("/a -> /b: permission denied", Causes.of(new AccessDeniedException("/a", "/b", null)));
        assertEquals("/a: Too many links", Causes.of(new FileSystemException("/a", null, "Too many links")));
        assertEquals("db: unknown host", Causes.of(new UnknownHostException("db")));
    }

    @Test
    void wrappersWithoutWordsOfTheirOwnArePassedOver() {
        final IOException full = new IOException("No space left on device\nmore");
        assertEquals("No space left on device", Causes.of(new ExecutionException(new UncheckedIOException(full))));
        assertEquals("mine", Causes.of(new IOException("mine", full)));
    }

    @Test
    void aMissingMessageIsPutIntoWords() {
        assertEquals("it ended early", Causes.of(new EOFException()));
        assertEquals("read only file system", Causes.of(new ReadOnlyFileSystemException()));
        assertEquals("no reason was given", Causes.of(new IOException()));
        final IOException ring = new IOException();
        ring.initCause(new IOException(null, ring));
        assertEquals("no reason was given", Causes.of(ring));
    }

    @Test
    void aDefectKeepsItsClass() {
        assertEquals("java.lang.NullPointerException: x", Causes.of(new NullPointerException("x")));
    }
}
