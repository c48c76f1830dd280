package io.balsa.aeron.internal.buffer;

import static io.aeron.logbuffer.LogBufferDescriptor.LOG_META_DATA_LENGTH;
import static io.aeron.logbuffer.LogBufferDescriptor.PAGE_MIN_SIZE;
import static io.aeron.logbuffer.LogBufferDescriptor.PARTITION_COUNT;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

import io.aeron.driver.buffer.RawLog;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/** Maps an existing file as a log of Aeron: three terms, then the metadata. */
final class MappedLog implements RawLog {
    private final Path file;
    private final int term;
    private final AtomicCounter mappedBytes;
    private final UnsafeBuffer[] terms = new UnsafeBuffer[PARTITION_COUNT];
    private final UnsafeBuffer metaData;
    private MappedByteBuffer mapping;

    MappedLog(Path file, int term, AtomicCounter mappedBytes) throws IOException {
        this.file = file;
        this.term = term;
        this.mappedBytes = mappedBytes;
        try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            mapping = channel.map(FileChannel.MapMode.READ_WRITE, 0, BufferPlan.log(term));
        }
        Arrays.setAll(terms, i -> new UnsafeBuffer(mapping, i * term, term));
        metaData = new UnsafeBuffer(mapping, PARTITION_COUNT * term, LOG_META_DATA_LENGTH);
        mappedBytes.getAndAddRelease(mapping.capacity());
    }

    /** Takes the page faults now, which the first frames would take otherwise. All pages must be reserved. */
    void touchPages() {
        for (int offset = 0; offset < mapping.capacity(); offset += PAGE_MIN_SIZE) {
            mapping.put(offset, (byte) 0);
        }
    }

    @Override
    public int termLength() {
        return term;
    }

    @Override
    public UnsafeBuffer[] termBuffers() {
        return terms;
    }

    @Override
    public UnsafeBuffer metaData() {
        return metaData;
    }

    @Override
    public ByteBuffer[] sliceTerms() {
        final ByteBuffer[] slices = new ByteBuffer[PARTITION_COUNT];
        Arrays.setAll(slices, i -> mapping.slice(i * term, term));
        return slices;
    }

    @Override
    public String fileName() {
        return file.toAbsolutePath().toString();
    }

    @Override
    public boolean free() {
        if (mapping != null) {
            // A late access then fails its check of bounds, instead of reading unmapped memory.
            metaData.wrap(0, 0);
            for (final UnsafeBuffer each : terms) {
                each.wrap(0, 0);
            }
            mappedBytes.getAndAddRelease(-mapping.capacity());
            BufferUtil.free(mapping);
            mapping = null;
        }
        return file.toFile().delete() || !file.toFile().exists();
    }

    @Override
    public void close() {
        free();
    }
}
