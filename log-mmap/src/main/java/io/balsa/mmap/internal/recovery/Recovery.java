package io.balsa.mmap.internal.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import io.balsa.mmap.internal.directory.LogLength;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.IndexMap;
import io.balsa.mmap.internal.segment.RecordBodies;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentTable;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.internal.segment.UnreadableException;
import io.balsa.mmap.record.CloseDecoder;
import io.balsa.mmap.record.CompactionDecoder;
import io.balsa.mmap.record.EntriesDecoder;
import io.balsa.mmap.record.EntryDecoder;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.mmap.record.ResetDecoder;
import io.balsa.mmap.record.SegmentHeaderDecoder;
import io.balsa.mmap.record.TruncateDecoder;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Identity;
import org.agrona.DirectBuffer;

/**
 * Finds out what a log holds, without changing anything.
 *
 * <p>The records form a chain: each has the next sequence number and the checksum of the one before, through all
 * segments and {@linkplain SegmentFiles runs}. Where the chain breaks, at sequence s, either a crash tore records that
 * were never durable, or durable data is damaged. Every record says what was durable when it was written, so any sound
 * record further on that knows s to be durable proves damage, and so does {@link LogLength}. Without such a proof the
 * rest is dropped as torn.
 *
 * <p>What is missing or damaged is passed over, and reading begins anew at the next sound record. That is good if a
 * sound record further on says that what was before may be missing; else it is the damage that it looks like.
 */
public final class Recovery {
    private static final System.Logger LOGGER = GuardedLogger.of(Recovery.class);
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int RECORDS_PER_LOOK = 1 << 12;
    private static final String REBUILD = "; start this node with BalsaNode.rebuild(true), so that its peers restore "
        + "what is lost";

    /**
     * A segment that was read: where its records begin in the chain and end in the file.
     *
     * @param begin    from where on it was read
     * @param unproven from where on no record of this segment says that they are durable
     */
    private record Extent(int segment, Path file, long firstRecordSeq, int prevCrc, int begin, int unproven, int end,
                          boolean hasContent) {
    }

    /**
     * What was found and what is to be done before the log goes on.
     *
     * @param ends     the file length up to which each segment counts
     * @param obsolete segments that hold nothing that counts, oldest first
     * @param unproven what the disk may lack although it was read
     * @param endsWithCleanStop whether the newest run has marked a clean stop, or there was none that could append
     */
    public record Findings(Recovered recovered, Map<Path, Integer> ends, List<Path> obsolete, List<Unproven> unproven,
                           boolean endsWithCleanStop) {
    }

    private final Path dir;
    private final Identity identity;
    /** What the last run noted of its length. */
    private final LogLength.Noted noted;
    private final Disk disk;
    private final Deque<Extent> extents = new ArrayDeque<>();
    private final Replay replay = new Replay();
    private final RecordHeaderDecoder header = new RecordHeaderDecoder();
    private final RecordEntries entries = new RecordEntries();
    private final long startNanos = System.nanoTime();
    private long reportedNanos = startNanos;
    private long nextRecordSeq = 1;
    private int lastCrc;
    // Why reading could not begin at the beginning.
    private LogCorruptException passedOver;

    // The segment being read.
    private SegmentView view;
    private int segmentsRead;
    private int segmentsInAll;
    private int recordsSinceReport;
    private int storeTag;
    private int word;
    private int begin;
    private int unproven;
    private boolean atHeader;
    private boolean hasContent;
    private boolean stopped;

    private Recovery(Path dir, Identity identity, LogLength.Noted noted, Disk disk) {
        this.dir = dir;
        this.identity = identity;
        this.noted = noted;
        this.disk = disk;
    }

    /**
     * Reads the whole log.
     *
     * @param known what the vote file says: whose log it is, and how many records and runs it must have had
     * @throws LogCorruptException when durable data is damaged or missing, or belongs to somebody else
     */
    public static Findings scan(Path dir, VoteFile.Slot known, Disk disk) throws IOException {
        DamagedFiles.requireNoneHalfMoved(dir);
        final long newestRun = SegmentFiles.newestRun(dir, disk);
        if (newestRun > known.bootCounter()) {
            throw new LogCorruptException(VoteFile.path(dir) + " is older than the log: it knows of "
                + known.bootCounter() + " runs, and " + SegmentFiles.runDirectory(dir, newestRun)
                + " is of a later one, so that this server's votes since are lost" + REBUILD);
        }
        // Noted before the log is read: a running node writes on.
        final LogLength.Noted noted = LogLength.noted(dir, known.bootCounter(), disk);
        return new Recovery(dir, known.identity(), noted, disk).scan(Math.max(noted.records(), known.durableRecords()));
    }

