package io.balsa.mmap;

import java.time.Duration;
import java.util.Objects;

import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;
import org.jspecify.annotations.NullMarked;

/**
 * Configures one node's log: its sizes, its writer, and the pace of its snapshots.
 *
 * @param segmentBytes the size of each preallocated file: 256 KiB to 1 GiB, a power of two. An entry is at most an
 *                     eighth of it
 * @param tailBytes    memory for entries not yet durable and for the newest durable ones: 256 KiB to 1 GiB, a power of
 *                     two. An entry is at most an eighth of it. The log takes 1 MiB at first, and more under load. A
 *                     follower may exceed a small value for a message with thousands of short entries
 * @param snapshotPace how fast snapshots are written beside the log
 * @param writer       how entries reach the files
 * @param documentPerEntry whether each entry stays a Chronicle document of its own, for programs that tail that layout.
 *                     By default a run of short entries shares one, which halves the bytes of small commands
 * @param forcePause   the least time from the start of one force to the next under {@link Durability#MEMORY_QUORUM}: 0
 *                     to 1 s, 5 ms by default. A crash of a majority loses that much more of what was
 *                     acknowledged. Forced durability never pauses
 */
@NullMarked
public record MmapConfig(int segmentBytes, int tailBytes, SnapshotPace snapshotPace, Writer writer,
                         boolean documentPerEntry, Duration forcePause) {
    private static final int SMALLEST = 256 << 10;
    private static final int LARGEST = 1 << 30;
    private static final Duration DEFAULT_PAUSE = Duration.ofMillis(5);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

    /** Selects how entries are written to the files. Both writers use one format, so a node may switch at any start. */
    public enum Writer {
        /**
         * Stores entries through Chronicle Queue's memory mapping, and forces a batch with one {@code msync}. It
         * applies on ext4, XFS and tmpfs. Elsewhere a mapped page may find no disk space, so the log falls back to
         * {@link #CALLS}.
         */
        MAPPED,
        /** Writes and forces a batch by system calls, normally a single one, in Chronicle Queue's framing. */
        CALLS
    }

    public MmapConfig {
        requireSize("segmentBytes", segmentBytes);
        requireSize("tailBytes", tailBytes);
        Objects.requireNonNull(snapshotPace, "snapshotPace");
        Objects.requireNonNull(writer, "writer");
        if (Objects.requireNonNull(forcePause, "forcePause").isNegative() || forcePause.compareTo(MAX_PAUSE) > 0) {
            throw new IllegalArgumentException("forcePause: from 0 to 1 s, not " + forcePause);
        }
    }

    /** Creates a configuration with these sizes and this pace, and defaults for everything else. */
    public MmapConfig(int segmentBytes, int tailBytes, SnapshotPace snapshotPace) {
        this(segmentBytes, tailBytes, snapshotPace, Writer.MAPPED, false, DEFAULT_PAUSE);
    }

    /** Creates a configuration with these sizes, and defaults for everything else. */
    public MmapConfig(int segmentBytes, int tailBytes) {
        this(segmentBytes, tailBytes, SnapshotPace.defaults());
    }

    /** Returns the defaults: segments of 64 MiB and a tail of 16 MiB, which allow entries of up to 2 MiB. */
    public static MmapConfig defaults() {
        return new MmapConfig(64 << 20, 16 << 20);
    }

    /** Returns the same settings with another writer. */
    public MmapConfig withWriter(Writer other) {
        return new MmapConfig(segmentBytes, tailBytes, snapshotPace, other, documentPerEntry, forcePause);
    }

    /** Returns the same settings with or without a Chronicle document for each entry. */
    public MmapConfig withDocumentPerEntry(boolean isPerEntry) {
        return new MmapConfig(segmentBytes, tailBytes, snapshotPace, writer, isPerEntry, forcePause);
    }

    /** Returns the same settings with another pause between forces, which applies to durability in memory. */
    public MmapConfig withForcePause(Duration pause) {
        return new MmapConfig(segmentBytes, tailBytes, snapshotPace, writer, documentPerEntry, pause);
    }

    /** Returns how long a command may be in a log of these sizes, as {@link RaftLog#maxCommandLength()} says it. */
    public int maxCommandBytes() {
        return Math.min(RaftLog.MAX_COMMAND_BYTES, Math.min(segmentBytes, tailBytes) / 8);
    }

    private static void requireSize(String name, int bytes) {
        if (bytes < SMALLEST || bytes > LARGEST || Integer.bitCount(bytes) != 1) {
            throw new IllegalArgumentException(
                name + ": a power of two from " + SMALLEST + " to " + LARGEST + ", not " + bytes);
        }
    }
}
