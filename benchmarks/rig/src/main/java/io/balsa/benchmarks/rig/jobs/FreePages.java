package io.balsa.benchmarks.rig.jobs;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Touches the pages that a growing log gets next. A virtual machine may return free pages to its host within seconds,
 * and their next use then costs many times more. A system that runs without a pause gets back the pages that it has
 * just freed, so turns would handicap the systems that write new files.
 */
final class FreePages {
    static final long MAX_BYTES = 256 << 20;

    private static final int PIECE_BYTES = 64 << 10;

    private FreePages() {
    }

    /** Writes a file, and deletes it before it reaches the disk. */
    static void touch(Path dir, long bytes) throws IOException {
        final byte[] piece = new byte[PIECE_BYTES];
        try (OutputStream file = Files.newOutputStream(dir.resolve("pages"), StandardOpenOption.CREATE_NEW,
            StandardOpenOption.DELETE_ON_CLOSE)) {
            for (long left = Math.min(bytes, MAX_BYTES); left > 0; left -= PIECE_BYTES) {
                file.write(piece);
            }
        }
    }
}