    /** Reads a log that may have lost its end, as in a copy of a running node whose vote file was copied later. */
    public static Findings scanStart(Path dir, Identity identity, Disk disk) throws IOException {
        DamagedFiles.requireNoneHalfMoved(dir);
        return new Recovery(dir, identity, new LogLength.Noted(0, false), disk).scan(0);
    }

    private Findings scan(long durableRecords) throws IOException {
        final List<Map.Entry<Integer, Path>> segments = new ArrayList<>(SegmentFiles.list(dir, disk).entrySet());
        try {
            return scan(segments, durableRecords);
        } catch (LogCorruptException e) {
            for (final Map.Entry<Integer, Path> segment : segments) {
                SegmentFiles.requireInLog(segment.getValue());
            }
            throw e;
        }
    }

    private Findings scan(List<Map.Entry<Integer, Path>> segments, long durableRecords) throws IOException {
        segmentsInAll = segments.size();
        segmentsRead = segments.isEmpty() ? 0 : begin(segments);
        while (segmentsRead < segments.size()) {
            segmentsRead = scanSegment(segments, segmentsRead);
        }
        if (passedOver != null && !replay.mayBeginHere()) {
            throw passedOver;
        }
        if (nextRecordSeq <= durableRecords) {
            throw new LogCorruptException("the log in " + SegmentFiles.logDirectory(dir) + " ends at record "
                + (nextRecordSeq - 1) + " (entry " + replay.lastIndex() + "), but record " + durableRecords
                + " is known to have been durable"
                + (segments.isEmpty() ? "; if the log has a volume of its own, mount that before all else" : "")
                + REBUILD);
        }
        return findings(segments);
    }

    /**
     * Finds out from the oldest segment's header where the log begins now.
     *
     * @return the segment to begin with
     */
    private int begin(List<Map.Entry<Integer, Path>> segments) throws IOException {
        final Map.Entry<Integer, Path> oldest = segments.getFirst();
        try {
            final Optional<SegmentStart> start = SegmentStart.of(oldest, identity.storeId(), disk);
            if (start.isPresent() && start.get().recordSeq() > 1) {
                beginAt(start.get(), new LogCorruptException("the log begins at entry " + start.get().nextIndex()
                    + " (record " + start.get().recordSeq() + ") in " + oldest.getValue()
                    + ", and no record says that what was before may be missing" + REBUILD));
            }
            return 0;
        } catch (UnreadableException e) {
            return passOver(segments, 0, new LogCorruptException(e.getMessage()));
        }
    }

    private void beginAt(SegmentStart start, LogCorruptException why) {
        extents.clear();
        replay.beginAt(start.nextIndex());
        nextRecordSeq = start.recordSeq();
        lastCrc = start.prevCrc();
        passedOver = why;
    }

    /** Begins anew behind what cannot be read, in the same segment; false when nothing there says where it stands. */
    private boolean beginAtNextRecord(LogCorruptException why) {
        int payload = view.search(word, storeTag);
        while (payload != SegmentView.NONE) {
            final Optional<SegmentStart> start = SegmentStart.at(view.buffer(), view.at(payload));
            if (start.isPresent() && start.get().recordSeq() > nextRecordSeq && view.isFramed(payload)) {
                beginAt(start.get(), why);
                word = payload - SegmentView.WORD;
                begin = word;
                unproven = word;
                atHeader = false;
                return true;
            }
            payload = view.search(payload + 1, storeTag);
        }
        return false;
    }

    /**
     * Begins anew in a later segment.
     *
     * @return the segment to begin with
     */
    private int passOver(List<Map.Entry<Integer, Path>> segments, int i, LogCorruptException why) throws IOException {
        for (int next = i + 1; next < segments.size(); next++) {
            final Optional<SegmentStart> start =
                SegmentStart.ifReadable(segments.get(next), identity.storeId(), disk);
            if (start.isPresent() && start.get().recordSeq() > nextRecordSeq) {
                beginAt(start.get(), why);
                return next;
            }
        }
        throw why;
    }

