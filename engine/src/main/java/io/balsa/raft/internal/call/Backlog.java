package io.balsa.raft.internal.call;

import java.util.function.IntSupplier;

/**
 * Measures how long an entry takes to apply while the state machine lags behind the commits. From that follow how many
 * unapplied entries a member keeps in the log, and how long a new one would wait. Belongs to the loop.
 *
 * <p>A command in the log must be applied, even if its caller has left, and every read waits for it. So the members
 * together keep an election timeout of work there, and each keeps the rest in its own queue.
 */
public final class Backlog {
    /** A caller is refused if the wait would exceed its timeout divided by this number. The rest is the margin. */
    private static final int PARTS_OF_TIMEOUT = 2;
    /** A member sends this many commands at once before it knows the pace of its state machine. */
    private static final int FIRST_WINDOW = 128;
    /** One command runs while the next is committed. */
    private static final int MIN_WINDOW = 2;
    private static final int MAX_WINDOW = 1 << 30;
    private static final int LAPS_IN_ELECTION_TIMEOUT = 4;
    /** The maximum by which {@code widenAtPace} grows the window for each newly applied entry. */
    private static final int GROWTH_FOR_ENTRY = 4;

    private final IntSupplier voters;
    private final long electionTimeoutNs;
    /** The minimum length of a lap, which is one interval of measuring the time per entry. */
    private final long lapNs;
    private long appliedIndex;
    /** The applied index at the last {@code poll} that found all commits applied. */
    private long caughtUpIndex;
    private long lapStartIndex;
    private long lapStartNs;
    /** The time per entry in the previous lap, or 0 if no lap has ended since the state machine last caught up. */
    private long lastLapEntryNs;
    private long entryNs;
    private long leaderIndex;
    /**
     * Counts the unapplied entries that {@link #waitNs} ignores, because this member only catches up on them, as after
     * a restart.
     */
    private long replay;
    /** The number of voters when {@code endLap} last set the window, and 1 before that. */
    private int members = 1;
    /** The maximum number of entries that this member may have in flight. */
    private int window = FIRST_WINDOW;
    /** Whether {@code requestRoom} has returned 0 since {@code onCaughtUp} last grew the window. */
    private boolean wasFull;
    /** Whether the window has kept an entry back since the last {@link #poll}. */
    private boolean isHoldingBack;

    /** Creates a backlog that assumes that the state machine keeps up. */
    public Backlog(IntSupplier voters, long electionTimeoutNs) {
        this.voters = voters;
        this.electionTimeoutNs = electionTimeoutNs;
        lapNs = electionTimeoutNs / LAPS_IN_ELECTION_TIMEOUT;
    }

    /**
     * Returns whether {@code waitNs} exceeds half of {@code timeoutNs}, so that the caller is to be refused at once.
     */
    public static boolean isTooLong(long waitNs, long timeoutNs) {
        return waitNs > 0 && waitNs > timeoutNs / PARTS_OF_TIMEOUT;
    }

    /** Measures the state machine's progress. It is called at the start of each cycle. */
    public void poll(long nowNs, long commitIndex, long applied) {
        if (isHoldingBack && entryNs == 0 && applied > appliedIndex && applied < commitIndex) {
            widenAtPace(nowNs, applied);
        }
        isHoldingBack = false;
        appliedIndex = applied;
        if (applied >= commitIndex) {
            onCaughtUp();
            beginLap(nowNs);
        } else if (applied > lapStartIndex && nowNs - lapStartNs >= lapNs) {
            endLap(Math.ceilDiv(nowNs - lapStartNs, applied - lapStartIndex));
            beginLap(nowNs);
        }
    }

    /**
     * Widens a full {@code window} towards this member's share: an election timeout of work, divided by the voters.
     * Under a steady load the state machine seldom catches up, and the window would otherwise stay as it is for two
     * laps.
     */
    private void widenAtPace(long nowNs, long applied) {
        final long paceNs = Math.max(1, Math.ceilDiv(nowNs - lapStartNs, applied - lapStartIndex));
        final long share = electionTimeoutNs / Math.max(1, voters.getAsInt()) / paceNs;
        window = Math.clamp(Math.min(share, window + GROWTH_FOR_ENTRY * (applied - appliedIndex)), window, MAX_WINDOW);
    }

    private void onCaughtUp() {
        if (wasFull && appliedIndex > caughtUpIndex) {
            window = (int) Math.min(MAX_WINDOW, window + Math.min(window, appliedIndex - caughtUpIndex));
            wasFull = false;
        }
        caughtUpIndex = appliedIndex;
        lastLapEntryNs = 0;
        entryNs = 0;
    }

    private void beginLap(long nowNs) {
        lapStartNs = nowNs;
        lapStartIndex = appliedIndex;
    }

    /**
     * Takes the lower time per entry of the last two laps, since one long call or a pause of the process says nothing
     * about other entries.
     */
    private void endLap(long lapEntryNs) {
        entryNs = Math.min(lastLapEntryNs, lapEntryNs);
        lastLapEntryNs = lapEntryNs;
        if (entryNs > 0) {
            members = Math.max(1, voters.getAsInt());
            window = Math.clamp(electionTimeoutNs / members / entryNs, MIN_WINDOW, MAX_WINDOW);
        }
    }

    /**
     * Records the leader's last index, and updates {@code replay}, the part of this member's lag that {@code waitNs}
     * ignores. A replay is ignored because it speeds up as it goes on. Only the lag beyond the sum of all members'
     * windows can be a replay. Of that excess, the replay is the part that existed before {@code entryNs} was measured,
     * plus each jump of the leader's index that is larger than that sum. A lag that grows step by step is overload:
     * quicker members fill the log. While {@code entryNs} is 0, any lag counts as a replay.
     */
    public void follow(long newLeaderIndex) {
        final long windows = (long) members * window;
        final long excess = Math.max(0, newLeaderIndex - appliedIndex - windows);
        if (entryNs == 0) {
            replay = Long.MAX_VALUE;
        } else {
            final long step = newLeaderIndex - leaderIndex;
            replay = Math.min(excess, Math.min(replay, excess) + (step > windows ? step : 0));
        }
        leaderIndex = newLeaderIndex;
    }

    /** Returns the applied index at the start of this cycle. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /**
     * Returns the time to apply one entry, including the reads between entries, or 0 while the state machine keeps up.
     * It stays 0 until a lag has lasted two laps.
     */
    public long entryNs() {
        return entryNs;
    }

    /**
     * Returns how many more entries a member with {@code sent} in flight may send. With 0 it records that the window
     * was full, so that the window can grow.
     */
    public int requestRoom(int sent) {
        if (sent < window) {
            return window - sent;
        }
        wasFull = true;
        isHoldingBack = true;
        return 0;
    }

    /**
     * Returns how long a new entry of this member would wait, or 0 while the state machine keeps up. The estimate
     * covers the leader's entries that are unapplied here, except {@code replay}, and those that other members are
     * likely to add between the queued ones.
     *
     * @param sent   the number of this member's entries that are in flight
     * @param queued the number of this member's entries that are still to be sent
     */
    public long waitNs(int sent, int queued) {
        if (entryNs == 0) {
            return 0;
        }
        final double inLog = Math.max(sent, Math.max(0, leaderIndex - appliedIndex) - replay);
        return (long) (entryNs * (inLog + queued * Math.max(1, inLog / Math.max(sent, window))));
    }
}
