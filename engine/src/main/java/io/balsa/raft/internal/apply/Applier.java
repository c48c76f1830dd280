package io.balsa.raft.internal.apply;

import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.internal.call.Proposals;
import io.balsa.raft.internal.session.Submissions;
import io.balsa.raft.internal.snapshot.Snapshots;
import io.balsa.raft.internal.status.FlightEvents;
import io.balsa.raft.internal.status.StateChecks;
import io.balsa.raft.internal.thread.LoopOwner;
import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.internal.thread.Stop;
import io.balsa.raft.internal.thread.Wakeups;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.Shrinkable;
import io.balsa.raft.spi.SnapshotStore;
import io.balsa.raft.spi.SnapshotStore.Snapshot;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.StateMark;
import io.balsa.raft.spi.Timed;

/**
 * Shows committed commands to the state machine, in order, each once, and the results to whoever waits. Inline, as the
 * last thing of a duty cycle: a result that comes at once needs no other thread. A call that lasts may lose the loop to
 * another thread, see {@link LoopOwner}; nothing is applied until it is back. The next call waits for the next cycle,
 * so that every part of the loop finds the machine at rest between the two.
 */
public final class Applier<R> implements Shrinkable {
    /** {@link #doWork}: the calling thread has lost the loop and must not touch the node any more. */
    public static final int LOOP_IS_GONE = -1;

    /** What an entry counts for beside its command, as it travels: term, kind and length. */
    public static final int ENTRY_BYTES = 13;

    /** A call that lasts for so many times what is slow may never return, and is told of before. */
    private static final int STUCK = 100;
    /** While the process runs, no call escapes the watcher for so many times what is slow. */
    private static final int UNSEEN = 4;
    private static final long MAX_STRETCH_NS = 10_000_000;

    private final RaftLog log;
    private final Snapshots snapshots;
    private final Looks looks;
    private final StateChecks checks;
    private final LoopOwner loopOwner;
    private final LongSupplier clock;
    private final Stopwatch stopwatch;
    private final Wakeups wakeups = new Wakeups();
    private final long slowNs;
    private final CommittedEntries entries = new CommittedEntries();
    private final ApplyCall<R> call;

    private Proposals<R> proposals;
    /** Null where the state machine has no sessions. */
    private Submissions submissions;
    /** Null unless the state is on disk. */
    private Checkpoints checkpoints;
    /** Stays set after a call that failed, which may have left half a command in the state. */
    private boolean isInCall;
    private boolean isJustBack;
    private long overrunNs;
    private LongToIntFunction levelAt = index -> Levels.FIRST;
    private long commitIndex;
    private long appliedIndex;
    private long appliedTerm;
    private Snapshot toRestore;
    private long checkIndex;
    private long slowCalls;
    private long slowestNs;
    private volatile Slow worthTelling;

    /**
     * A call that kept the loop waiting. A restore may: until it is over there is nothing else to apply to.
     *
     * @param over false while it goes on
     */
    public record Slow(ApplyCall.Kind kind, long index, long tookNs, boolean over) {
    }

    /** @param clock tells whoever applies how long it took */
    public Applier(RaftLog log, SnapshotStore store, Snapshots snapshots, Looks looks, StateMachine<R> stateMachine,
                   StateChecks checks, LoopOwner loopOwner, LongSupplier clock, long budgetNs, long slowNs) {
        this.log = log;
        this.snapshots = snapshots;
        this.looks = looks;
        this.checks = checks;
        this.loopOwner = loopOwner;
        this.clock = clock;
        stopwatch = new Stopwatch(clock, loopOwner, budgetNs);
        this.slowNs = slowNs;
        call = stateMachine instanceof Timed ? new TimedCall<>(stateMachine, store)
            : new ApplyCall<>(stateMachine, store);
        checkIndex = checks.nextAfter(appliedIndex);
    }

    public void answerTo(Proposals<R> waiting) {
        proposals = waiting;
    }

    public void answerTo(Submissions waiting) {
        submissions = waiting;
    }

    /** Names the source of the group's level as of an index. */
    public void takeLevelsFrom(LongToIntFunction levels) {
        levelAt = levels;
    }

    /** Goes on from this mark of a state on disk, and has the state committed from now on. Needs the levels. */
    public void keepOnDisk(MarkedState state, Optional<StateMark> mark, Checkpoints schedule) {
        call.marked = state;
        checkpoints = schedule;
        mark.ifPresent(found -> {
            appliedIndex = found.index();
            appliedTerm = found.term();
            call.level = levelAt.applyAsInt(appliedIndex);
            checkIndex = checks.nextAfter(appliedIndex);
        });
    }