    /** @return the segment in which the log goes on, or how many there are */
    private int scanSegment(List<Map.Entry<Integer, Path>> segments, int i) throws IOException {
        final int segment = segments.get(i).getKey();
        final Path file = segments.get(i).getValue();
        final long firstRecordSeq = nextRecordSeq;
        final int prevCrc = lastCrc;
        try (SegmentView opened = SegmentView.open(file, segment, disk)) {
            look(opened);
            // A log that is being written moves on while we look at it: what looked broken is looked at again, and is
            // broken if nothing has changed.
            long before = -1;
            while (true) {
                final Optional<SegmentStart> next = i + 1 < segments.size()
                    ? SegmentStart.of(segments.get(i + 1), identity.storeId(), disk) : Optional.empty();
                // What lies beyond where the next segment begins was dropped by a recovery.
                readRecords(next.map(SegmentStart::recordSeq).orElse(Long.MAX_VALUE));
                if (next.isPresent() && next.get().recordSeq() == nextRecordSeq) {
                    addExtent(firstRecordSeq, prevCrc);
                    return i + 1;
                }
                final OptionalLong proof = stopped && i + 1 == segments.size() ? OptionalLong.empty()
                    : proofOfDamage(segments, i);
                if (proof.isEmpty()) {
                    addExtent(firstRecordSeq, prevCrc);
                    return segments.size();
                }
                if (before == nextRecordSeq) {
                    final LogCorruptException why = broken(proof.getAsLong());
                    if (!beginAtNextRecord(why)) {
                        return passOver(segments, i, why);
                    }
                }
                before = nextRecordSeq;
                view.invalidateWindow();
            }
        } catch (UnreadableException e) {
            return passOver(segments, i, new LogCorruptException(e.getMessage()));
        }
    }

    private void look(SegmentView opened) {
        view = opened;
        storeTag = Records.storeTag(identity.storeId(), opened.segment());
        word = 0;
        begin = 0;
        unproven = 0;
        atHeader = true;
        hasContent = false;
        stopped = false;
    }

    private void addExtent(long firstRecordSeq, int prevCrc) {
        extents
            .add(new Extent(view.segment(), view.file(), firstRecordSeq, prevCrc, begin, unproven,
                Math.min(word, view.length()), hasContent));
    }

    private void readRecords(long untilRecordSeq) {
        int payload = view.payloadFrom(word);
        while (payload != SegmentView.NONE && nextRecordSeq < untilRecordSeq
            && view.isFramed(payload) && view.isRecord(payload)) {
            header.wrap(view.buffer(), view.at(payload));
            final boolean isOfSegment = (int) header.storeTag() == storeTag;
            if (isOfSegment || atHeader) { // any other may be what a client stored in the file's former use
                checkReadable(payload);
            }
            if (!isOfSegment || header.recordSeq() != nextRecordSeq
                || atHeader != (header.templateId() == SegmentHeaderDecoder.TEMPLATE_ID)) {
                return;
            }
            if ((int) header.prevCrc() != lastCrc) {
                throw new LogCorruptException("record " + nextRecordSeq + " in " + view.file() + " at " + payload
                    + String.format(Locale.ROOT, ": follows a record with checksum %08x, found %08x", header.prevCrc(),
                        lastCrc)
                    + REBUILD);
            }
            if (header.recordSeq() == header.durableSeq() + 1) { // the first one after a force
                unproven = payload - SegmentView.WORD;
            }
            apply(payload);
            if (++recordsSinceReport == RECORDS_PER_LOOK) {
                report();
            }
            lastCrc = (int) header.crc32c();
            nextRecordSeq++;
            atHeader = false;
            word = view.wordAfter(payload);
            payload = view.payloadFrom(word);
        }
    }

