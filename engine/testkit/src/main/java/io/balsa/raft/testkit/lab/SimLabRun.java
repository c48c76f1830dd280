package io.balsa.raft.testkit.lab;

import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.checks.Violation;

/** Runs one lab scenario on simulated servers, under one seed. */
public final class SimLabRun {
    private final LabScenario scenario;
    private final long seed;
    private final boolean plainRaft;

    /**
     * Prepares a run.
     *
     * @param plainRaft whether to turn off PreVote and CheckQuorum
     */
    public SimLabRun(LabScenario scenario, long seed, boolean plainRaft) {
        this.scenario = scenario;
        this.seed = seed;
        this.plainRaft = plainRaft;
    }

    /** Plays the scenario, and throws a {@link Violation} if it fails a check or exceeds a bound. */
    public LabFigures play() {
        final AppliedLog applied = new AppliedLog();
        try (SimLab<Long> lab = group(applied, false)) {
            return play(lab, applied);
        }
    }

    /** Replays the scenario, and returns its last events and the URL of its page, whether it passes or fails. */
    public String transcript() {
        final AppliedLog applied = new AppliedLog();
        try (SimLab<Long> lab = group(applied, true)) {
            final String title = scenario + ", seed " + seed;
            String end;
            try {
                end = "holds: " + play(lab, applied) + "\n" + lab.page(title).publish();
            } catch (Violation broken) {
                end = broken.getMessage() + "\n" + lab.page(title, broken).publish();
            }
            return lab.transcript() + "\n\n" + end;
        }
    }

    private SimLab<Long> group(AppliedLog applied, boolean transcribed) {
        return new SimLab<>(SimLab.Options.of(scenario.servers()).withPlainRaft(plainRaft), seed,
            applied.serviceOf(scenario), transcribed);
    }

    private LabFigures play(SimLab<Long> lab, AppliedLog applied) {
        try {
            scenario.script().accept(new Tester(lab, applied));
        } catch (RuntimeException | AssertionError broken) {
            throw new Violation(scenario + ", seed " + seed + ", at " + Math.round(lab.nowMs()) + " ms: "
                + lab.firstOf(broken).getMessage(), broken);
        }
        return new LabFigures(lab.nowMs() / 1e3, lab.size(), lab.requests(), lab.bytes(), applied.lastIndex());
    }
}
