package io.balsa.aeron.internal.buffer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

import io.balsa.aeron.AeronConfig;

/** Finds and reserves room in the file systems. Tests override it to inject a shortage. */
public class Space {
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(64 << 10);

    /** Returns the bytes that are free in a directory, or 0 if it is missing or read-only. */
    public long freeBytes(Path place) {
        return place.toFile().canWrite() ? place.toFile().getUsableSpace() : 0;
    }

    /**
     * Writes zeros to a part of a file. A full file system fails this call, whereas it answers the first access to a
     * mapped page with a bus error.
     */
    public void reserve(Path file, long offset, long length) throws IOException {
        final ByteBuffer zeros = ZEROS.duplicate();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            for (long done = 0; done < length;) {
                zeros.clear().limit((int) Math.min(zeros.capacity(), length - done));
                done += channel.write(zeros, offset + done);
            }
        }
    }

    /** Returns where a link's buffers go when its base is full. They stay in a base that the user has chosen. */
    public Optional<Path> fallbackOfLinks(Path base) {
        return Optional.of(Path.of(System.getProperty("java.io.tmpdir")))
            .filter(temporary -> base.equals(AeronConfig.defaultDirectoryBase()) && !base.equals(temporary));
    }
}