    /** A sound record that is not ours to read is no damage, and must not be dropped as a torn one. */
    private void checkReadable(int payload) {
        if (header.schemaId() != RecordHeaderDecoder.SCHEMA_ID
            || header.version() > Records.ENTRIES_VERSION) {
            throw new LogCorruptException(view.file() + " at " + payload + ": record of schema " + header.schemaId()
                + " version " + header.version() + ", this program reads schema " + RecordHeaderDecoder.SCHEMA_ID
                + " up to version " + Records.ENTRIES_VERSION + "; start the program that wrote it");
        }
        requirePossible(RecordBodies.isWellFormed(view.buffer(), view.at(payload)), payload);
        if (header.templateId() == SegmentHeaderDecoder.TEMPLATE_ID) {
            final SegmentHeaderDecoder owner = new SegmentHeaderDecoder()
                .wrap(view.buffer(), view.at(payload) + Records.HEADER, header.blockLength(), header.version());
            if (owner.clusterId() != identity.clusterId() || owner.nodeId() != identity.nodeId()
                || owner.storeId() != identity.storeId()) {
                throw new LogCorruptException(String.format(Locale.ROOT,
                    "%s belongs to cluster %x node %d store %x, this directory to cluster %x node %d store %x",
                    view.file(), owner.clusterId(), owner.nodeId(), owner.storeId(), identity.clusterId(),
                    identity.nodeId(), identity.storeId()) + REBUILD);
            }
        }
    }

    private void requirePossible(boolean holds, int payload) {
        if (!holds) {
            throw new LogCorruptException(view.file() + " at " + payload + ": record of kind " + header.templateId()
                + " with an impossible length or number" + REBUILD);
        }
    }

    private void apply(int payload) {
        final DirectBuffer buffer = view.buffer();
        final int record = view.at(payload);
        switch (header.templateId()) {
            case SegmentHeaderDecoder.TEMPLATE_ID -> replay.other();
            case EntryDecoder.TEMPLATE_ID, EntriesDecoder.TEMPLATE_ID -> {
                entries.wrap(buffer, record);
                do {
                    applyEntry(payload);
                } while (entries.next());
            }
            case TruncateDecoder.TEMPLATE_ID -> {
                requirePossible(Records.truncatedFrom(buffer, record) >= replay.firstIndex(), payload);
                replay.truncation(Records.truncatedFrom(buffer, record));
                hasContent = true;
            }
            case CompactionDecoder.TEMPLATE_ID -> {
                requirePossible(replay.reaches(Records.compactedTo(buffer, record)), payload);
                replay.compaction(Records.compactedTo(buffer, record), Records.compactedTerm(buffer, record),
                    IndexMap.location(view.segment(), payload));
                hasContent = true;
            }
            case ResetDecoder.TEMPLATE_ID -> {
                replay.reset(Records.resetTo(buffer, record), Records.resetTerm(buffer, record),
                    IndexMap.location(view.segment(), payload));
                hasContent = true;
            }
            case CloseDecoder.TEMPLATE_ID -> stopped = true;
            default -> throw new LogCorruptException(view.file() + " at " + payload + ": record of unknown kind "
                + header.templateId() + "; start the program that wrote it");
        }
    }

    private void applyEntry(int payload) {
        final long index = entries.index();
        if (index != replay.lastIndex() + 1) {
            throw new LogCorruptException("record " + nextRecordSeq + " in " + view.file() + " at " + payload
                + ": entry " + index + " follows entry " + replay.lastIndex() + REBUILD);
        }
        final long term = entries.term();
        replay.entry(index, term, IndexMap.location(view.segment(), payload));
        final byte kind = entries.kind();
        if (kind == RaftLog.CONFIGURATION) {
            replay.configuration(index, term, view.buffer(), entries.offset(), entries.length());
        } else if (kind > RaftLog.SESSION) {
            throw new LogCorruptException(view.file() + " at " + payload + ": entry " + index + " of unknown kind "
                + kind + "; start the program that wrote it");
        } else if (kind != RaftLog.NO_OP) {
            replay.command();
        }
        hasContent = true;
    }

    /** The sequence of a sound record beyond the break that knows the missing one to be durable. */
    private OptionalLong proofOfDamage(List<Map.Entry<Integer, Path>> segments, int i) throws IOException {
        final OptionalLong here = proofOfDamage(view, word);
        if (here.isPresent()) {
            return here;
        }
        for (final Map.Entry<Integer, Path> later : segments.subList(i + 1, segments.size())) {
            try (SegmentView opened = SegmentView.open(later.getValue(), later.getKey(), disk)) {
                final OptionalLong there = proofOfDamage(opened, 0);
                if (there.isPresent()) {
                    return there;
                }
            }
        }
        return OptionalLong.empty();
    }

