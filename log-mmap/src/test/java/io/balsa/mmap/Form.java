package io.balsa.mmap;

import java.util.stream.Stream;

import io.balsa.mmap.MmapConfig.Writer;
import org.junit.jupiter.params.provider.Arguments;

/** Both forms of a log's entries under both writers. */
public enum Form {
    MAPPED(Writer.MAPPED, false), CALLS(Writer.CALLS, false), MAPPED_BATCHES(Writer.MAPPED, true),
    BATCHES_BY_CALLS(Writer.CALLS, true);

    private final Writer writer;
    private final boolean hasBatches;

    Form(Writer writer, boolean hasBatches) {
        this.writer = writer;
        this.hasBatches = hasBatches;
    }

    /** Returns each form for a log with threads, and the default one for a pooled log. */
    public static Stream<Arguments> withAndWithoutPools() {
        return Stream.concat(Stream.of(values()).map(form -> Arguments.of(form, false)),
            Stream.of(Arguments.of(MAPPED_BATCHES, true)));
    }

    public Writer writer() {
        return writer;
    }

    public MmapConfig of(MmapConfig config) {
        return config.withWriter(writer).withDocumentPerEntry(!hasBatches);
    }
}
