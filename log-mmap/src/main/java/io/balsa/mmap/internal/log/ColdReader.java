package io.balsa.mmap.internal.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

import io.balsa.mmap.internal.disk.Disk;
import io.balsa.mmap.internal.segment.IndexMap;
import io.balsa.mmap.internal.segment.RecordBodies;
import io.balsa.mmap.internal.segment.RecordEntries;
import io.balsa.mmap.internal.segment.Records;
import io.balsa.mmap.internal.segment.SegmentSpace;
import io.balsa.mmap.internal.segment.SegmentView;
import io.balsa.mmap.internal.segment.UnreadableException;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftLog.EntryConsumer;
import io.balsa.raft.spi.StorageException;

/**
 * Reads entries that are no longer in memory from the segments, and verifies each record. Keeps a few windows into the
 * files open and remembers where the last few reads ended, so that followers which catch up side by side read on in
 * sequence. Such an end is called a <i>cursor</i>; a read without one begins at an {@linkplain IndexMap anchor}.
 *
 * <p>Belongs to the loop thread.
 */
public final class ColdReader implements AutoCloseable {
    private static final int VIEWS = 8;
    private static final int CURSORS = 8;
    private static final long NO_INDEX = -1;
    private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final IndexMap indexMap;
    private final IntFunction<Path> fileOf;
    private final long storeId;
    private final Disk disk;
    private final SegmentView[] views = new SegmentView[VIEWS];
    private final long[] lastUse = new long[VIEWS];
    /** Counts the calls of {@code viewOf}; {@code lastUse} holds its value at each window's last use. */
    private long uses;
    /** The value of {@code uses} that {@code dropUnused} saw last, and has seen since {@code seenNanos}. */
    private long usesSeen;
    private long seenNanos;
    private long usesAtShrink;
    private final long[] cursorIndex = new long[CURSORS];
    private final long[] cursorLocation = new long[CURSORS];
    private int nextCursor;

    // These fields hold the current entry of a read; payload and nextWord are offsets in its segment's file.
    private long index;
    /** The number, in the index map, of the last anchor that the read has reached. */
    private int anchor;
    private int payload;
    /** The offset behind the current record, where the next frame's length word lies. */
    private int nextWord;
    private final RecordEntries entries = new RecordEntries();
    private SegmentView view;

    /** Creates a reader. {@code fileOf} maps a segment's number to its file. */
    public ColdReader(IndexMap indexMap, IntFunction<Path> fileOf, long storeId, Disk disk) {
        this.indexMap = indexMap;
        this.fileOf = fileOf;
        this.storeId = storeId;
        this.disk = disk;
        forgetCursors();
    }

    /**
     * Passes the entries {@code firstIndex} to {@code lastIndex}, which must be in the index map, to {@code consumer}
     * until it declines one.
     *
     * @return the last index that {@code consumer} accepted, or {@code firstIndex - 1}
     * @throws StorageException when an entry cannot be read
     */
    public long read(long firstIndex, long lastIndex, EntryConsumer consumer) {
        try {
            return walk(firstIndex, lastIndex, consumer);
        } catch (UnreadableException e) {
            throw new StorageException("entry " + index + ": " + e.getMessage(), e);
        } catch (StorageException e) {
            dropAll(); // A window may have lost its channel, and the next attempt may need these descriptors.
            throw e;
        }
    }

    private long walk(long firstIndex, long lastIndex, EntryConsumer consumer) {
        anchor = indexMap.anchorBefore(firstIndex);
        final int cursor = cursorBefore(firstIndex);
        if (cursor >= 0 && indexMap.anchorIndex(anchor) < firstIndex) {
            begin(cursorIndex[cursor], cursorLocation[cursor]);
        } else {
            begin(indexMap.anchorIndex(anchor), indexMap.anchorLocation(anchor));
        }
        while (index < firstIndex) {
            step();
        }
        long consumed = firstIndex - 1;
        while (consumer.onEntry(index, entries.term(), entries.kind(), view.buffer(), entries.offset(),
            entries.length())) {
            consumed = index;
            if (index == lastIndex) {
                break;
            }
            step();
        }
        saveCursor(cursor, index, IndexMap.location(view.segment(), payload));
        return consumed;
    }

    /** Forgets where earlier reads ended. A truncation requires this, since it changes what follows those entries. */
    void forgetCursors() {
        Arrays.fill(cursorIndex, NO_INDEX);
    }

    /**
     * Closes the windows into the segments before {@code segment}, because a deleted file keeps its space while it is
     * open.
     */
    void dropBefore(int segment) {
        forgetCursors();
        for (int i = 0; i < VIEWS; i++) {
            if (views[i] != null && views[i].segment() < segment) {
                views[i].close();
                views[i] = null;
                lastUse[i] = 0;
            }
        }
    }

    /**
     * Closes all windows after a second without a read. The caller must poll it: the second begins at the first call
     * after the last read.
     */
    void dropUnused(long nowNanos) {
        if (uses != usesSeen) {
            usesSeen = uses;
            seenNanos = nowNanos;
        } else if (view != null && nowNanos - seenNanos >= UNUSED_NANOS) {
            dropAll();
        }
    }

    /** Returns by how much long entries have enlarged the windows. */
    long grownBytes() {
        long bytes = 0;
        for (int i = 0; view != null && i < VIEWS; i++) {
            bytes += views[i] == null ? 0 : views[i].grownBytes();
        }
        return bytes;
    }

