package io.balsa.mmap.internal.recovery;

import io.balsa.mmap.internal.segment.IndexMap;
import io.balsa.mmap.internal.segment.SegmentTable;
import io.balsa.mmap.internal.segment.TermRuns;

/**
 * What a log was found to hold.
 *
 * @param segments      the segments that hold it
 * @param lastSegment   the highest segment number used, 0 when there is none
 * @param firstIndex    of the first entry that is still needed
 * @param baseTerm      of the entry before it, 0 when there never was one
 * @param lastIndex     of the last entry, {@code firstIndex - 1} when there is none
 * @param lastRecordSeq of the last record that counts
 * @param lastCrc       its checksum
 * @param configurations the entries from {@code firstIndex} on that name the members
 * @param neededFrom    the place before which the files hold nothing that is needed
 * @param hasCommands   whether an entry was read that is neither a no-op nor a membership
 */
public record Recovered(SegmentTable segments, int lastSegment, long firstIndex, long baseTerm, long lastIndex,
                        long lastRecordSeq, int lastCrc, TermRuns terms, IndexMap indexMap,
                        RecoveredConfigurations configurations, long neededFrom, boolean hasCommands) {
}
