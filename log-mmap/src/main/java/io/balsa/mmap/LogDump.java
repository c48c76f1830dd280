package io.balsa.mmap;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;

import io.balsa.mmap.internal.directory.NodeFolder;
import io.balsa.mmap.internal.directory.VoteFile;
import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.disk.RealDisk;
import io.balsa.mmap.internal.recovery.Recovered;
import io.balsa.mmap.internal.recovery.Recovery;
import io.balsa.mmap.internal.segment.CommandText;
import io.balsa.mmap.internal.segment.RecordBodies;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentFiles;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.internal.segment.SessionText;
import io.balsa.mmap.internal.segment.TimeText;
import io.balsa.mmap.internal.segment.UnreadableException;
import io.balsa.mmap.record.CloseDecoder;
import io.balsa.mmap.record.CompactionDecoder;
import io.balsa.mmap.record.RecordHeaderDecoder;
import io.balsa.mmap.record.ResetDecoder;
import io.balsa.mmap.record.SegmentHeaderDecoder;
import io.balsa.mmap.record.TruncateDecoder;
import io.balsa.mmap.shared.tools.DumpQuery;
import io.balsa.mmap.shared.tools.MembershipText;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Storage.Identity;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Lists the records in a node's directory, damaged ones included. It takes no lock and changes nothing, so it may be
 * used beside a running node, whose newest records it may miss.
 */
@NullMarked
public final class LogDump {
    private static final int PAGE = 4096;
    /** The most characters that are shown of a command, unless its entry is asked for. */
    private static final int EXCERPT = 200;
    /** Tells a search for a time from one for a number, whose digits many times contain too. */
    private static final Pattern PART_OF_TIME = Pattern.compile("\\d[:-]\\d\\d");

    private final Consumer<String> lines;
    private final Disk disk;
    private final DumpQuery query;
    private final RecordHeaderDecoder header = new RecordHeaderDecoder();
    private final SessionText ownSessions = new SessionText();
    private final RecordEntries entries = new RecordEntries();
    /**
     * Whether a needed entry, one from {@code firstNeeded} on, has been seen. Invalid bytes before the first one are
     * freed space, and no damage.
     */
    private boolean needed;
    private long firstNeeded;
    /** Empty if the log is damaged. */
    private Optional<Recovered> log = Optional.empty();
    /** The date of the last time entry that was read and has one. */
    private Optional<String> date = Optional.empty();
    private boolean found;

    private LogDump(DumpQuery query, Consumer<String> lines, Disk disk) {
        this.query = query;
        this.lines = lines;
        this.disk = disk;
    }

    /**
     * Dumps the vote file in one line and every record in one line, in the order they were written. A record of
     * several entries gets a line for each. Times are in UTC.
     *
     * @param dir   a node's directory
     * @param lines takes each line as it is read
     * @throws RaftException when the directory cannot be read at all
     */
    public static void dump(Path dir, Consumer<String> lines) {
        dump(dir, lines, RealDisk.REAL);
    }

    static void dump(Path dir, Consumer<String> lines, Disk disk) {
        new LogDump(plain(OptionalLong.empty()), lines, disk).dump(dir);
    }

    /**
     * Dumps the records of one entry, each with its whole command. Where there are several, the last one counts. A
     * warning precedes them if the log is damaged.
     *
     * @return whether a record of that entry was found, even one that a truncation or compaction has since dropped
     * @throws RaftException when the directory cannot be read at all
     */
    public static boolean dumpEntry(Path dir, long index, Consumer<String> lines) {
        return dump(dir, plain(OptionalLong.of(index)), lines);
    }

    private static DumpQuery plain(OptionalLong index) {
        return new DumpQuery(index, Optional.empty(), command -> Optional.empty());
    }

    /**
     * Dumps what {@code query} asks for, and returns whether its index or text has selected an entry.
     *
     * @hidden
     */
    public static boolean dump(Path dir, DumpQuery query, Consumer<String> lines) {
        final LogDump dump = new LogDump(query, lines, RealDisk.REAL);
        dump.dump(dir);
        return dump.found;
    }

    private void dump(Path dir) {
        NodeFolder.require(dir);
        try {
            final VoteFile.Slot slot = VoteFile.read(dir, disk);
            final Identity identity = slot.identity();
            list("vote: cluster " + Long.toHexString(identity.clusterId()) + " node " + identity.nodeId()
                + " store " + Long.toHexString(identity.storeId()) + " " + standing(identity) + " term "
                + slot.currentTerm() + " votedFor "
                + (slot.votedFor() == VoteFile.NOBODY ? "nobody" : Integer.toString(slot.votedFor())) + " boot "
                + slot.bootCounter() + " durableRecords " + slot.durableRecords());
            findFirstNeeded(dir, slot);
            for (final Map.Entry<Integer, Path> segment : SegmentFiles.list(dir, disk).entrySet()) {
                try (SegmentView view = SegmentView.open(segment.getValue(), segment.getKey(), disk)) {
                    final int tag = Records.storeTag(slot.identity().storeId(), segment.getKey());
                    dump(view, tag);
                }
            }
        } catch (NoSuchFileException e) {
            throw new RaftException("directory " + dir + " was changed while it was read; run this again", e);
        } catch (IOException e) {
            throw new RaftException("directory " + dir + " cannot be read: "
                + FileFailures.explain(e, "check its path and rights"), e);
        }
    }

