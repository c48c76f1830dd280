package io.balsa.raft.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.balsa.raft.Outcome;
import io.balsa.raft.internal.call.HandOvers;
import io.balsa.raft.shared.HeapReserve;
import io.balsa.raft.shared.Threads;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Stops all members of a host from one thread. Each member drains its commands, hands over if it leads, and then
 * <i>ends</i>, that is, shuts down. All members drain in parallel. A hand-over and an end each keep a pooled thread
 * while they force files, so only a few members take these steps at a time, and hand-overs come first. A member
 * with a long log goes through the {@link StopPreparation} before it drains.
 */
@NullMarked
final class HostStop {
    private static final int MAX_HAND_OVERS = 16;
    private static final int MAX_ENDS = 4;
    /** A step that has taken this long no longer counts toward {@code MAX_HAND_OVERS} or {@code MAX_ENDS}. */
    private static final long STALL_NS = 250_000_000;

    private final long startedNs = System.nanoTime();
    private final long timeoutNs;
    /** {@code STALL_NS} for hand-overs, shortened so that each leader can begin in the first half of the timeout. */
    private final long handOverStallNs;
    /** {@code STALL_NS} for ends, shortened so that each member can begin within the timeout of a close. */
    private final long endStallNs;
    private final StopPreparation preparation;
    private final List<Leaver> leavers = new ArrayList<>();

    /** The steps of a member's stop. A {@code WITHDRAWN} member only waits to begin its end. */
    private enum Step {
        PREPARING, DRAINING, HANDING_OVER, WITHDRAWN, ENDING
    }

    private HostStop(List<? extends NodeRunner<?>> members, Duration timeout) {
        timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        preparation = new StopPreparation(timeoutNs, members.size());
        members.forEach(member -> leavers.add(new Leaver(member, preparation)));
        final long leaders = leavers.stream().filter(Leaver::leads).count();
        handOverStallNs = Math.min(STALL_NS, timeoutNs / 2 / (1 + leaders / MAX_HAND_OVERS));
        endStallNs = Math.min(STALL_NS, NodeRunner.CLOSE_TIMEOUT_NS / (1 + members.size() / MAX_ENDS));
    }

    /**
     * Gives the members' snapshots, commands and hand-overs {@code timeout} in all, and closes the members. The call
     * blocks, and the closing may take longer than {@code timeout}.
     */
    static void stop(List<? extends NodeRunner<?>> members, Duration timeout) {
        try {
            final HostStop stop = new HostStop(members, timeout);
            while (stop.poll()) {
                Threads.pause(StopPreparation.POLL_NS);
            }
        } catch (OutOfMemoryError e) {
            for (int i = 0; i < members.size(); i++) { // an iterator would need heap
                members.get(i).beginClose(); // without its hand-over
            }
            HeapReserve.seekRoom();
        } finally {
            NodeRunner.closeAll(members, NodeRunner.CLOSE_TIMEOUT_NS);
        }
    }

    /**
     * Moves each member to its next step where possible, and returns whether a member has yet to begin its end. After
     * the timeout it waits for no drain or hand-over, but a leader still asks for one hand-over.
     */
    private boolean poll() {
        final long nowNs = System.nanoTime() - startedNs;
        final boolean isPreparing = preparation.poll(nowNs);
        leavers.removeIf(leaver -> leaver.member.ended);
        long handOvers = countSince(Step.HANDING_OVER, nowNs - handOverStallNs);
        for (final Leaver leaver : leavers) {
            if (leaver.step == Step.PREPARING && leaver.member.parts.stopSnapshot.outcome().isDone()) {
                leaver.drain();
            }
            if (leaver.step == Step.DRAINING && (leaver.drained.isDone() || nowNs >= timeoutNs)) {
                if (!leaver.leads()) {
                    leaver.begin(Step.WITHDRAWN, nowNs);
                } else if (handOvers++ < MAX_HAND_OVERS) {
                    leaver.begin(Step.HANDING_OVER, nowNs);
                }
            }
            if (leaver.step == Step.HANDING_OVER && leaver.pollHandOver(nowNs >= timeoutNs)) {
                leaver.begin(Step.WITHDRAWN, nowNs);
            }
        }
        long ends = countSince(Step.ENDING, nowNs - endStallNs);
        for (final Leaver leaver : leavers) {
            if (leaver.step == Step.WITHDRAWN && leaver.leads() && leaver.request == null) {
                leaver.begin(Step.DRAINING, nowNs); // it was elected while it waited
            } else if (leaver.step == Step.WITHDRAWN && handOvers == 0 && ends++ < MAX_ENDS) {
                leaver.begin(Step.ENDING, nowNs);
                leaver.member.beginClose();
            }
        }
        return isPreparing || leavers.stream().anyMatch(leaver -> leaver.step != Step.ENDING);
    }

    private long countSince(Step step, long sinceNs) {
        return leavers.stream().filter(leaver -> leaver.step == step && leaver.stepNs > sinceNs).count();
    }

    /** Holds how far one member has come. */
    private static final class Leaver {
        final NodeRunner<?> member;
        CompletableFuture<Boolean> drained = new CompletableFuture<>();
        Step step = Step.PREPARING;
        long stepNs;
        HandOvers.@Nullable Request request;

        Leaver(NodeRunner<?> member, StopPreparation preparation) {
            this.member = member;
            member.expectClose();
            if (!member.join(preparation)) {
                drain();
            }
        }

        void drain() {
            step = Step.DRAINING;
            drained = member.parts.drain.begin();
            member.wake();
        }

        boolean leads() {
            return member.parts.leadership.get().leads();
        }

        /** Records that the member enters the step {@code next}. The caller starts that step's work. */
        void begin(Step next, long nowNs) {
            step = next;
            stepNs = nowNs;
        }

        /** Asks for a hand-over to any voter unless a request is pending, and returns whether the attempts are over. */
        boolean pollHandOver(boolean isTimeUp) {
            if (!leads() || (request != null && !request.isWorthRepeating())) {
                return true;
            }
            if (request == null || request.outcome().isDone()) {
                request = member.parts.handOvers.ask(Outcome.Rejected.NO_LEADER);
                member.wake();
            }
            if (isTimeUp) {
                member.warnOfNoSuccessor();
            }
            return isTimeUp;
        }
    }
}
