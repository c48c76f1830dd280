package io.balsa.raft.internal.apply;

/**
 * Shares the state machine's time between {@linkplain Look looks} and commands while both wait. After a look, commands
 * run for as long as the look took. If they run longer, looks are owed the excess. A side with nothing to run saves no
 * time for later. Each call counts for a nanosecond at least, so without a clock the two alternate. It belongs to the
 * loop.
 *
 * <p>A caller may send its next command only when the last one is answered. In that gap no command waits, and a look
 * could take the turn. So if commands follow a slow look, looks <i>pause</i>: while no command waits, the next look is
 * held back until a tenth of the slow look's time has passed.
 */
final class LookScheduler {
    /** The time that commands are owed after a look is divided by this to give the length of the one pause. */
    private static final int PAUSES_IN_A_LOOK = 10;
    /** Shorter pauses are skipped, since the loop cannot sleep for less. */
    private static final long MIN_PAUSE_NS = 1_000_000;

    /** The time that commands are owed; negative where looks are owed some. */
    private long owedNs;
    /** The time of the commands that have kept looks waiting since the last look. */
    private long commandsNs;
    /** The pause that begins with the next cycle, or 0. It runs on the cycles' clock, which moves without calls. */
    private long nextPauseNs;
    private long pauseEndNs;
    /** Whether the last look was slow enough for a pause, and that pause has yet to end. */
    private boolean mayPause;
    private boolean haveCommandsFollowed;

    void beginCycle(long nowNs) {
        if (nextPauseNs > 0) {
            pauseEndNs = nowNs + nextPauseNs;
            nextPauseNs = 0;
        } else if (mayPause) {
            mayPause = nowNs - pauseEndNs < 0;
        }
    }

    boolean isLooksTurn(boolean commandsWait) {
        return commandsWait ? owedNs <= 0 : !isPaused();
    }

    private boolean isPaused() {
        return mayPause && haveCommandsFollowed;
    }

    /** Returns when the pause of the looks ends, or {@code Long.MAX_VALUE} outside a pause. */
    long dueNs() {
        return isPaused() ? pauseEndNs : Long.MAX_VALUE;
    }

    void onEntry(long tookNs, boolean looksWait) {
        haveCommandsFollowed = true;
        if (looksWait) {
            owedNs -= Math.max(1, tookNs);
            commandsNs += tookNs;
        } else if (owedNs != 0) {
            owedNs = Math.max(0, owedNs - Math.max(1, tookNs));
        }
    }

    /**
     * Credits the {@code tookNs} of a look to the commands. Credit that the commands have left unused lapses. Returns
     * an estimate of how long the look, and the commands that it gives a turn, delay the next look.
     */
    long onLook(long tookNs) {
        final long delayNs = tookNs + Math.min(tookNs, commandsNs);
        owedNs = Math.min(owedNs, 0) + Math.max(1, tookNs);
        commandsNs = 0;
        haveCommandsFollowed = false;
        mayPause = owedNs / PAUSES_IN_A_LOOK >= MIN_PAUSE_NS;
        nextPauseNs = mayPause ? owedNs / PAUSES_IN_A_LOOK : 0;
        return delayNs;
    }
}