    /** Lets the budget grow with the rest of the cycle while entries are left over. For a loop of this member alone. */
    public void allowStretching() {
        stopwatch.stretchUpTo(Math.min(MAX_STRETCH_NS, slowNs / 2));
    }

    public void commitTo(long index) {
        commitIndex = index;
    }

    /** The state machine is to take its state from here before it sees another command: from what is durable. */
    public void restore(Snapshot snapshot) {
        toRestore = snapshot;
        commitIndex = Math.max(commitIndex, snapshot.index());
    }

    /** Restores from an installed snapshot, unless the log has taken the state that far meanwhile. */
    public void catchUpTo(Snapshot snapshot) {
        if (appliedIndex < snapshot.index()) {
            restore(snapshot);
        }
    }

    public long appliedIndex() {
        return appliedIndex;
    }

    /** The term of that entry. */
    public long appliedTerm() {
        return appliedTerm;
    }

    /** Whether a call goes on without the loop: {@link #call} is its own until it is back. */
    boolean isAway() {
        return loopOwner.isAway();
    }

    /** Whether the last {@link #doWork} picked up a call that was away. */
    boolean isJustBack() {
        return isJustBack;
    }

    /** Returns by how much the calls of the last {@link #doWork} exceeded the cycle's budget. */
    long overrunNs() {
        return overrunNs;
    }

    /** Whether a restore is due or under way, so that the log may not fit {@link #appliedIndex}. */
    boolean restores() {
        return toRestore != null;
    }

    @Override
    public long grownBytes() {
        return entries.grownBytes();
    }

    @Override
    public void shrink() {
        if (entries.grownBytes() > 0 && !isAway()) {
            entries.shrink();
        }
    }

    public ApplyCall<R> call() {
        return call;
    }

    /**
     * Applies what is committed until the cycle's budget is spent, at least one entry.
     *
     * @return how much was done, or {@link #LOOP_IS_GONE}
     */
    public int doWork() {
        isJustBack = false;
        overrunNs = 0;
        if (loopOwner.isAway()) {
            wakeups.flush();
            if (!loopOwner.isBack()) {
                checkStuck();
                return 0;
            }
            loopOwner.pickUp();
            loopOwner.endBatch();
            finish(true);
            isJustBack = true;
            return 1;
        }
        int done = 0;
        if (hasWork()) {
            stopwatch.beginBatch();
            loopOwner.beginBatch();
            do {
                final int steps = callNext();
                if (steps == LOOP_IS_GONE) {
                    return LOOP_IS_GONE;
                }
                done += steps;
            } while (hasWork() && stopwatch.hasTimeLeft());
            loopOwner.endBatch();
            stopwatch.endBatch(appliedIndex < commitIndex);
            overrunNs = stopwatch.overrunNs();
        }
        return done;
    }

    /** Wakes the callers that a former owner of the loop has answered, where no {@link #doWork} follows. */
    public void wakeCallers() {
        wakeups.flush();
    }

    private boolean hasWork() {
        if (checkpoints != null && toRestore != null) { // it clears what a force or a view still uses
            return !checkpoints.isForcing() && !snapshots.isWriting();
        }
        return appliedIndex < commitIndex || isOtherCallDue();
    }

    private boolean isOtherCallDue() {
        return snapshots.isDue() || looks.areDue(appliedIndex < commitIndex)
            || (checkpoints != null && checkpoints.isDue());
    }

    /** Returns how much was done, or {@link #LOOP_IS_GONE}: then this was the last it may do. */
    private int callNext() {
        if (toRestore != null) {
            call.prepareRestore(toRestore);
            call.level = levelAt.applyAsInt(toRestore.index());
            return runAlone();
        }
        final boolean freezes = snapshots.isDue();
        if (checkpoints != null && (checkpoints.isDue() || (freezes && checkpoints.hasChanges()))) {
            call.prepareCheckpoint(appliedIndex, appliedTerm, snapshots.namedMembersAt(appliedIndex));
            return runAlone();
        }
        if (freezes) {
            call.prepareFreeze(appliedIndex, appliedTerm);
            return runAlone();
        }
        final Look<?> look = looks.next(appliedIndex < commitIndex);
        if (look != null) {
            call.prepareLook(look, appliedIndex, appliedTerm);
            return runAlone();
        }
        return appliedIndex == commitIndex ? 1 : applyRun();
    }

