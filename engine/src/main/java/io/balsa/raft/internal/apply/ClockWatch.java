package io.balsa.raft.internal.apply;

import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

import io.balsa.raft.RaftMetrics;
import io.balsa.raft.internal.peer.Links;

/**
 * Compares a leader's wall clock with those of its followers and with the group's date, for metrics and warnings.
 *
 * <p>The <i>group's date</i> is the time that the state machine is told, which warnings call cluster time.
 */
public final class ClockWatch {
    /**
     * A clock counts as wrong once it differs by more than {@code WRONG_MS}, and until it is within {@code RIGHT_MS}
     * again.
     */
    private static final long WRONG_MS = 1_000;
    private static final long RIGHT_MS = 500;

    private final Links links;
    private final Clocks clocks;
    private final String cureOfTimeAhead;
    /** One bit for each peer whose clock counts as wrong, at the peer's {@linkplain io.balsa.raft.core.Rows row}. */
    private long wrongRows;
    private boolean dateIsWrong;
    private long dateAheadMs = Clocks.UNKNOWN;
    private volatile String warningToLog;

    /**
     * Creates the watch. {@code countsLifetimes} describes the state machine, and only selects the advice in the
     * warning.
     */
    ClockWatch(Clocks clocks, boolean countsLifetimes) {
        cureOfTimeAhead = countsLifetimes ? "upgrade the group (member upgrade)"
            : "timers wait until the clocks reach it, unless the state machine counts lifetimes (Timed)";
        links = clocks.links();
        this.clocks = clocks;
    }

    /** Stands in for {@code poll} while the group's date cannot be read. */
    void pollClocks() {
        poll(dateAheadMs);
    }

    /**
     * Compares the followers' clocks and the group's date with this node's clock, and updates the warning. The text is
     * renewed only when a further clock or the date turns wrong, and cleared once all are right.
     *
     * @param dateAheadMs how far the group's date is ahead of this node's clock, or {@link Clocks#UNKNOWN}
     */
    void poll(long dateAheadMs) {
        this.dateAheadMs = dateAheadMs;
        long rows = 0;
        for (int row = 0; row < links.rows().count(); row++) {
            rows |= !links.isFree(row) && isWrong(clocks.aheadMs(row), (wrongRows & 1L << row) != 0) ? 1L << row : 0;
        }
        final boolean isWrong = isWrong(dateAheadMs, dateIsWrong);
        final boolean isNews = (rows & ~wrongRows) != 0 || (isWrong && !dateIsWrong);
        wrongRows = rows;
        dateIsWrong = isWrong;
        if (isNews) {
            warningToLog = buildWarning();
        } else if (rows == 0 && !isWrong) {
            warningToLog = null;
        }
    }

    private static boolean isWrong(long aheadMs, boolean wasWrong) {
        return aheadMs == Clocks.UNKNOWN ? wasWrong : Math.abs(aheadMs) > (wasWrong ? RIGHT_MS : WRONG_MS);
    }

    private String buildWarning() {
        final StringJoiner facts = new StringJoiner(", ", "clocks disagree: compared with this node's clock, ", "");
        offsets().forEach((id, aheadMs) -> {
            if (Math.abs(aheadMs) > RIGHT_MS) {
                facts.add("that of node " + id + " is " + formatOffset(aheadMs));
            }
        });
        if (dateIsWrong && dateAheadMs != Clocks.UNKNOWN) {
            facts.add("cluster time is " + formatOffset(dateAheadMs));
        }
        return facts + ". Dates follow the majority. Synchronise the clocks of all hosts; if cluster time stays ahead"
            + " then, " + cureOfTimeAhead;
    }

    private static String formatOffset(long aheadMs) {
        return Math.abs(aheadMs) + (aheadMs > 0 ? " ms ahead" : " ms behind");
    }

    /** Returns by node id how many milliseconds each peer's clock is ahead. Unknown clocks are left out. */
    private Map<Integer, Long> offsets() {
        final SortedMap<Integer, Long> offsets = new TreeMap<>();
        for (int row = 0; row < links.rows().count(); row++) {
            final long aheadMs = links.isFree(row) ? Clocks.UNKNOWN : clocks.aheadMs(row);
            if (aheadMs != Clocks.UNKNOWN) {
                offsets.put(links.id(row), aheadMs);
            }
        }
        return Collections.unmodifiableMap(offsets);
    }

    /**
     * Returns how far the group's date and each peer's clock are ahead of this node's. Only a leader measures them. The
     * date's offset is that of the last {@code poll}, and is empty if it was unknown.
     */
    public RaftMetrics.ClockOffsets read() {
        return new RaftMetrics.ClockOffsets(
            dateAheadMs == Clocks.UNKNOWN ? OptionalLong.empty() : OptionalLong.of(dateAheadMs), offsets());
    }

    /** Returns the latest warning about the clocks, or null while they agree. Any thread may call this. */
    public String warningToLog() {
        return warningToLog;
    }
}