    /** In a log that is damaged or unreadable, all invalid bytes are shown as damage. */
    private void findFirstNeeded(Path dir, VoteFile.Slot slot) {
        try {
            log = Optional.of(Recovery.scan(dir, slot, disk).recovered());
            firstNeeded = log.get().firstIndex();
        } catch (LogCorruptException | IOException damaged) {
            needed = true; // nobody can say
            if (!query.isWhole()) {
                lines.accept("warning: the log is damaged, or was changed while it was read, so entries may be missing"
                    + " here and truncated ones listed; check it with `balsa log verify`");
            }
        }
    }

    private static String standing(Identity identity) {
        final String standing = switch (identity.standing()) {
            case VOTER -> "voter";
            case FOLLOWER -> "non-voter";
            case REBUILDING -> "rebuilding";
            case VOTE_LOST -> "rebuilding, vote lost";
            case JOINING -> "joining";
        };
        return switch (identity.durability()) {
            case FORCED -> standing;
            case MEMORY_QUORUM -> standing + ", memory quorum";
        };
    }

    /** Lists a segment's name and records, whose store tag should be {@code tag}. */
    private void dump(SegmentView view, int tag) throws IOException {
        list("segment " + view.segment() + " " + view.file() + " " + view.length() + " bytes");
        int from = 0;
        int step = SegmentView.WORD;
        while (from < view.length()) {
            try {
                dump(view, tag, from == 0 ? view.firstPayload() : view.search(from, tag));
                return;
            } catch (UnreadableException e) {
                tell(e.position(), "cannot be read: " + e.why());
                // The steps double, because a disk may take seconds to fail each read.
                from = BitUtil.align(e.position() + 1, PAGE) + step;
                step = 2 * step + PAGE;
            }
        }
    }

    /** Lists the records from the file offset {@code first} on. */
    private void dump(SegmentView view, int tag, int first) throws IOException {
        int payload = first;
        boolean isOwnSegment = false;
        while (payload != SegmentView.NONE) {
            if (!view.isRecord(payload)) {
                SegmentFiles.requireInLog(view.file());
                tell(payload, needed ? "damaged" : "given back from here on");
                payload = view.search(payload, tag);
            } else if (isOwnSegment && Records.storedTag(view.buffer(), view.at(payload)) != tag) {
                SegmentFiles.requireInLog(view.file());
                tell(payload, "left from the file's former use, or foreign");
                payload = view.search(payload, tag);
            } else {
                final int record = view.at(payload);
                isOwnSegment = Records.storedTag(view.buffer(), record) == tag;
                dumpRecord(view.buffer(), record, payload, tag);
                final int word = payload + (int) Records.recordLength(view.buffer(), record);
                final int next = view.payloadFrom(word + 3 & ~3);
                payload = next == SegmentView.NONE ? view.search(word, tag) : next;
                if (payload != next) {
                    tell(word, (needed ? "nothing sound" : "given back") + " up to " + payload);
                }
            }
        }
    }

    /** The record lies at the offset {@code record} in {@code buffer}, and at {@code place} in the file. */
    private void dumpRecord(DirectBuffer buffer, int record, int place, int tag) {
        header.wrap(buffer, record);
        final boolean isOwn = (int) header.storeTag() == tag;
        final String chain = String.format(Locale.ROOT, "record %d crc %08x prev %08x durable %d%s ",
            header.recordSeq(), header.crc32c(), header.prevCrc(), header.durableSeq(), isOwn ? "" : " foreign");
        if (!RecordBodies.isWellFormed(buffer, record)) {
            tell(place, chain + "kind " + header.templateId() + " with an impossible length or number");
        } else if (RecordEntries.areIn(buffer, record)) {
            entries.wrap(buffer, record);
            final SessionText sessions = isOwn ? ownSessions : new SessionText();
            do {
                if (entries.kind() == RaftLog.SESSION) {
                    sessions.read(entries.index(), entries.term(), entries.buffer(), entries.offset(),
                        entries.length());
                }
                needed |= entries.index() >= firstNeeded;
                if (query.isWhole()) {
                    tell(place, chain + entry(sessions, EXCERPT));
                } else if (isOwn) {
                    select(chain, sessions);
                }
            } while (entries.next());
        } else {
            tell(place, chain + other(buffer, record));
        }
    }

