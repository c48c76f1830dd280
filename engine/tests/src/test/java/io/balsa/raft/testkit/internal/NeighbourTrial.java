package io.balsa.raft.testkit.internal;

import java.util.Arrays;
import java.util.IntSummaryStatistics;
import java.util.List;

import io.balsa.raft.Completion;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftNode;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets the hot, the slow and the throwing group do their worst on sound hosts. Each healthy group must keep its term,
 * and its commands may take 50 ms longer than they would alone. The only excuse is a hand-over by the spread, after
 * the neighbours' own elections have made the hosts so uneven that it wakes.
 */
final class NeighbourTrial {
    private static final long MILLISECOND = 1_000_000;
    private static final long HELD_UP_NS = 50 * MILLISECOND;
    /** Long enough for a neighbour's election and a round of the spread. */
    private static final int TIMEOUTS = 6;

    private final HostRun run;
    private final SpreadTrial spread;
    private final long begunNs;
    private final long allowedNs;
    /** The most and the fewest groups that a host has led. A host compares counts of different ages. */
    private final IntSummaryStatistics counts = new IntSummaryStatistics();

    NeighbourTrial(HostRun run, SpreadTrial spread) {
        this.run = run;
        this.spread = spread;
        begunNs = run.schedule.now();
        allowedNs = HELD_UP_NS + 2 * run.plan.delayNs() + Faults.none().disk().maxForceNs();
    }

    void play() {
        run.onSpread = this::countLeaders;
        final long timeoutNs = run.plan.timeoutNs();
        final List<SimGroup> healthy = run.groups.stream().filter(group -> group.kind.isHealthy()).toList();
        final List<Long> terms = healthy.stream().map(NeighbourTrial::termOf).toList();
        run.groups.stream().filter(group -> !group.kind.isHealthy()).forEach(group -> run.schedule
            .after(run.random.nextLong(HELD_UP_NS), () -> group.actUntil(begunNs + 2 * timeoutNs)));
        while (run.schedule.now() < begunNs + TIMEOUTS * timeoutNs) {
            countLeaders();
            new TimedCommand(healthy.get(run.random.nextInt(healthy.size()))).offer();
            // densest at first, when all neighbours act
            run.pass(run.random.nextLong(run.schedule.now() < begunNs + 4 * HELD_UP_NS ? 20 : 150) * MILLISECOND);
        }
        run.pass(allowedNs);
        for (int i = 0; i < healthy.size(); i++) {
            final SimGroup group = healthy.get(i);
            final boolean isKept = termOf(group) == terms.get(i);
            require(isKept, group, "went from term " + terms.get(i) + " to " + termOf(group));
            run.count(HostEvent.TERM_KEPT, isKept ? 1 : 0);
        }
    }

    private void countLeaders() {
        Arrays.stream(spread.counts()).forEach(counts);
    }

    private static long termOf(SimGroup group) {
        return group.leader().map(leader -> leader.disk().currentTerm()).orElse(-1L);
    }

    private void require(boolean holds, SimGroup group, String otherwise) {
        final boolean wasMoved = group.spreadNs() >= begunNs;
        if (!holds && !(wasMoved && counts.getMax() - counts.getMin() >= SpreadTrial.WAKING_DIFFERENCE)) {
            throw new Violation("Neighbours: " + group.name + " " + otherwise
                + (wasMoved ? ", after its host asked for a hand-over" : ""));
        }
    }

    private final class TimedCommand implements Completion<Long> {
        private final SimGroup group;
        private boolean isCommitted;
        private String state = "unanswered";

        TimedCommand(SimGroup group) {
            this.group = group;
        }

        void offer() {
            final byte[] command = group.cluster.clients().nextCommand(64);
            group.leader().flatMap(SimNode::process).ifPresent(leader -> {
                if (leader.agent().offer(new UnsafeBuffer(command), 0, command.length, this) != RaftNode.ACCEPTED) {
                    state = "refused";
                }
                leader.wake();
            });
            run.schedule.after(allowedNs,
                () -> require(isCommitted, group, "has a command " + state + " after " + allowedNs + " ns"));
        }

        @Override
        public void onCommitted(long index, Long reply) {
            isCommitted = true;
            run.count(HostEvent.TIMED_COMMAND, 1);
        }

        @Override
        public void onRejected(Outcome.Reason reason, int leaderHint) {
            state = "rejected as " + reason;
        }

        @Override
        public void onIndeterminate(Outcome.Cause cause) {
            state = "indeterminate as " + cause;
        }
    }
}
