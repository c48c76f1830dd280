package io.balsa.benchmarks.rig.scenarios.links;

import java.io.IOException;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

import io.balsa.benchmarks.hosts.Hosts;
import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.HostedEtcd;
import io.balsa.benchmarks.rig.peers.HostedJvms;
import io.balsa.benchmarks.rig.peers.HostedMembers;
import io.balsa.benchmarks.rig.peers.Setting;
import io.balsa.benchmarks.rig.plan.HostsPlan;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.plan.Trial;
import io.balsa.benchmarks.rig.reports.Cell;

/** Measures one system on every link, and prints a cell for each repeat of each trial, also if it fails. */
public final class HostsMeasure {
    /** Failures take long, so a trial is given up after so many. */
    private static final int MAX_FAILURES = 2;

    private final Plan plan;
    private final Trials trials;
    private final Consumer<Cell> cells;

    HostsMeasure(Plan plan, Trials trials, Consumer<Cell> cells) {
        this.plan = plan;
        this.trials = trials;
        this.cells = cells;
    }

    /** Makes the hosts and measures the plan's first system. This process must be {@link Hosts#isolated}. */
    public static void run(Plan plan, Setting setting, Consumer<Cell> cells) throws IOException {
        try (Hosts hosts = Hosts.create(Subject.NODES, setting.dir());
             Trials trials = trials(plan, hosts, setting)) {
            hosts.connectCaller();
            if (!plan.hosts().rmemMax().getFirst().equals(HostsPlan.MACHINE)) {
                hosts.limitSocketBuffers(Integer.parseInt(plan.hosts().rmemMax().getFirst()));
            }
            if (!plan.hosts().tcp().isEmpty()) {
                hosts.useCongestionControl(plan.hosts().tcp());
            }
            new HostsMeasure(plan, trials, cells).measureLinks(hosts);
        }
    }

    /** Returns the trials of the plan's first system, with nothing started yet. */
    private static Trials trials(Plan plan, Hosts hosts, Setting setting) {
        final Contender system = plan.systems().getFirst();
        if (system == Contender.TCP) {
            return new TcpTrials(plan, hosts);
        }
        final HostedMembers members =
            system == Contender.ETCD ? new HostedEtcd(hosts, setting) : new HostedJvms(hosts, system, setting);
        return new GroupTrials(plan, hosts, members, setting);
    }

    private void measureLinks(Hosts hosts) throws IOException {
        hosts.bypassLink();
        warmUp();
        // The JVMs keep getting faster, which matters most to the shortest round trips.
        for (Link link : plan.hosts().links().stream().sorted(Comparator.comparingLong(Link::roundTripNs).reversed())
            .toList()) {
            hosts.use(link);
            trials.reset();
            plan.hosts().trials(link).forEach(trial -> measure(trial, link));
        }
        if (plan.hosts().has(Trial.SMALL)) {
            hosts.bypassLink();
            trials.reset();
            measure(Trial.SMALL, HostsPlan.LOOPBACK);
        }
    }

    private void warmUp() {
        for (int attempt = 1; attempt <= MAX_FAILURES; attempt++) {
            try {
                trials.warmUp();
                return;
            } catch (Exception e) {
                System.err.println("rig: the warm-up failed (" + reason(e) + "): "
                    + (attempt < MAX_FAILURES ? "it begins anew" : "the first figures may be cold"));
            }
        }
    }

    /** Measures all repeats of a trial. After a failure the system begins anew. */
    void measure(Trial trial, Link link) {
        if (!trial.appliesTo(plan.systems().getFirst())) {
            return;
        }
        final long startNs = System.nanoTime();
        boolean prepared = false;
        int failures = 0;
        for (int repeat = 0; repeat < plan.repeats() && failures < MAX_FAILURES; repeat++) {
            final Map<String, String> circumstances = Cell.circumstances(plan, trial, link);
            final Map<String, Double> figures = new TreeMap<>();
            try {
                if (!prepared) {
                    trials.prepare(trial, link);
                    prepared = true;
                }
                figures.putAll(trials.measure(trial, link));
            } catch (Exception e) {
                circumstances.put("failure", reason(e));
                failures++;
                prepared = false;
                trials.reset();
            }
            figures.put("elections", (double) trials.newTerms());
            cells.accept(Cell.of(circumstances, figures));
        }
        System.err.printf(Locale.ROOT, "  %s, %s: %.0f s%s%n", link.name(), trial, (System.nanoTime() - startNs) / 1e9,
            failures > 0 ? ", failed" : "");
    }

    private static String reason(Exception failure) {
        final Throwable cause = failure instanceof ExecutionException ? failure.getCause() : failure;
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString()).replaceAll("[\\p{Cntrl}|]+", " ");
    }
}