    /** Describes a record without entries, at the buffer offset {@code payload}. {@code header} must wrap it. */
    private String other(DirectBuffer buffer, int payload) {
        return switch (header.templateId()) {
            case SegmentHeaderDecoder.TEMPLATE_ID -> segmentHeader(buffer, payload);
            case TruncateDecoder.TEMPLATE_ID -> "truncate from " + Records.truncatedFrom(buffer, payload);
            case CompactionDecoder.TEMPLATE_ID -> "compaction up to index " + Records.compactedTo(buffer, payload)
                + " term " + Records.compactedTerm(buffer, payload);
            case ResetDecoder.TEMPLATE_ID -> "reset to index " + Records.resetTo(buffer, payload) + " term "
                + Records.resetTerm(buffer, payload);
            case CloseDecoder.TEMPLATE_ID -> "close at index " + new CloseDecoder()
                .wrap(buffer, payload + Records.HEADER, header.blockLength(), header.version()).lastIndex();
            default -> "kind " + header.templateId() + " unknown to this version";
        };
    }

    /** Lists the current entry if the query asks for it. A search adds the date, and leaves out truncated entries. */
    private void select(String chain, SessionText sessions) {
        if (query.index().isPresent()) {
            if (query.index().getAsLong() == entries.index()) {
                found = true;
                lines.accept(chain + entry(sessions, Integer.MAX_VALUE));
            }
        } else if (!isTruncated()) {
            final boolean isTime = entries.kind() == RaftLog.TIME;
            date = isTime ? TimeText.of(entries.buffer(), entries.offset(), entries.length()) : date;
            if (matches(sessions, query.text().orElseThrow().toLowerCase(Locale.ROOT))) {
                found = true;
                lines.accept(entry(sessions, EXCERPT) + (isTime ? "" : date.map(", after "::concat).orElse("")));
            }
        }
    }

    private boolean isTruncated() {
        return log.filter(kept -> entries.index() >= kept.firstIndex()
            && (entries.index() > kept.lastIndex() || kept.terms().termOf(entries.index()) != entries.term()))
            .isPresent();
    }

    /** A command that is shown in hexadecimal is also searched as UTF-8. A time also finds the entries after it. */
    private boolean matches(SessionText sessions, String lowerCase) {
        if (date.filter(time -> time.toLowerCase(Locale.ROOT).contains(lowerCase)).isPresent()
            && PART_OF_TIME.matcher(lowerCase).find()) {
            return true;
        }
        final String content = content(sessions, Integer.MAX_VALUE);
        return content.toLowerCase(Locale.ROOT).contains(lowerCase) || (content.contains("h'") && entries.buffer()
            .getStringWithoutLengthUtf8(entries.offset(), entries.length()).toLowerCase(Locale.ROOT)
            .contains(lowerCase));
    }

    private String entry(SessionText sessions, int longest) {
        return "entry index " + entries.index() + " term " + entries.term() + " " + kind(entries.kind()) + " "
            + entries.length() + " bytes" + members() + content(sessions, longest);
    }

    private String content(SessionText sessions, int longest) {
        return switch (entries.kind()) {
            case RaftLog.SESSION -> ", " + sessions.show(entries.buffer(), entries.offset(), entries.length(), longest);
            case RaftLog.TIME ->
                ", " + TimeText.of(entries.buffer(), entries.offset(), entries.length()).orElse("date unknown");
            case RaftLog.COMMAND -> command(longest);
            default -> "";
        };
    }

    private String command(int longest) {
        return query.words().apply(new UnsafeBuffer(entries.buffer(), entries.offset(), entries.length()))
            .map(words -> ": " + CommandText.cut(words, longest)).orElseGet(() -> query.isWhole() ? ""
                : ": " + CommandText.of(entries.buffer(), entries.offset(), entries.length(), longest));
    }

    private String members() {
        if (entries.kind() != RaftLog.CONFIGURATION) {
            return "";
        }
        try {
            return ", " + MembershipText.of(Membership.decode(entries.buffer(), entries.offset(), entries.length()));
        } catch (RaftException ofAnotherVersion) {
            return ", " + ofAnotherVersion.getMessage();
        }
    }

    private String segmentHeader(DirectBuffer buffer, int payload) {
        final SegmentHeaderDecoder begin = new SegmentHeaderDecoder()
            .wrap(buffer, payload + Records.HEADER, header.blockLength(), header.version());
        return "segment header segment " + begin.segment() + " cluster " + Long.toHexString(begin.clusterId())
            + " node " + begin.nodeId() + " store " + Long.toHexString(begin.storeId()) + " next index "
            + begin.nextIndex();
    }

    private void tell(int place, String what) {
        list(String.format(Locale.ROOT, "  %10d %s", place, what));
    }

    private void list(String line) {
        if (query.isWhole()) {
            lines.accept(line);
        }
    }

    private static String kind(byte kind) {
        return switch (kind) {
            case RaftLog.NO_OP -> "no-op";
            case RaftLog.COMMAND -> "command";
            case RaftLog.CONFIGURATION -> "configuration";
            case RaftLog.TIME -> "time";
            case RaftLog.SESSION -> "session";
            default -> "kind " + kind;
        };
    }
}
