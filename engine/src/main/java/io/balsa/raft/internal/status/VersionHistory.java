package io.balsa.raft.internal.status;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Knows at which index the group reached each {@linkplain io.balsa.raft.spi.Versioned version}. Only the loop writes.
 *
 * <p>The configurations begin at the snapshot, but the feed and newcomers are also served the log before it. So the
 * entry of a raise names the former version too. The first membership of a group is no raise: no command precedes it,
 * so its version counts from index 0.
 */
public final class VersionHistory {
    /** The layout of a {@link Membership} that has a version. */
    private static final int FORMAT = 4;
    private static final int VERSION_OFFSET = 4;
    private static final int FORMER_OFFSET = 6;

    private record Step(long index, int version) {
    }

    /** Rises in index and version, and includes uncommitted raises. It is replaced as a whole. */
    private volatile List<Step> steps = List.of(new Step(0, 0));
    /** A gap in the log may hide raises before this index. */
    private volatile long knownFromIndex;
    private final AtomicLong commitIndex = new AtomicLong();
    private volatile int committed;
    private boolean hasRecoveredEntry;

    /** Returns the log entry that puts {@code next} in the place of {@code present}. */
    public static byte[] entryOf(Membership present, Membership next) {
        final byte[] bytes = next.encode();
        if (next.version() > present.version() && present.level() > Levels.FIRST) {
            new UnsafeBuffer(bytes).putShort(FORMER_OFFSET, (short) present.version(), ByteOrder.LITTLE_ENDIAN);
        }
        return bytes;
    }

    /** Takes the next membership entry of the recovered log, even one before the snapshot. */
    public void onRecovered(long index, DirectBuffer entry, int offset, int length) {
        final boolean hasVersion = length >= FORMER_OFFSET + Short.BYTES && entry.getByte(offset) == FORMAT;
        if (!hasRecoveredEntry) {
            hasRecoveredEntry = true;
            add(0, hasVersion ? versionIn(entry, offset + FORMER_OFFSET) : 0);
        }
        add(index, hasVersion ? versionIn(entry, offset + VERSION_OFFSET) : 0);
    }

    private static int versionIn(DirectBuffer entry, int offset) {
        return Short.toUnsignedInt(entry.getShort(offset, ByteOrder.LITTLE_ENDIAN));
    }

    /** Ends the recovery of a log that follows {@code baseIndex}. {@code newestVersion} is that of its end. */
    public void endRecovery(long baseIndex, int newestVersion) {
        if (!hasRecoveredEntry) {
            add(0, newestVersion);
        }
        knownFromIndex = baseIndex;
    }

    /** Follows the log's newest membership, which an append, a truncation or a snapshot has put at {@code index}. */
    public void onConfigured(long index, Membership before, Membership now) {
        if (now.version() != before.version()) {
            final List<Step> kept = steps.stream().filter(step -> step.version <= now.version()).toList();
            steps = kept.isEmpty() ? List.of(new Step(0, now.version())) : kept;
            add(before.level() == Levels.FIRST ? 0 : index, now.version());
        }
    }

    private void add(long index, int version) {
        if (version > steps.getLast().version) {
            final List<Step> longer = new ArrayList<>(index == 0 ? List.of() : steps);
            longer.add(new Step(index, version));
            steps = List.copyOf(longer);
        }
    }

    /** Records that a snapshot up to {@code index} has replaced the log. */
    public void onLogReset(long index) {
        knownFromIndex = index;
    }

    public void onCommit(long index, Configurations configurations) {
        if (((Members) configurations.newest()).version() != committed) {
            committed = ((Members) configurations.at(index)).version();
        }
        commitIndex.setRelease(index);
    }

    /** Returns the newest version that this member knows to be committed. Any thread may call it. */
    public int committed() {
        return committed;
    }

    /** Returns the version at the end of this member's log, which may be uncommitted. Any thread may call it. */
    public int logged() {
        return steps.getLast().version;
    }

    /** Returns the version after the committed entry {@code index}, or empty if unknown. Any thread may call it. */
    public OptionalInt at(long index) {
        if (index < 0 || index > commitIndex.getAcquire()) {
            return OptionalInt.empty();
        }
        final List<Step> all = steps;
        int version = 0;
        for (final Step step : all) {
            version = step.index <= index ? step.version : version;
        }
        return all.getLast().version == 0 || index >= knownFromIndex ? OptionalInt.of(version) : OptionalInt.empty();
    }

    /** Returns the version under which the log's first command is applied. */
    public int first() {
        return steps.getFirst().version;
    }

    /** Returns the index of the first raise to {@code version} or above; 0 if none is in the log. */
    public long indexOfRaiseTo(int version) {
        final List<Step> all = steps;
        for (int i = 0; i < all.size(); i++) { // no iterator: a leader asks in each cycle
            if (all.get(i).version >= version) {
                return all.get(i).index;
            }
        }
        return 0;
    }
}
