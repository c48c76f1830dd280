package io.balsa.benchmarks.rig.watch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Counts the bytes written to the block device under a directory, the file system's journal included.
 *
 * @param statistics the kernel's file for the device; it is missing for tmpfs, overlays, btrfs and ZFS
 */
public record Device(Path statistics) {
    /** Names the bytes that one member writes for one operation. */
    public static final String FIGURE = "writtenBytesPerOp";

    private static final int SECTORS_WRITTEN_COLUMN = 6;
    private static final int IN_FLIGHT_COLUMN = 8;
    /** The kernel counts in this unit, whatever the device's own sectors are. */
    private static final int SECTOR_BYTES = 512;

    public static Device under(Path directory) throws IOException {
        return numbered((Long) Files.getAttribute(directory, "unix:dev"));
    }

    /** Splits a {@code dev_t} as the C library's {@code major} and {@code minor} do. */
    static Device numbered(long number) {
        final long major = ((number >>> 8) & 0xFFF) | ((number >>> 32) & 0xFFFF_F000L);
        final long minor = (number & 0xFF) | ((number >>> 12) & 0xFFFF_FF00L);
        return new Device(Path.of("/sys/dev/block", major + ":" + minor, "stat"));
    }

    /** Returns the bytes that all processes have written so far; empty where the kernel keeps no count. */
    public OptionalLong writtenBytes() throws IOException {
        if (!Files.exists(statistics)) {
            return OptionalLong.empty();
        }
        return OptionalLong.of(column(SECTORS_WRITTEN_COLUMN) * SECTOR_BYTES);
    }

    /** Tells whether the device has a request under way. */
    public boolean isBusy() throws IOException {
        return Files.exists(statistics) && column(IN_FLIGHT_COLUMN) > 0;
    }

    private long column(int number) throws IOException {
        return Long.parseLong(Files.readString(statistics).strip().split(" +", -1)[number]);
    }

    /** Returns {@link #FIGURE} for the time since an earlier {@link #writtenBytes}; empty without a count. */
    public Map<String, Double> figureSince(OptionalLong before, int members, long operations) throws IOException {
        final OptionalLong after = writtenBytes();
        return before.isEmpty() || after.isEmpty() || operations == 0 ? Map.of()
            : Map.of(FIGURE, (double) (after.getAsLong() - before.getAsLong()) / members / operations);
    }
}
