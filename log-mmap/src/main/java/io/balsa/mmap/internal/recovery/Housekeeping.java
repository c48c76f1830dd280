package io.balsa.mmap.internal.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;

import io.balsa.mmap.internal.directory.FoundingFile;
import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.directory.MembersFile;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;
import org.agrona.BufferUtil;

/**
 * What is done to a directory between reading the log and going on with it. Every step may be cut short by a crash and
 * is then done again by the next open, with the same outcome.
 */
public final class Housekeeping {
    private static final System.Logger LOGGER = GuardedLogger.of(Housekeeping.class);
    private static final int COPY_BYTES = 1 << 20;

    private Housekeeping() {
    }

    /**
     * Writes the newest snapshot, the one of {@code firstIndex}, the members and the note of the founding once more if
     * a force has failed: a disk that failed one may have lost what it called done before. To be called before they are
     * read, since the page cache may drop them meanwhile.
     */
    public static void writeFilesAnew(Path dir, VoteFile.Slot slot, long firstIndex, Disk disk) throws IOException {
        if (!LogLength.noted(dir, slot.bootCounter(), disk).forceFailed()) {
            return;
        }
        final List<Path> snapshots = SnapshotDirectory.list(SnapshotDirectory.of(dir));
        for (final Path snapshot : snapshots) {
            if (snapshot.equals(snapshots.getLast()) || SnapshotDirectory.indexOf(snapshot) == firstIndex) {
                writeAnew(snapshot, disk);
            }
        }
        for (final Path note : List.of(MembersFile.path(dir), FoundingFile.path(dir))) {
            if (Presence.exists(note)) {
                writeAnew(note, disk);
            }
        }
    }

    private static void writeAnew(Path file, Disk disk) throws IOException {
        final ByteBuffer bytes = ByteBuffer.allocateDirect(COPY_BYTES);
        try (FileChannel channel = disk.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long position = 0;
            while (disk.read(channel, bytes.clear(), position) > 0) {
                bytes.flip();
                while (bytes.hasRemaining()) {
                    position += disk.write(channel, bytes, position);
                }
            }
            disk.force(channel, true);
        } catch (IOException e) {
            throw new IOException(file + " cannot be written once more: " + Causes.of(e), e);
        } finally {
            BufferUtil.free(bytes);
        }
    }

    /**
     * Writes records that the disk may lack once more.
     *
     * @return false if something else is found there by now, so that the log is to be read again
     */
    public static boolean writeAnew(Recovery.Findings findings, Disk disk) throws IOException {
        if (findings.unproven().size() > 1) { // more than a crash leaves: it may take a while
            final long bytes = findings.unproven().stream().mapToLong(records -> records.end() - records.from()).sum();
            LOGGER.log(System.Logger.Level.INFO, "writing " + (bytes >> 10) + " KiB of the log once more, from "
                + findings.unproven().getLast().file() + " on, since the disk may lack some of it");
        }
        for (final Unproven records : findings.unproven()) {
            if (!records.writeAnew(disk)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Forces everything that was read. After a crash of the process alone, what we read may exist only in the page
     * cache; it must not count as durable before it is.
     */
    public static void force(Path dir, Recovery.Findings findings, Disk disk) throws IOException {
        for (final Path segment : findings.ends().keySet()) {
            try (FileChannel channel = disk.open(segment, StandardOpenOption.WRITE)) {
                disk.force(channel, false);
            }
        }
        forceDirectories(dir, disk);
    }

    /** Removes what does not count and gives the unused space of former segments back. */
    public static void tidy(Path dir, Recovery.Findings findings, Disk disk) throws IOException {
        for (final Path segment : findings.obsolete()) {
            disk.delete(segment);
        }
        for (final Map.Entry<Path, Integer> end : findings.ends().entrySet()) {
            if (Files.size(end.getKey()) > end.getValue()) {
                try (FileChannel channel = disk.open(end.getKey(), StandardOpenOption.WRITE)) {
                    disk.truncate(channel, end.getValue());
                    disk.force(channel, true);
                }
            }
        }
        for (final Path run : SegmentFiles.runs(dir, disk)) {
            if (!Presence.isSymbolicLink(run)) {
                removeLeftovers(run, disk);
            }
        }
        forceDirectories(dir, disk);
    }

    /** A former run leaves Chronicle Queue's own table, with locks of dead processes, and a segment it never used. */
    private static void removeLeftovers(Path run, Disk disk) throws IOException {
        boolean empty = true;
        for (final Path file : disk.list(run, "*")) {
            if (SegmentFiles.isLeftover(file)) {
                disk.delete(file);
            } else {
                empty = false;
            }
        }
        if (empty) {
            disk.delete(run);
        }
    }

    private static void forceDirectories(Path dir, Disk disk) throws IOException {
        final List<Path> runs = SegmentFiles.runs(dir, disk);
        for (final Path run : runs) {
            disk.forceDirectory(run);
        }
        disk.forceDirectory(SegmentFiles.logDirectory(dir));
        disk.forceDirectory(dir);
    }
}
