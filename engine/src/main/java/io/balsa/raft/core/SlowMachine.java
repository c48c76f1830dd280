package io.balsa.raft.core;

/**
 * Decides whether a leader's state machine holds callers up while those of a majority keep up. It follows one committed
 * entry at a time. A <i>lap</i> begins when a majority without the leader has applied that entry. It lasts
 * {@code stallNs}, or as long as the majority took if that is longer, since the command may be slow everywhere. A
 * leader that still lacks the entry is then judged by its pace in the lap: under overload the slowest of nearly equal
 * machines falls ever further behind, and another leader would be no better.
 *
 * <p>{@link Stalls} has a second instance, in which the quickest voter alone stands for the majority.
 */
final class SlowMachine {
    private static final int MUCH_SLOWER = 2;
    private static final long NO_LAP = -1;

    private final long stallNs;
    private long sampledIndex;
    /** How long the majority has taken to apply {@code sampledIndex}. */
    private long othersNs;
    private long lapNs = NO_LAP;
    /** The part of the lap in which the majority had applied {@code lastCommitIndex}, and so had no backlog. */
    private long levelNs;
    /** How many entries the leader and the majority have applied in the lap. */
    private long ownEntries;
    private long othersEntries;
    /** The indexes at the last call of {@code advance}. */
    private long lastOwnIndex;
    private long lastOthersIndex;
    private long lastCommitIndex;
    /** Whether the leader's backlog dates from an excused pause. It is excused too while it shrinks. */
    private boolean followsExcuse;
    private boolean holdsCallersUp;
    /** Whether the leader applied nothing in the last whole lap, or since. */
    private boolean standsStill;

    SlowMachine(long stallNs) {
        this.stallNs = stallNs;
    }

    /** Forgets what an earlier leadership has found. */
    void lead() {
        followsExcuse = false;
        sample(0);
    }

    /**
     * Lets {@code elapsedNs} pass. The leader has applied {@code ownIndex}, and a majority {@code othersIndex}. A lap
     * stands still during an excused pause, such as a snapshot.
     */
    void advance(long ownIndex, long othersIndex, long commitIndex, boolean isExcused, long elapsedNs) {
        followsExcuse = isExcused || (followsExcuse && ownIndex < lastCommitIndex);
        standsStill &= ownIndex == lastOwnIndex;
        if (ownIndex >= sampledIndex) {
            sample(commitIndex);
        } else if (lapNs == NO_LAP) {
            othersNs += elapsedNs;
            if (othersIndex >= sampledIndex) {
                beginLap();
            }
        } else if (!isExcused) {
            lapNs += elapsedNs;
            levelNs += othersIndex >= lastCommitIndex ? elapsedNs : 0;
            ownEntries += ownIndex - lastOwnIndex;
            othersEntries += othersIndex - lastOthersIndex;
            if (lapNs >= Math.max(stallNs, othersNs)) {
                holdsCallersUp = isOutpaced();
                standsStill = ownEntries == 0;
                beginLap();
            }
        }
        lastOwnIndex = ownIndex;
        lastOthersIndex = othersIndex;
        lastCommitIndex = commitIndex;
    }

    /** Times the others anew, since one has returned that was not at work on the entry. A running lap stays. */
    void onVoterBack() {
        othersNs = lapNs == NO_LAP ? 0 : othersNs;
    }

    private boolean isOutpaced() {
        if (followsExcuse && ownEntries > othersEntries) {
            return false;
        }
        return levelNs > lapNs / 2 || othersEntries > MUCH_SLOWER * ownEntries;
    }

    private void sample(long index) {
        sampledIndex = index;
        othersNs = 0;
        lapNs = NO_LAP;
        holdsCallersUp = false;
    }

    private void beginLap() {
        lapNs = 0;
        levelNs = 0;
        ownEntries = 0;
        othersEntries = 0;
    }

    boolean holdsCallersUp() {
        return holdsCallersUp;
    }

    boolean standsStill() {
        return standsStill;
    }
}
