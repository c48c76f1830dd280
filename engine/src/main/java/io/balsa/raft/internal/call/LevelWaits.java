package io.balsa.raft.internal.call;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.balsa.raft.Leadership;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.SubmitOutcome.Reason;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.identity.Upgrades;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.thread.Mailbox;
import io.balsa.raft.spi.Levels;

/**
 * Decides whether the group has a {@linkplain Levels level}, may be about to reach it, or stays below it. Belongs to
 * the loop, except where it says otherwise.
 *
 * <p>A member that lags may know too low a level, so above level 1 a linearizable read precedes the verdict
 * {@code STAYS}. At level 1 followers get no read index, and the group rises by itself. It is taken to stay at level 1
 * once a wait has seen it there, with a leader, for {@code Upgrades.riseNs}.
 */
public final class LevelWaits {
    private static final long NEVER = Long.MAX_VALUE;

    /** Says what a poll has found. */
    public enum Verdict {
        /** The level is committed. */
        REACHED,
        /** This member lacks a leader, lags, awaits its read, or sees a rise under way. */
        OPEN,
        /** The group shows no sign of a rise, but it waits for the floor, or still has time to leave level 1. */
        MAY_RISE,
        /**
         * The group needs an upgrade, or at level 1 a {@linkplain io.balsa.raft.spi.Storage founder} that is absent.
         */
        STAYS
    }

    private final RaftCore core;
    private final Configurations configurations;
    private final Upgrades upgrades;
    private final FloorRaise floor;
    private final Supplier<Leadership> leadership;
    private final BooleanSupplier isCaughtUp;
    private final Supplier<CompletableFuture<LookOutcome<Boolean>>> reads;
    private final long retryNs;
    /** Counts the time at level 1 for all requests, so that a group that stays there delays only the first ones. */
    private final Wait firstRise = new Wait(Levels.FIRST + 1);
    private final Mailbox<Request> asked = new Mailbox<>(request -> request.refuse(Reason.STOPPED));
    private final List<Request> waiting = new ArrayList<>();

    /**
     * Makes the waits of one member.
     *
     * @param isCaughtUp whether this member has reached the commit index that its leader has told it
     * @param reads      starts a linearizable read, whose future holds {@code Seen} once this member has applied all
     *     that was committed before the call
     */
    public LevelWaits(RaftConfig config, RaftCore core, Configurations configurations, Upgrades upgrades,
                      FloorRaise floor, Supplier<Leadership> leadership, BooleanSupplier isCaughtUp,
                      Supplier<CompletableFuture<LookOutcome<Boolean>>> reads) {
        this.core = core;
        this.configurations = configurations;
        this.upgrades = upgrades;
        this.floor = floor;
        this.leadership = leadership;
        this.isCaughtUp = isCaughtUp;
        this.reads = reads;
        retryNs = config.heartbeatInterval().toNanos();
    }

    /**
     * Returns a new wait for {@code level}, which the caller polls. It times the group's stay at level 1 by itself. Any
     * thread may call it.
     */
    public Wait waitFor(int level) {
        return new Wait(level);
    }

    /**
     * Returns a message that names the founders for which a new group waits, if there is one. Any thread may
     * call it.
     */
    public Optional<String> foundingTrouble() {
        return upgrades.foundingTrouble();
    }

    /**
     * Asks for a level, as {@code NodeAccess.awaitLevelAsync} does; the loop answers. Any thread may call
     * it. The future's value is empty once {@code level} is committed, and otherwise the reason. A group that stays
     * below the level gives {@code NOT_UPGRADED} without waiting for the timeout.
     */
    public CompletableFuture<Optional<Reason>> ask(int level, long timeoutNs) {
        final Request request = new Request(new Wait(level), timeoutNs);
        asked.post(request);
        return request.rejection;
    }

    /** Answers the requests that have a verdict or whose time is over. Returns how many those were. */
    public int doWork(long nowNs) {
        asked.drainTo(waiting);
        if (waiting.isEmpty()) {
            return 0;
        }
        final int before = waiting.size();
        final Verdict shared = leadership.get().level() == Levels.FIRST ? firstRise.poll(nowNs) : null;
        waiting.removeIf(request -> request.answer(shared, nowNs));
        return before - waiting.size();
    }

    /** Returns whether a request waits, so that the loop must poll. */
    public boolean areWaitedFor() {
        return !waiting.isEmpty() || !asked.isEmpty();
    }

    /** Refuses the waiting requests and all later ones as {@code STOPPED}. */
    public void stop() {
        asked.close();
        waiting.forEach(request -> request.refuse(Reason.STOPPED));
    }

