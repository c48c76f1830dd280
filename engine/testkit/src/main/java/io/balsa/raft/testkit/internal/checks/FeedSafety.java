package io.balsa.raft.testkit.internal.checks;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Iterator;

import io.balsa.raft.Feed;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.LogEntry;
import io.balsa.raft.testkit.internal.Mix;
import org.agrona.concurrent.UnsafeBuffer;

/** Checks that a batch of the feed holds exactly the calls that state machines have had between its two positions. */
public final class FeedSafety {
    private final CommittedLog committed;
    private final StateMachineSafety applied;

    public FeedSafety(CommittedLog committed, StateMachineSafety applied) {
        this.committed = committed;
        this.applied = applied;
    }

    /** Checks the batch that a node at {@code appliedIndex} has returned to a consumer at {@code from}. */
    public void onBatch(int node, long appliedIndex, Feed.Position from, Feed.Batch<byte[]> batch) {
        final Feed.Position next = batch.next();
        final String feed = "Feed: n" + node + ", from " + from.index() + " to " + next.index() + ", ";
        if (next.index() < from.index() || (next.index() > from.index()
            && (next.index() > appliedIndex || !hasTerm(next)))) {
            throw new Violation(feed + "names term " + next.term() + " and has applied " + appliedIndex);
        }
        final Iterator<Feed.Entry<byte[]>> entries =
            batch.entries().stream().filter(entry -> !isSkippedTime(entry)).iterator();
        for (long index = from.index() + 1; index <= next.index(); index++) {
            if (applied.hasCallAt(index)) {
                final Feed.Entry<byte[]> entry = entries.hasNext() ? entries.next() : null;
                if (entry == null || entry.index() != index || !isAsApplied(entry)) {
                    throw new Violation(feed + "has " + entry + " in place of the call at index " + index);
                }
            }
        }
        if (entries.hasNext()) {
            throw new Violation(feed + "has " + entries.next() + ", which no state machine was given");
        }
    }

    /** Returns whether this is a time entry that only releases without the time have passed so far. */
    private boolean isSkippedTime(Feed.Entry<byte[]> entry) {
        return entry instanceof Feed.Time && !applied.hasCallAt(entry.index())
            && (entry.index() > committed.lastIndex() || isAsApplied(entry));
    }

    /** Accepts a position beyond {@link #committed}, which may lag by entries that reach no state machine. */
    private boolean hasTerm(Feed.Position position) {
        return position.index() > committed.lastIndex() || committed.get(position.index()).term() == position.term();
    }

    private boolean isAsApplied(Feed.Entry<byte[]> entry) {
        final LogEntry logged = committed.get(entry.index());
        return entry.term() == logged.term() && switch (entry) {
            case Feed.Command<byte[]>(long index, long term, byte[] bytes) -> logged.kind() != RaftLog.TIME
                && applied.wasAppliedAt(index, Mix.bytes(new UnsafeBuffer(bytes), 0, bytes.length));
            case Feed.Time<byte[]> time -> logged.kind() == RaftLog.TIME && Arrays.equals(logged.command(), of(time));
        };
    }

    private static byte[] of(Feed.Time<byte[]> time) {
        if (time.elapsedMs() < 0) {
            return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(time.millis()).array();
        }
        return ByteBuffer.allocate(3 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(time.elapsedMs())
            .putLong(time.millis()).putLong(time.latestMs()).array();
    }
}
