package io.balsa.mmap.internal.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.RecordBodies;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.internal.snapshot.SnapshotDirectory;
import io.balsa.mmap.internal.snapshot.SnapshotReader;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.mmap.record.SegmentHeaderDecoder;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;

/** Reads which cluster a directory belongs to, even if some of its files are damaged. */
public final class StoredClusterId {
    private StoredClusterId() {
    }

    /** Returns the identity in the vote file, or empty if that is missing or damaged. */
    public static Optional<Storage.Identity> identityIn(Path dir, Disk disk) throws IOException {
        return Presence.exists(VoteFile.path(dir))
            ? VoteFile.readableSlots(dir, disk).newest().map(VoteFile.Slot::identity) : Optional.empty();
    }

    /** Returns the id in the vote file, or else in the first readable header of a segment or a snapshot. */
    public static Optional<Long> in(Path dir, Disk disk) throws IOException {
        final Optional<Storage.Identity> identity = identityIn(dir, disk);
        if (identity.isPresent()) {
            return identity.map(Storage.Identity::clusterId);
        }
        for (final Map.Entry<Integer, Path> segment : SegmentFiles.list(dir, disk).entrySet()) {
            try (SegmentView view = SegmentView.open(segment.getValue(), segment.getKey(), disk)) {
                final int first = view.firstPayload();
                if (first != SegmentView.NONE && view.isRecord(first) && isHeader(view, view.at(first))) {
                    return Optional.of(new SegmentHeaderDecoder()
                        .wrapAndApplyHeader(view.buffer(), view.at(first), new RecordHeaderDecoder()).clusterId());
                }
            } catch (IOException | RaftException e) {
                if (!FileFailures.isDamage(e)) {
                    throw e;
                }
            }
        }
        for (final Path snapshot : SnapshotDirectory.list(SnapshotDirectory.of(dir))) {
            try (SnapshotReader reader = SnapshotReader.open(snapshot, disk)) {
                return Optional.of(reader.summary().header().clusterId());
            } catch (IOException | RaftException e) {
                if (!FileFailures.isDamage(e)) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    private static boolean isHeader(SegmentView view, int record) {
        return RecordBodies.isWellFormed(view.buffer(), record)
            && Records.templateId(view.buffer(), record) == SegmentHeaderDecoder.TEMPLATE_ID;
    }
}
