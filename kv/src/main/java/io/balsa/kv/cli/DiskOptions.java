package io.balsa.kv.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.cli.AmountConverters;
import io.balsa.cli.ConstantName;
import io.balsa.cli.LogWriterOption;
import io.balsa.cli.UsageException;
import io.balsa.kv.KvNode.DiskUse;
import picocli.CommandLine.Mixin;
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

    @Option(names = "--disk-stall-timeout", paramLabel = "TIME",
        description = "a leader whose own disk or state machine stalls for this long hands over (default: 5s)")
    private Duration diskStallTimeout;

    @Option(names = "--force-pause", paramLabel = "TIME",
        description = "with --durability memory-quorum, the least time between two forces of the log: 0ms to 1s "
            + "(default: 5ms)")
    private Duration forcePause;

    @Option(names = "--batch-interval", paramLabel = "TIME",
        description = "for disks that ration their operations, the least time between two batches of the leader: "
            + "at most --heartbeat (default: 0ms, which is off)")
    private Duration batchInterval;

    @Mixin
    private final LogWriterOption logWriter = new LogWriterOption();

    /** Refuses values that a node would refuse. */
    void check() {
        if (logSegment != null && (logSegment < 16 * MIB || logSegment > 1_024 * MIB
            || Long.bitCount(logSegment) != 1)) {
            throw new UsageException("--log-segment must be a power of two from 16MiB to 1GiB, such as 64MiB");
        }
        if (forcePause != null && forcePause.compareTo(Duration.ofSeconds(1)) > 0) {
            throw new UsageException("--force-pause must be from 0ms to 1s, such as 5ms");
        }
    }

    DiskUse or(DiskUse defaults) {
        check();
        return new DiskUse(snapshotEvery == null ? defaults.snapshotEvery() : snapshotEvery,
            keepLog == null ? defaults.keepLog() : keepLog,
            logSegment == null ? defaults.logSegment() : logSegment.intValue(),
            diskStallTimeout == null ? defaults.stallTimeout() : diskStallTimeout,
            logWriter.given().orElse(defaults.logWriter()), forcePause == null ? defaults.forcePause() : forcePause,
            batchInterval == null ? defaults.batchInterval() : batchInterval);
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
        if (forcePause != null) {
            arguments.addAll(List.of("--force-pause", forcePause.toMillis() + "ms"));
        }
        if (batchInterval != null) {
            arguments.addAll(List.of("--batch-interval", batchInterval.toMillis() + "ms"));
        }
        logWriter.given().ifPresent(writer -> arguments.addAll(List.of("--log-writer", ConstantName.of(writer))));
        return arguments;
    }

    private static void addSize(List<String> arguments, String option, Long bytes) {
        if (bytes != null) {
            final boolean wholeMib = bytes > 0 && bytes % MIB == 0;
            arguments.addAll(List.of(option, wholeMib ? bytes / MIB + "MiB" : bytes.toString()));
        }
    }
}