    private int runAlone() {
        stopwatch.timeNextAlone();
        return runCall() ? 1 : LOOP_IS_GONE;
    }

    /** Applies entries that were read together, while nothing else is due. Returns as {@link #callNext} does. */
    private int applyRun() {
        if (!entries.goTo(appliedIndex + 1)) {
            entries.read(log, appliedIndex + 1, commitIndex);
        }
        int done = 0;
        NodeThread.enterRun();
        try {
            do {
                if (!applyNext()) {
                    return LOOP_IS_GONE;
                }
                done++;
            } while (entries.goTo(appliedIndex + 1) && stopwatch.hasTimeLeft() && !isOtherCallDue());
        } catch (Throwable e) {
            wakeups.flush();
            throw e;
        } finally {
            NodeThread.leaveRun();
        }
        wakeups.flush();
        return done;
    }

    private boolean applyNext() {
        if (entries.kind() == RaftLog.CONFIGURATION) {
            call.level = levelAt.applyAsInt(appliedIndex + 1);
        }
        final boolean digestIsDue = appliedIndex + 1 == checkIndex;
        if (!entries.isCommand() && !digestIsDue && !call.isFor(entries.kind())) {
            advanceTo(appliedIndex + 1, 0);
            return true;
        }
        call.prepare(appliedIndex + 1, entries, digestIsDue);
        return runCall();
    }

    /** Returns false when the loop is gone. */
    private boolean runCall() {
        isInCall = true;
        call.startedNs = stopwatch.beforeCall();
        loopOwner.enter();
        call.run(entries);
        if (!loopOwner.keeps()) {
            call.endedNs = clock.getAsLong();
            loopOwner.leave();
            return false;
        }
        call.endedNs = stopwatch.afterCall();
        if (call.kind == ApplyCall.Kind.APPLY && stopwatch.areCallsQuick()) {
            NodeThread.gatherIn(wakeups);
            finish(!loopOwner.isWatched());
            NodeThread.gatherIn(null);
        } else {
            wakeups.flush();
            finish(!loopOwner.isWatched());
        }
        return true;
    }

    /** Takes a call's result. One that was not {@code seen} to last may have stood still with the whole process. */
    private void finish(boolean seen) {
        final long tookNs = call.endedNs - call.startedNs;
        if (tookNs > slowNs && (seen || tookNs / UNSEEN <= slowNs) && call.kind != ApplyCall.Kind.RESTORE) {
            countSlow(tookNs, seen);
        }
        switch (call.kind) {
            case APPLY -> finishApply();
            case FREEZE -> finishFreeze();
            case RESTORE -> finishRestore();
            case LOOK -> finishLook();
            case CHECKPOINT -> {
                finishCheckpoint();
                checkpoints.forceNext();
            }
        }
        isInCall = false;
    }

    private void finishApply() {
        if (call.failure != null) {
            final boolean lacksMemory = call.failure instanceof OutOfMemoryError; // any thread may have taken it
            final String event = lacksMemory ? "memory ran out" : "the state machine threw";
            throw new RaftException(event + " at entry " + call.index + " of term " + call.term + " ("
                + Stop.oneLine(call.failure) + "): this node stops there, since skipping an entry would make it"
                + " diverge; " + (call.failedCommand.isEmpty() ? "" : "the command is " + call.failedCommand + "; ")
                + call.cure(), call.failure);
        }
        advanceTo(call.index, call.endedNs - call.startedNs);
        if (call.digestsState) { // before anybody is answered: a node that finds itself astray serves nothing more
            checkIndex = checks.nextAfter(appliedIndex);
            checks.computed(appliedIndex, call.stateHash);
        }
        if (call.appliesCommand && call.passesOver) {
            proposals.passedOver(appliedIndex);
        } else if (call.appliesCommand) {
            proposals.applied(appliedIndex, call.reply);
        } else if (call.answer != null) {
            submissions.applied(appliedIndex, call.answer);
        }
    }

    /** To the entry that {@link #entries} is at. */
    private void advanceTo(long index, long tookNs) {
        appliedIndex = index;
        appliedTerm = entries.term();
        looks.onEntry(tookNs);
        snapshots.applied(ENTRY_BYTES + entries.length());
        if (checkpoints != null) {
            checkpoints.applied(ENTRY_BYTES + entries.length());
        }
    }

