package io.balsa.mmap.internal.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.RecordBodies;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.internal.segment.UnreadableException;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.internal.snapshot.SnapshotReader;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.StateMark;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftLog;
import org.agrona.DirectBuffer;

/**
 * Finds the newest members that a damaged directory still names, in the headers of its snapshots and in the records of
 * its log that are sound. What is damaged may have named others since: this says where to look for peers, not who
 * decides.
 */
public final class ReadableMembers {
    private static final System.Logger LOGGER = GuardedLogger.of(Rebuild.class);

    private final Optional<Long> storeId;
    private final RecordEntries entries = new RecordEntries();
    private Optional<Membership> newest = Optional.empty();
    /** The index of the newest membership that a snapshot or a mark has named. */
    private long snapshotsIndex;

    /** @param storeId of the directory, if its vote file says it */
    public ReadableMembers(Optional<Long> storeId) {
        this.storeId = storeId;
    }

    /**
     * Returns the newest members in {@code dir} and {@code mark}; empty while the group goes by its founders.
     *
     * @param check sees each segment before it is read, and may throw
     */
    public static Optional<Membership> of(Path dir, Optional<Long> storeId, Optional<StateMark> mark,
                                          Consumer<SegmentView> check, Disk disk)
        throws IOException {
        final ReadableMembers members = new ReadableMembers(storeId);
        mark.flatMap(StateMark::members).ifPresent(members::take);
        members.readSnapshots(dir, disk);
        for (final Map.Entry<Integer, Path> segment : SegmentFiles.list(dir, disk).entrySet()) {
            try (SegmentView view = SegmentView.open(segment.getValue(), segment.getKey(), disk)) {
                check.accept(view);
                members.read(view);
            } catch (IOException | UnreadableException unreadable) {
                if (!FileFailures.isDamage(unreadable)) {
                    throw unreadable;
                }
                LOGGER.log(System.Logger.Level.WARNING, segment.getValue()
                    + " cannot be read to its end, so it may not say whose it is, or who the members are: "
                    + unreadable);
            }
        }
        return members.newest;
    }

    /** Returns whether the log is missing or damaged. Without a vote file to check it by, any log counts as sound. */
    public static boolean hasDamagedLog(Path dir, Disk disk) throws IOException {
        try {
            final Optional<VoteFile.Slot> slot =
                Presence.exists(VoteFile.path(dir)) ? VoteFile.readableSlots(dir, disk).newest() : Optional.empty();
            if (slot.isPresent()) {
                Recovery.scan(dir, slot.get(), disk);
            }
            return SegmentFiles.list(dir, disk).isEmpty();
        } catch (LogCorruptException damaged) {
            return true;
        } catch (IOException unreadable) {
            FileFailures.rethrowUnlessDamage(unreadable);
            return true;
        }
    }

    /** Takes the members of a snapshot or of a {@linkplain StateMark mark}, unless newer ones are known. */
    private void take(Membership.Entry entry) {
        if (entry.index() >= snapshotsIndex) {
            newest = Optional.of(entry.membership());
            snapshotsIndex = entry.index();
        }
    }

    private void readSnapshots(Path dir, Disk disk) throws IOException {
        for (final Path file : SnapshotDirectory.list(SnapshotDirectory.of(dir))) { // the newest last
            try (SnapshotReader reader = SnapshotReader.open(file, disk)) {
                reader.summary().header().configuration().ifPresent(this::take);
            } catch (LogCorruptException damaged) {
                // the other files may name the members
            } catch (IOException unreadable) {
                FileFailures.rethrowUnlessDamage(unreadable);
            }
        }
    }

    /** Reads a segment of the log; to be called after {@link #readSnapshots}, in the order of the segments. */
    public void read(SegmentView segment) {
        tagOf(segment).ifPresent(tag -> read(segment, tag));
    }

    private void read(SegmentView segment, int tag) {
        int payload = segment.search(0, tag);
        while (payload != SegmentView.NONE) {
            final DirectBuffer buffer = segment.buffer();
            final int record = segment.at(payload);
            final int end = payload + (int) Records.recordLength(buffer, record);
            if (RecordEntries.areIn(buffer, record) && RecordBodies.isWellFormed(buffer, record)) {
                read(entries.wrap(buffer, record));
            }
            payload = segment.search(end, tag);
        }
    }

    private void read(RecordEntries entry) {
        do {
            if (entry.kind() == RaftLog.CONFIGURATION && entry.index() > snapshotsIndex) {
                // what was written later counts: where its index is lower, the one before was truncated
                newest = Optional.of(Membership.decode(entry.buffer(), entry.offset(), entry.length()));
            }
        } while (entry.next());
    }

    /** Returns what marks the records of this segment. Without a vote file only its first record can say so. */
    private OptionalInt tagOf(SegmentView segment) {
        if (storeId.isPresent()) {
            return OptionalInt.of(Records.storeTag(storeId.get(), segment.segment()));
        }
        final int first = segment.firstPayload();
        return first == SegmentView.NONE || !segment.isRecord(first) ? OptionalInt.empty()
            : OptionalInt.of(Records.storedTag(segment.buffer(), segment.at(first)));
    }
}