    /** Proves by a linearizable read that this member knows all that was committed before the first poll. */
    public final class Barrier {
        /** The latest read, or null. */
        private CompletableFuture<LookOutcome<Boolean>> read;
        /** When {@code read} began. A failed read is repeated no sooner than {@code retryNs} after that. */
        private long readNs;

        /** Returns whether a read has succeeded, and begins one if it is due. Nothing is proved at level 1. */
        public boolean poll(long nowNs) {
            if (read != null && read.getNow(null) instanceof LookOutcome.Seen) {
                return true;
            }
            if (leadership.get().level() > Levels.FIRST
                && (read == null || (read.isDone() && nowNs - readNs >= retryNs))) {
                read = reads.get();
                readNs = nowNs;
            }
            return false;
        }
    }

    /** Tracks one caller's wait for a level. */
    public final class Wait {
        private final int needed;
        private final Barrier barrier = new Barrier();
        /** When this member, caught up and with a leader, first saw the group at level 1; or {@code NEVER}. */
        private long atFirstLevelNs = NEVER;
        /** Since when a rise has seemed imminent, or {@code NEVER}. */
        private long aboutToRiseNs = NEVER;

        private Wait(int needed) {
            this.needed = needed;
        }

        /** Returns the present verdict, and begins a read where the verdict depends on one. */
        public Verdict poll(long nowNs) {
            final Leadership known = leadership.get();
            if (known.level() >= needed) {
                return Verdict.REACHED;
            }
            return known.level() == Levels.FIRST ? pollFirstLevel(known, nowNs) : pollRead(nowNs);
        }

        /** Returns {@code STAYS} only once a linearizable read has proved the known level current. */
        private Verdict pollRead(long nowNs) {
            if (!barrier.poll(nowNs)) {
                return Verdict.OPEN;
            }
            return floor.reaches(needed) ? Verdict.MAY_RISE : Verdict.STAYS;
        }

        private Verdict pollFirstLevel(Leadership known, long nowNs) {
            if (!known.hasLeader()) {
                atFirstLevelNs = NEVER;
                aboutToRiseNs = NEVER;
                return Verdict.OPEN;
            }
            if (!isCaughtUp.getAsBoolean()) { // no reset: under load a follower lags again and again
                return Verdict.OPEN;
            }
            atFirstLevelNs = Math.min(atFirstLevelNs, nowNs);
            final Members newest = (Members) configurations.newest();
            if (newest.level() > Levels.FIRST) {
                return Verdict.OPEN; // the rise has yet to commit
            }
            final boolean isAboutToRise = upgrades.levelOfFirstMembership(newest.voters(), nowNs) > Levels.FIRST;
            aboutToRiseNs = isAboutToRise ? Math.min(aboutToRiseNs, nowNs) : NEVER;
            // Bounded, since a follower may count on a founder that the leader does not hear.
            if (isAboutToRise && nowNs - aboutToRiseNs < upgrades.riseNs()) {
                return Verdict.OPEN;
            }
            return nowNs - atFirstLevelNs < upgrades.riseNs() ? Verdict.MAY_RISE : Verdict.STAYS;
        }
    }

    private final class Request {
        private final CompletableFuture<Optional<Reason>> rejection = new CompletableFuture<>();
        private final Wait wait;
        private final long timeoutNs;
        /** When {@code answer} was first called, or {@code NEVER}. The timeout counts from it. */
        private long takenNs = NEVER;

        Request(Wait wait, long timeoutNs) {
            this.wait = wait;
            this.timeoutNs = timeoutNs;
        }

        /**
         * Answers the request if it can, and returns whether it is done. {@code shared} is the verdict on leaving level
         * 1, or null above that level.
         */
        boolean answer(Verdict shared, long nowNs) {
            takenNs = Math.min(takenNs, nowNs);
            final boolean isShared = shared != null && wait.needed > Levels.FIRST;
            final Verdict verdict = isShared ? shared : wait.poll(nowNs);
            if (verdict == Verdict.REACHED) {
                rejection.complete(Optional.empty());
            } else if (verdict == Verdict.STAYS) {
                refuse(Reason.NOT_UPGRADED);
            } else if (nowNs - takenNs >= timeoutNs || core.belonging().isOut()) {
                refuse(verdict == Verdict.OPEN ? Reason.NO_LEADER : Reason.NOT_UPGRADED);
            }
            return rejection.isDone();
        }

        /** Gives up for {@code reason}. The future completes normally, not exceptionally. */
        void refuse(Reason reason) {
            rejection.complete(Optional.of(reason));
        }
    }
}
