package io.balsa.mapreduce.data.scope;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.ThreadGuard;

/** What an exception says, in one line. */
public final class Reason {
    private static final int MAX_LENGTH = 300;

    private Reason() {
    }

    public static String of(Throwable thrown) {
        return describe(ThreadGuard.unmask(thrown));
    }

    private static String describe(Throwable thrown) {
        if (thrown instanceof NoSuchFileException missing) {
            return "no file " + missing.getFile();
        }
        if (thrown instanceof FileSystemException failure && failure.getReason() != null) {
            return failure.getReason();
        }
        final String message = String.valueOf(thrown.getMessage()).lines().findFirst().orElse("");
        if (thrown instanceof OutOfMemoryError && (message.contains("heap space") || message.contains("GC overhead"))) {
            return "OutOfMemoryError: " + message + "; " + heapAdvice();
        }
        final String line = thrown instanceof IOException || thrown instanceof UncheckedIOException
            ? Causes.of(thrown) : thrown.getClass().getSimpleName() + ": " + message;
        return line.length() <= MAX_LENGTH ? line : line.substring(0, MAX_LENGTH) + "...";
    }

    /** Says what to do about a full heap. */
    public static String heapAdvice() {
        return "give the process more than its " + (Runtime.getRuntime().maxMemory() >> 20)
            + " MiB of heap (--memory of mr run, else -Xmx), or run fewer tasks at a time";
    }
}
