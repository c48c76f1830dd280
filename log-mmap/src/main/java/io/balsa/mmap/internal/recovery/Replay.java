package io.balsa.mmap.internal.recovery;

import io.balsa.mmap.internal.segment.IndexMap;
import io.balsa.mmap.internal.segment.TermRuns;
import org.agrona.DirectBuffer;

/** Does again in memory what the records of a log say, in the order they were written. */
final class Replay {
    private TermRuns terms = new TermRuns();
    private IndexMap indexMap = new IndexMap();
    private RecoveredConfigurations configurations = new RecoveredConfigurations();
    private long lastIndex;
    // Entries up to here may lie in segments that were not read.
    private long missing;
    private long baseIndex;
    private long baseTerm;
    private int baseSegment;
    private long baseLocation;
    private long firstCommand;

    /** Begins in the middle of the log, where {@code nextIndex} would have been appended next. */
    void beginAt(long nextIndex) {
        terms = new TermRuns();
        indexMap = new IndexMap();
        configurations = new RecoveredConfigurations();
        lastIndex = nextIndex - 1;
        missing = lastIndex;
        baseIndex = 0;
        baseTerm = 0;
        baseSegment = 0;
        baseLocation = 0;
        firstCommand = 0;
    }

    void entry(long index, long term, long location) {
        lastIndex = index;
        terms.add(index, term);
        indexMap.add(index, location);
    }

    /** Notes that the last entry is neither a no-op nor a membership. */
    void command() {
        firstCommand = firstCommand == 0 ? lastIndex : firstCommand;
    }

    /** The last entry names the members, in these bytes. */
    void configuration(long index, long term, DirectBuffer buffer, int offset, int length) {
        configurations.add(index, term, buffer, offset, length);
    }

    void truncation(long fromIndex) {
        lastIndex = Math.min(lastIndex, fromIndex - 1);
        // What was missing and is truncated is missed no more.
        missing = Math.min(missing, lastIndex);
        firstCommand = firstCommand < fromIndex ? firstCommand : 0;
        terms.truncateFrom(fromIndex);
        indexMap.truncateFrom(fromIndex);
        configurations.truncateFrom(fromIndex);
    }

    /** Entries up to this one may be missing, says a record at {@code location}. */
    void compaction(long index, long term, long location) {
        base(index, term, location);
        indexMap.breakRun();
    }

    /** All entries are void and the log goes on behind this one, says a record at {@code location}. */
    void reset(long index, long term, long location) {
        truncation(1);
        lastIndex = index;
        base(index, term, location);
    }

    private void base(long index, long term, long location) {
        baseIndex = index;
        baseTerm = term;
        baseSegment = IndexMap.segment(location);
        baseLocation = location;
    }

    /** Whether this entry is in the log, or is the last one that was compacted away. */
    boolean reaches(long index) {
        return index >= baseIndex && index <= lastIndex;
    }

    /** Something else than an entry lies here. */
    void other() {
        indexMap.breakRun();
    }

    /** Forgets what is not needed any more; to be called once, at the end. */
    void dropWhatIsNotNeeded() {
        terms.dropBefore(firstIndex());
        indexMap.dropBefore(firstIndex());
        configurations.dropBefore(firstIndex());
    }

    /** Whether a record says that every entry which was not read may be missing. */
    boolean mayBeginHere() {
        return baseSegment > 0 && missing <= baseIndex;
    }

    /** Segments before this one hold nothing that is needed. */
    int firstSegment() {
        return indexMap.isEmpty() ? baseSegment
            : Math.min(baseSegment, IndexMap.segment(indexMap.anchorLocation(indexMap.firstAnchor())));
    }

    /** What lies before this place is not needed; 0 where the log was never compacted. */
    long neededFrom() {
        return indexMap.isEmpty() ? baseLocation
            : Math.min(baseLocation, indexMap.anchorLocation(indexMap.firstAnchor()));
    }

    long firstIndex() {
        return baseIndex + 1;
    }

    boolean hasCommands() {
        return firstCommand > 0;
    }

    long baseTerm() {
        return baseTerm;
    }

    long lastIndex() {
        return lastIndex;
    }

    TermRuns terms() {
        return terms;
    }

    IndexMap indexMap() {
        return indexMap;
    }

    RecoveredConfigurations configurations() {
        return configurations;
    }
}