    private void finishCheckpoint() {
        if (call.failure != null) {
            throw new RaftException("the state after entry " + call.index + " could not be committed ("
                + Stop.oneLine(call.failure) + "): this node stops, and goes on from its last checkpoint at the next"
                + " start; check the disk's space and health", call.failure);
        }
        checkpoints.committed(call.index, call.force);
    }

    /**
     * Ends the use of a state on disk, on the calling thread: waits for its force, and after a clean run commits and
     * forces it once more, so that the next start replays nothing.
     */
    public void close(boolean isClean) {
        if (checkpoints == null || !checkpoints.stop() || !isClean || isInCall || toRestore != null) {
            return;
        }
        if (checkpoints.hasChanges()) {
            call.prepareCheckpoint(appliedIndex, appliedTerm, snapshots.namedMembersAt(appliedIndex));
            call.run(entries);
            finishCheckpoint();
        }
        checkpoints.forceLast();
    }

    private void finishFreeze() {
        if (call.failure != null) {
            throw new RaftException("the state machine threw in freeze after entry " + call.index
                + " (" + Stop.oneLine(call.failure) + "): this node stops, since its state may be inconsistent; fix the"
                + " state machine and start it again", call.failure);
        }
        snapshots.frozen(call.index, call.term, call.stateHash, call.view);
        call.view = Optional.empty(); // or it would keep the whole state alive
    }

    private void finishRestore() {
        if (call.failure instanceof RaftException said) {
            throw said;
        }
        if (call.failure instanceof OutOfMemoryError) {
            throw new RaftException("the state after entry " + call.index + " does not fit into memory: this node stops"
                + "; give it more heap (-Xmx): until the new state is whole the old one is kept as well", call.failure);
        }
        if (call.failure != null || call.contradictsSnapshot) {
            throw new RaftException("the state after entry " + call.index + " could not be restored from its snapshot ("
                + (call.failure == null ? "its digest is " + Long.toHexString(call.stateHash) + ", not "
                    + Long.toHexString(call.expectedHash()) : Stop.oneLine(call.failure))
                + "): this node stops; run the version of the state machine that wrote it, or "
                + (call.failure == null ? "raise stateHashVersion if stateHash was changed, or else make restore bring"
                    + " back all that the digest covers" : "start this node with BalsaNode.rebuild(true)"),
                call.failure);
        }
        snapshots.meters().restored(call.snapshot, call.endedNs - call.startedNs);
        if (toRestore != null && toRestore.index() == call.index) { // else another one has come meanwhile
            toRestore = null;
        }
        appliedIndex = call.index;
        appliedTerm = call.term;
        checkIndex = checks.nextAfter(appliedIndex);
        if (checkpoints != null) {
            checkpoints.restored();
        }
        if (submissions != null) {
            submissions.restored();
        }
    }

    private void finishLook() {
        final Look<?> look = call.look;
        call.look = null; // or it would keep what the function returned
        looks.finished(call.endedNs - call.startedNs);
        look.finish(call.index, call.failure);
    }

    private void countSlow(long tookNs, boolean seen) {
        if (FlightEvents.areWanted()) {
            FlightEvents.SlowApply.report(call.kind.name(), call.index, tookNs);
        }
        slowCalls++;
        slowestNs = Math.max(slowestNs, tookNs);
        if (seen && (worthTelling == null || tookNs > 2 * worthTelling.tookNs())) {
            worthTelling = new Slow(call.kind, call.index, tookNs, true);
        }
    }

    private void checkStuck() {
        final long soFarNs = clock.getAsLong() - call.startedNs;
        if (soFarNs > STUCK * slowNs && call.kind != ApplyCall.Kind.RESTORE
            && (worthTelling == null || worthTelling.over())) {
            worthTelling = new Slow(call.kind, call.index, soFarNs, false);
        }
    }

    /** The first slow call, later each that took more than twice as long as the one told of; null: none. Any thread. */
    public Slow worthTelling() {
        return worthTelling;
    }

    /** The entry that the state machine is at while the loop goes on without it, or 0. */
    public long heldUpAt() {
        return loopOwner.isAway() && !loopOwner.isBack() ? call.index : 0;
    }

    /** How often and how long the state machine kept the loop waiting, the call under way included. */
    public RaftStatus.SlowApplies status() {
        final boolean counts = loopOwner.isAway() && call.kind != ApplyCall.Kind.RESTORE;
        final long soFarNs = counts ? clock.getAsLong() - call.startedNs : 0;
        return new RaftStatus.SlowApplies(slowCalls + (soFarNs > slowNs ? 1 : 0),
            Math.max(slowestNs, soFarNs) / 1_000_000);
    }
}