    private OptionalLong proofOfDamage(SegmentView in, int from) {
        final int tag = Records.storeTag(identity.storeId(), in.segment());
        int at = in.search(from, tag);
        while (at != SegmentView.NONE) {
            header.wrap(in.buffer(), in.at(at));
            if (header.recordSeq() >= nextRecordSeq && header.durableSeq() >= nextRecordSeq) {
                return OptionalLong.of(header.recordSeq());
            }
            at = in.search(at + (int) Records.recordLength(in.buffer(), in.at(at)), tag);
        }
        return OptionalLong.empty();
    }

    private LogCorruptException broken(long provenBy) {
        final int payload = word + Integer.BYTES;
        final String found;
        if (!view.fits(payload)) {
            found = "no record";
        } else if (view.isRecord(payload)) {
            found = "a record that does not fit here";
        } else {
            final int expected = view.computedCrc(payload);
            found = String.format(Locale.ROOT, "checksum %08x, expected %08x",
                Records.storedCrc(view.buffer(), view.at(payload)), expected);
        }
        return new LogCorruptException("entry " + (replay.lastIndex() + 1) + " (record " + nextRecordSeq + ") in "
            + view.file() + " at " + payload + " is damaged or missing: found " + found + ", but record " + provenBy
            + " was written when it was durable" + REBUILD);
    }

    private Findings findings(List<Map.Entry<Integer, Path>> segments) {
        // Asked before a run that wrote nothing is forgotten: it may have held entries in its memory.
        final boolean endsWithCleanStop =
            segments.isEmpty() || (stopped && view.segment() == segments.getLast().getKey());
        // A run that wrote nothing leaves a segment with a header only: forget it, or every restart would add one.
        while (!extents.isEmpty() && !extents.getLast().hasContent) {
            final Extent empty = extents.removeLast();
            nextRecordSeq = empty.firstRecordSeq;
            lastCrc = empty.prevCrc;
        }
        replay.dropWhatIsNotNeeded();
        while (!extents.isEmpty() && extents.getFirst().segment < replay.firstSegment()) {
            extents.removeFirst();
        }
        final SegmentTable kept = new SegmentTable();
        final SortedMap<Path, Integer> ends = new TreeMap<>();
        for (final Extent extent : extents) {
            kept.add(extent.segment, extent.file, extent.end);
            ends.put(extent.file, extent.end);
        }
        final List<Path> obsolete = new ArrayList<>();
        for (final Map.Entry<Integer, Path> segment : segments) {
            if (!ends.containsKey(segment.getValue())) {
                obsolete.add(segment.getValue());
            }
        }
        final int lastSegment = segments.isEmpty() ? 0 : segments.getLast().getKey();
        return new Findings(new Recovered(kept, lastSegment, replay.firstIndex(), replay.baseTerm(), replay.lastIndex(),
            nextRecordSeq - 1, lastCrc, replay.terms(), replay.indexMap(), replay.configurations(),
            replay.neededFrom(), replay.hasCommands()), ends, obsolete, unproven(), endsWithCleanStop);
    }

    /** Returns the ranges that may be only in the page cache: all after the records that were noted as durable. */
    private List<Unproven> unproven() {
        final List<Unproven> found = new ArrayList<>();
        final Iterator<Extent> newestFirst = extents.descendingIterator();
        long next = nextRecordSeq;
        while (newestFirst.hasNext() && next - 1 > noted.proven()) {
            final Extent extent = newestFirst.next();
            final boolean inPart = extent.firstRecordSeq <= noted.proven();
            found.add(new Unproven(extent.file, inPart ? extent.unproven : extent.begin, extent.end));
            next = extent.firstRecordSeq;
        }
        return found;
    }

    private void report() {
        recordsSinceReport = 0;
        final long now = System.nanoTime();
        if (now - reportedNanos > REPORT_NANOS) {
            reportedNanos = now;
            LOGGER.log(System.Logger.Level.INFO, "reading the log in " + dir + ": segment " + (segmentsRead + 1)
                + " of " + segmentsInAll + ", entry " + replay.lastIndex() + ", "
                + TimeUnit.NANOSECONDS.toSeconds(now - startNanos) + " s");
        }
    }
}
