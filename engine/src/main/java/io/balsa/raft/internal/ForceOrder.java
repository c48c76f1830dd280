package io.balsa.raft.internal;

/**
 * Decides in each cycle which thread forces the log's new entries, and whether the force or the apply goes first. A
 * commit should wait for the quickest majority and one apply, and for nothing else. No choice affects safety: an entry
 * counts only once the log reports it. Only the loop thread uses this class.
 *
 * <p>A force on the loop saves two wake-ups, but a stalled disk then blocks the loop until the watcher takes over. So
 * the log thread serves a host, a leader whose other voters form a majority, and a member with recent callers or reads.
 *
 * <p>A follower acknowledges a short batch before it applies, unless its own commands, reads or feeds wait. Listeners
 * of its state machine do not count. With a long batch, it applies during the force.
 */
final class ForceOrder {
    /**
     * So many entries are applied in about the time of a change of threads. A member with more to force or to apply
     * gains by doing both in parallel.
     */
    private static final int FEW_ENTRIES = 63;
    /** An apply waits at most this long for the log thread's force. */
    private static final long MAX_PUT_OFF_NS = 5_000_000;
    /** Further reads are expected for this long after a read. Even a quick force takes longer than they do. */
    private static final long READS_FOLLOW_NS = 20_000_000;
    /** Further callers are expected for this long after a caller. They may arrive while a force stalls. */
    private static final long CALLERS_FOLLOW_NS = 60_000_000_000L;
    /** A member that is further behind needs all the processor time that it can get. */
    private static final int MAX_HEAD_START_ENTRIES = 2048;

    /** Names who forces, and what the loop does meanwhile. */
    enum Plan {
        /** The loop forces, acknowledges and then applies. That saves waking the log thread and being woken by it. */
        LOOP_FIRST,
        /** The log thread forces, and the loop applies nothing yet, so that it is free to acknowledge at once. */
        LOG_THREAD_FIRST,
        /**
         * The log thread forces, and the loop yields its processor once before it applies. Where no core is free, the
         * disk would otherwise idle during the apply.
         */
        HEAD_START,
        /** The log thread forces whatever is new, while the loop applies. */
        PARALLEL
    }

    /** Describes the member after a cycle has sent its messages. One instance serves all cycles. */
    static final class Facts {
        boolean leads;
        /** Whether the group can commit without this member's disk. */
        boolean othersAreMajority;
        /** Whether a follower's commands, reads or feeds wait for it. A leader always counts as having callers. */
        boolean callersWait;
        /** Whether a slow call of the state machine runs on another thread, or waits to be picked up. */
        boolean isCallAway;
        /** Whether the loop's thread was made by this member, and serves no other. */
        boolean ownsThread;
        /** Whether a quick batch is ready, which the loop {@linkplain LoopForces#isPossible can force}. */
        boolean loopCanForce;
        long lastIndex;
        long persistedIndex;
        long commitIndex;
        long appliedIndex;
        /** Grows with each read that this member is asked for or confirms. */
        long reads;
        /** Counts the leader's heartbeats. Those beyond its usual pace confirm its reads. */
        long heartbeats;

        private long unapplied() {
            return commitIndex - appliedIndex;
        }
    }

    private final long heartbeatNs;
    // The counts and the last index of the previous cycle.
    private long reads;
    private long heartbeats;
    private long lastIndex;
    /** A heartbeat before this time, half an interval after the last one, counts as a read. */
    private long nextHeartbeatNs = Long.MIN_VALUE;
    private long readsUntilNs = Long.MIN_VALUE;
    private long callersUntilNs = Long.MIN_VALUE;
    /** The last entry whose apply was put off. No other batch goes first until it is applied. */
    private long putOffIndex;
    /** The end of the batch for which that entry waits, until {@code putOffUntilNs} at most. */
    private long awaitedIndex;
    private long putOffUntilNs;
    private Plan plan = Plan.PARALLEL;

    ForceOrder(long heartbeatNs) {
        this.heartbeatNs = heartbeatNs;
    }

    /** Returns the plan for the cycle at {@code nowNs}. */
    Plan choose(Facts member, long nowNs) {
        noteCallers(member, nowNs);
        if (member.appliedIndex >= putOffIndex) {
            awaitedIndex = member.lastIndex;
            putOffUntilNs = nowNs + MAX_PUT_OFF_NS;
        }
        final boolean putsOff = mayPutOffApply(member, nowNs);
        if (putsOff) {
            putOffIndex = member.commitIndex;
        }
        if ((putsOff || member.unapplied() == 0) && mayBlockLoop(member, nowNs)) {
            plan = Plan.LOOP_FIRST;
        } else if (putsOff) {
            plan = Plan.LOG_THREAD_FIRST;
        } else {
            plan = needsHeadStart(member, nowNs) ? Plan.HEAD_START : Plan.PARALLEL;
        }
        lastIndex = member.lastIndex;
        return plan;
    }

    /** Returns when an apply that waits for the log thread is due anyway, or {@code Long.MAX_VALUE} if none waits. */
    long dueNs() {
        return plan == Plan.LOG_THREAD_FIRST ? putOffUntilNs : Long.MAX_VALUE;
    }

    private void noteCallers(Facts member, long nowNs) {
        if (member.callersWait || member.reads != reads) {
            callersUntilNs = nowNs + CALLERS_FOLLOW_NS;
        }
        if (member.reads != reads || (member.heartbeats != heartbeats && nowNs < nextHeartbeatNs)) {
            readsUntilNs = nowNs + READS_FOLLOW_NS;
        }
        if (member.heartbeats != heartbeats) {
            nextHeartbeatNs = nowNs + heartbeatNs / 2;
        }
        reads = member.reads;
        heartbeats = member.heartbeats;
    }

    /**
     * Returns whether the leader waits for this member's acknowledgement, while nobody waits for its apply. One message
     * brings a command and the commit of the one before, so a caller would otherwise wait for both applies.
     */
    private boolean mayPutOffApply(Facts member, long nowNs) {
        return !member.leads && !member.callersWait && !member.isCallAway
            && member.unapplied() > 0 && member.unapplied() <= FEW_ENTRIES
            && awaitedIndex > Math.max(member.persistedIndex, member.commitIndex) && nowNs < putOffUntilNs;
    }

    /** Returns whether a force that stalls on the loop would delay only those who need this disk anyway. */
    private boolean mayBlockLoop(Facts member, long nowNs) {
        if (!member.loopCanForce || member.isCallAway || nowNs < readsUntilNs) {
            return false;
        }
        if (member.othersAreMajority) {
            return !member.leads && nowNs >= callersUntilNs && member.lastIndex - member.persistedIndex <= FEW_ENTRIES;
        }
        // Acknowledgements of earlier entries must not wait for the force of later ones.
        return !member.leads || member.commitIndex >= member.persistedIndex;
    }

    /** Returns true at most once for each batch that has yet to be forced. */
    private boolean needsHeadStart(Facts member, long nowNs) {
        return !member.leads && member.ownsThread && nowNs >= readsUntilNs
            && member.lastIndex != lastIndex && member.lastIndex > member.persistedIndex
            && member.unapplied() > FEW_ENTRIES && member.unapplied() <= MAX_HEAD_START_ENTRIES;
    }
}
