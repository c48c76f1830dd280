package io.balsa.kv.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.KvNode.DiskUse;
import io.balsa.mmap.MmapConfig.Writer;
import picocli.CommandLine.Option;

/** What a node does with its disk. */
final class DiskOptions {
    private static final long MIB = 1 << 20;

    @Option(names = "--snapshot-every", paramLabel = "SIZE", converter = AmountConverters.Size.class,
        description = "take a snapshot and compact the log after this many bytes of entries; 0: only on request "
            + "(default: 256MiB)")
    private Long snapshotEvery;

    @Option(names = "--keep-log", paramLabel = "SIZE", converter = AmountConverters.Size.class,
        description = "how much of the log before the newest snapshot to keep for nodes that lag behind (default: "
            + "64MiB)")
    private Long keepLog;

    @Option(names = "--log-segment", paramLabel = "SIZE", converter = AmountConverters.Size.class,
        description = "one file of the log, allocated ahead: 16MiB to 1GiB, a power of two (default: 64MiB)")
    private Long logSegment;

    @Option(names = "--log-writer", paramLabel = "WRITER", converter = WriterName.class,
        description = "mapped: Chronicle Queue appends entries to its mapping, on ext4, XFS and tmpfs; calls: one "
            + "system call writes a batch, as on all other file systems (default: mapped)")
    private Writer logWriter;

    @Option(names = "--disk-stall-timeout", paramLabel = "TIME",
        description = "a leader whose own disk made nothing durable for this long steps down (default: 5s)")
    private Duration diskStallTimeout;

    DiskUse or(DiskUse defaults) {
        return new DiskUse(snapshotEvery == null ? defaults.snapshotEvery() : snapshotEvery,
            keepLog == null ? defaults.keepLog() : keepLog,
            logSegment == null ? defaults.logSegment() : (int) Math.min(logSegment, Integer.MAX_VALUE),
            diskStallTimeout == null ? defaults.stallTimeout() : diskStallTimeout,
            logWriter == null ? defaults.logWriter() : logWriter);
    }

    /** The same options for another process. */
    List<String> asArguments() {
        final List<String> arguments = new ArrayList<>();
        addSize(arguments, "--snapshot-every", snapshotEvery);
        addSize(arguments, "--keep-log", keepLog);
        addSize(arguments, "--log-segment", logSegment);
        if (diskStallTimeout != null) {
            arguments.addAll(List.of("--disk-stall-timeout", diskStallTimeout.toMillis() + "ms"));
        }
        if (logWriter != null) {
            arguments.addAll(List.of("--log-writer", ConstantName.of(logWriter)));
        }
        return arguments;
    }

    private static void addSize(List<String> arguments, String option, Long bytes) {
        if (bytes != null) {
            final boolean wholeMib = bytes > 0 && bytes % MIB == 0;
            arguments.addAll(List.of(option, wholeMib ? bytes / MIB + "MiB" : bytes.toString()));
        }
    }

    private static final class WriterName extends ConstantName<Writer> {
        WriterName() {
            super(Writer.class);
        }
    }
}
