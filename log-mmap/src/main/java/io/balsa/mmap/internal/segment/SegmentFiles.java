package io.balsa.mmap.internal.segment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.FileNames;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.disk.SpareSpace;
import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.StorageException;

/**
 * Names and lists the log's files in {@code dir}, a node's directory. A <i>segment</i> is one numbered file of records.
 * A <i>run</i> lasts from opening the log to closing it, and has a directory for its segments that is named by the boot
 * counter.
 *
 * <p>Segment numbers never restart in a directory. From number 2,097,152 onward, a stock Chronicle tailer throws
 * {@code ArithmeticException}. Reaching that number takes 128 TiB of log with segments of 64 MiB, and 4 TiB with a
 * hosted log's 2 MiB. The member and {@code log dump} are unaffected.
 */
public final class SegmentFiles {
    public static final String SUFFIX = ".cq4";
    public static final String PREPARED_SUFFIX = ".precreated";
    /** The name of the metadata file that Chronicle Queue creates in each run's directory. */
    public static final String TABLE = "metadata.cq4t";
    private static final String RUN_PREFIX = "run-";
    private static final Pattern RUN = Pattern.compile(RUN_PREFIX + "([0-9]{10,18})");

    // Chronicle Queue names a cycle by its time. Our clock counts segments as hours, so a name is a number in disguise.
    private static final DateTimeFormatter NAME =
        DateTimeFormatter.ofPattern("yyyyMMdd-HH'LX'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private SegmentFiles() {
    }

    public static Path logDirectory(Path dir) {
        return DataFolder.LOG.of(dir);
    }

    public static Path runDirectory(Path dir, long bootCounter) {
        return logDirectory(dir).resolve(String.format(Locale.ROOT, RUN_PREFIX + "%010d", bootCounter));
    }

    /**
     * Returns a segment's file name without its suffix: the UTC date and hour that lie {@code segment} hours after
     * 1970.
     */
    public static String stem(int segment) {
        return NAME.format(Instant.ofEpochSecond(TimeUnit.HOURS.toSeconds(segment)));
    }

    public static Path segmentFile(Path runDirectory, int segment) {
        return runDirectory.resolve(stem(segment) + SUFFIX);
    }

    /** Returns the path that a segment has while it is allocated ahead and not yet in use. */
    public static Path preparedFile(Path runDirectory, int segment) {
        return runDirectory.resolve(stem(segment) + PREPARED_SUFFIX);
    }

    /** Returns the segment number in the name of {@code file}, or empty if that is no segment's name. */
    public static OptionalInt segmentOf(Path file) {
        final String name = file.getFileName().toString();
        if (!name.endsWith(SUFFIX)) {
            return OptionalInt.empty();
        }
        final String stem = name.substring(0, name.length() - SUFFIX.length());
        try {
            final long seconds = LocalDateTime.parse(stem, NAME).toEpochSecond(ZoneOffset.UTC);
            return OptionalInt.of(Math.toIntExact(TimeUnit.SECONDS.toHours(seconds)));
        } catch (DateTimeParseException | ArithmeticException notASegment) {
            return OptionalInt.empty();
        }
    }

    /**
     * Tells by its name whether {@code file} is useless after its run: a prepared segment, {@code TABLE} or the spare
     * file.
     */
    public static boolean isLeftover(Path file) {
        final String name = file.getFileName().toString();
        return name.endsWith(PREPARED_SUFFIX) || name.equals(TABLE) || name.equals(SpareSpace.NAME);
    }

    /**
     * Throws if the file {@code segment} no longer exists. A running node may have freed and reused it during a read,
     * so that what looked damaged is a later segment.
     */
    public static void requireInLog(Path segment) throws NoSuchFileException {
        if (Files.notExists(segment)) {
            throw new NoSuchFileException(segment.toString());
        }
    }

    /** Returns the segment files of all runs by number, which is the order in which they were written. */
    public static SortedMap<Integer, Path> list(Path dir) throws IOException {
        return list(dir, RealDisk.REAL);
    }

    public static SortedMap<Integer, Path> list(Path dir, Disk disk) throws IOException {
        final SortedMap<Integer, Path> segments = new TreeMap<>();
        for (final Path run : runs(dir, disk)) {
            try {
                for (final Path file : disk.list(run, "*")) {
                    segmentOf(file).ifPresent(segment -> segments.put(segment, file));
                }
            } catch (NoSuchFileException compactedAway) {
                // a log in use has just deleted the run with its last segment
            }
        }
        return segments;
    }

    /**
     * Returns the directories of all runs, oldest first, and ignores other files. A missing log directory gives none.
     */
    public static List<Path> runs(Path dir, Disk disk) throws IOException {
        final Path log = logDirectory(dir);
        if (!Presence.isDirectory(log)) {
            return List.of();
        }
        final SortedMap<Long, Path> runs = new TreeMap<>();
        for (final Path file : disk.list(log, "*")) {
            final OptionalLong run = runOf(file);
            if (run.isPresent() && isUndamagedFolder(file)) {
                runs.put(run.getAsLong(), file);
            }
        }
        return List.copyOf(runs.values());
    }

    /** A run with a damaged inode counts as lost: a start misses its records, and a rebuild can move the log aside. */
    private static boolean isUndamagedFolder(Path run) {
        try {
            return Presence.isDirectory(run);
        } catch (StorageException e) {
            FileFailures.rethrowUnlessDamage(e);
            return false;
        }
    }

    private static OptionalLong runOf(Path directory) {
        final Matcher name = RUN.matcher(FileNames.of(directory));
        return name.matches() ? OptionalLong.of(Long.parseLong(name.group(1))) : OptionalLong.empty();
    }

    /** Returns the boot counter of the newest run that has a directory, or 0 if there is none. */
    public static long newestRun(Path dir, Disk disk) throws IOException {
        final List<Path> runs = runs(dir, disk);
        return runs.isEmpty() ? 0 : runOf(runs.getLast()).orElseThrow();
    }

    /** Renames the runs whose names have a locale's digits to use 0 to 9. The caller must hold the directory's lock. */
    public static void makeNamesPlain(Path dir, Disk disk) throws IOException {
        FileNames.makePlain(logDirectory(dir), RUN, disk);
    }
}
