package io.balsa.cli;

import java.util.Optional;

import io.balsa.mmap.MmapConfig.Writer;
import picocli.CommandLine.Option;

/** Chooses how a member writes its log. */
public final class LogWriterOption {
    @Option(names = "--log-writer", paramLabel = "WRITER", converter = WriterName.class,
        description = "mapped: Chronicle Queue appends entries to its mapping, on ext4, XFS and tmpfs; calls: one "
            + "system call writes a batch, as on all other file systems (default: mapped)")
    private Writer logWriter;

    public Optional<Writer> given() {
        return Optional.ofNullable(logWriter);
    }

    private static final class WriterName extends ConstantName<Writer> {
        WriterName() {
            super(Writer.class);
        }
    }
}
