package io.balsa.benchmarks.rig.reports;

import java.util.List;
import java.util.Map;

import io.balsa.benchmarks.rig.load.Span;
import io.balsa.benchmarks.rig.load.Timeline;

/** Counts the stalls of emulated disks that callers felt. A call feels a stall if it waits through half of it. */
final class FeltStalls {
    static final String STALLS = "diskStalls";
    static final String FELT = "diskStallsFelt";
    /** Leaves out the time of each wait in which the computer was paused. */
    static final String FELT_NET = "diskStallsFeltNet";
    static final String CALLS = "callsThatFeltStalls";

    private FeltStalls() {
    }

    /** Counts only the stalls that lie wholly within a turn, since too few calls may meet the others. */
    static Map<String, Double> figures(List<Timeline> turns, List<Span> stalls, List<Span> pauses) {
        final List<Span> apart = Span.union(pauses);
        double within = 0;
        double felt = 0;
        double feltNet = 0;
        double calls = 0;
        for (Timeline turn : turns) {
            for (Span stall : stalls.stream().filter(any -> turn.span().commonNs(any) == any.ns()).toList()) {
                final List<Span> waits = turn.waitsWithin(stall).filter(wait -> 2 * wait.ns() >= stall.ns()).toList();
                within++;
                calls += waits.size();
                felt += waits.isEmpty() ? 0 : 1;
                feltNet += waits.stream().anyMatch(wait -> 2 * netNs(wait, apart) >= stall.ns()) ? 1 : 0;
            }
        }
        return Map.of(STALLS, within, FELT, felt, FELT_NET, feltNet, CALLS, calls);
    }

    private static long netNs(Span wait, List<Span> pauses) {
        return wait.ns() - pauses.stream().mapToLong(wait::commonNs).sum();
    }
}