    /** Closes all windows if a window is enlarged and there was no read since the last call. */
    void shrink() {
        if (uses == usesAtShrink && grownBytes() > 0) {
            dropAll();
        }
        usesAtShrink = uses;
    }

    private void dropAll() {
        view = null;
        dropBefore(Integer.MAX_VALUE);
    }

    private void step() {
        index++;
        if (anchor + 1 < indexMap.size() && indexMap.anchorIndex(anchor + 1) == index) {
            anchor++;
            advanceTo(indexMap.anchorLocation(anchor));
        } else if (!entries.next()) {
            enterNext();
        }
    }

    /** Starts a read at the entry {@code atIndex}, which lies in the record at {@code location}. */
    private void begin(long atIndex, long location) {
        index = atIndex;
        payload = IndexMap.payload(location);
        view = viewOf(IndexMap.segment(location));
        enter();
    }

    private void advanceTo(long location) {
        if (location == IndexMap.location(view.segment(), payload) && entries.next()) {
            return;
        }
        payload = IndexMap.payload(location);
        if (view.segment() != IndexMap.segment(location)) {
            view = viewOf(IndexMap.segment(location));
        }
        enter();
    }

    /** Moves to the entry {@code index} in the record at {@code payload}. */
    private void enter() {
        if (!findEntry()) {
            view.invalidateWindow(); // what the window holds may be older than the entry
            if (!findEntry()) {
                throw damaged(problem());
            }
        }
    }

    private void enterNext() {
        payload = view.payloadFrom(nextWord);
        if (payload == SegmentView.NONE || !findEntry()) {
            view.invalidateWindow();
            payload = view.payloadFrom(nextWord);
            if (payload == SegmentView.NONE) {
                payload = nextWord + SegmentView.WORD;
                throw damaged("the file ends before it");
            }
            enter();
        }
    }

    /** Moves to the entry {@code index}. Returns false if the record at {@code payload} is invalid or lacks it. */
    private boolean findEntry() {
        if (!view.isRecord(payload) || !isHeaderOfEntries()
            || !RecordBodies.isWellFormed(view.buffer(), view.at(payload))) {
            return false;
        }
        entries.wrap(view.buffer(), view.at(payload));
        if (index < entries.index() || index > entries.lastIndex()) {
            return false;
        }
        while (entries.index() < index) {
            entries.next();
        }
        nextWord = SegmentSpace.fileEnd(payload + (int) Records.recordLength(view.buffer(), view.at(payload)));
        return true;
    }

    /**
     * Returns whether the record at {@code payload} holds entries and has this segment's tag. The tag excludes stale
     * records in a reused file, which may have the same indexes.
     */
    private boolean isHeaderOfEntries() {
        final int record = view.at(payload);
        return Records.storedTag(view.buffer(), record) == Records.storeTag(storeId, view.segment())
            && RecordEntries.areIn(view.buffer(), record);
    }

    private String problem() {
        if (!view.fits(payload) || view.isRecord(payload) || !isHeaderOfEntries()) {
            return "no entry where it was written";
        }
        final int expected = view.computedCrc(payload);
        return String.format(Locale.ROOT, "checksum %08x, expected %08x",
            Records.storedCrc(view.buffer(), view.at(payload)), expected);
    }

    /** Returns the slot of a cursor at {@code firstIndex} or at the entry before it, or -1 if there is none. */
    private int cursorBefore(long firstIndex) {
        for (int i = 0; i < CURSORS; i++) {
            if (cursorIndex[i] == firstIndex - 1 || cursorIndex[i] == firstIndex) {
                return i;
            }
        }
        return -1;
    }

    /** A negative {@code cursor} stands for the next slot in turn. */
    private void saveCursor(int cursor, long atIndex, long location) {
        final int slot = cursor >= 0 ? cursor : Math.floorMod(nextCursor++, CURSORS);
        cursorIndex[slot] = atIndex;
        cursorLocation[slot] = location;
    }

    /** Returns a window into {@code segment} for {@code payload}. */
    private SegmentView viewOf(int segment) {
        uses++;
        int victim = 0;
        for (int i = 0; i < VIEWS; i++) {
            if (views[i] != null && views[i].segment() == segment && views[i].isInWindow(payload)) {
                lastUse[i] = uses;
                return views[i];
            }
            if (lastUse[i] < lastUse[victim]) {
                victim = i;
            }
        }
        final Path file = fileOf.apply(segment);
        final SegmentView opened;
        try {
            opened = SegmentView.open(file, segment, disk);
        } catch (IOException e) {
            throw new StorageException(file + ": cannot be read: "
                + FileFailures.explain(e, "stop this node and check the disk"), e);
        }
        if (views[victim] != null) {
            views[victim].close();
        }
        views[victim] = opened;
        lastUse[victim] = uses;
        return opened;
    }

    private LogCorruptException damaged(String what) {
        return new LogCorruptException("entry " + index + " in " + view.file() + " at " + payload + ": " + what
            + "; stop this node and start it with BalsaNode.rebuild(true)");
    }

    @Override
    public void close() {
        for (int i = 0; i < VIEWS; i++) {
            if (views[i] != null) {
                views[i].close();
                views[i] = null;
            }
        }
    }
}
