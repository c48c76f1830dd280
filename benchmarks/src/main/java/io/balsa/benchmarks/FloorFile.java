package io.balsa.benchmarks;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

import org.agrona.IoUtil;

/** Appends to a file that was filled with zeros before, and forces each append. At its end it begins again. */
public final class FloorFile implements Closeable {
    private static final int PAGE = 4096;

    private final FileChannel file;
    private final Optional<MappedByteBuffer> mapping;
    private final ByteBuffer data;
    private final int bytes;
    private int position;

    /** With {@code mapped}, it stores into a mapping and calls {@code msync}; else write and {@code fdatasync}. */
    public FloorFile(Path path, int bytes, int longestAppend, boolean mapped) throws IOException {
        this.bytes = bytes;
        file = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        data = ByteBuffer.allocateDirect(Math.max(PAGE, longestAppend));
        // Page by page: the page cache then holds it in small pieces, and a force writes only what was touched.
        for (long at = 0; at < bytes; at += PAGE) {
            file.write(data.clear().limit(PAGE), at);
        }
        file.force(true);
        mapping = mapped ? Optional.of(file.map(FileChannel.MapMode.READ_WRITE, 0, bytes)) : Optional.empty();
    }

    /** Returns when so many more bytes are on the disk. */
    public void append(int length) throws IOException {
        if (length > bytes - position) {
            position = 0;
        }
        if (mapping.isPresent()) {
            mapping.get().put(position, data.clear(), 0, length);
            mapping.get().force(position, length);
        } else {
            file.write(data.clear().limit(length), position);
            file.force(false);
        }
        position += length;
    }

    @Override
    public void close() throws IOException {
        mapping.ifPresent(IoUtil::unmap);
        file.close();
    }
}
