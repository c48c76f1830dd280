package io.balsa.benchmarks.rig.reports;

import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.Trimming;
import io.balsa.benchmarks.rig.plan.Emulation;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Results.Topic;
import io.balsa.benchmarks.rig.watch.Device;
import io.balsa.benchmarks.rig.watch.KernelCalls;
import io.balsa.harness.report.Spread;
import io.balsa.harness.report.Table;
import io.balsa.raft.RaftStatus;

/** Prints the tables of a comparison: the spread of each figure, and its ratios to the floor and the best peer. */
public final class Report {
    static final String RATE = "opsPerSecond";
    /** As {@link RaftStatus.Stage} names them. */
    private static final List<String> STAGES =
        List.of("queue", "send", "force", "follower_force", "commit", "apply", "answer", "total");

    private final Plan plan;
    private final Results results;

    public Report(Plan plan, Results results) {
        this.plan = plan;
        this.results = results;
    }

    /** Holds the figures of one system under one load. */
    private record Row(Results results, Topic topic, Contender system, String suffix, int load) {
        Row in(Results other) {
            return new Row(other, topic, system, suffix, load);
        }

        List<Cell> samples() {
            return results.samples(topic, system + suffix, load);
        }

        double[] values(String name) {
            return new Results(samples()).values(any -> true, name);
        }

        String median(String name) {
            return has(name) ? String.format(Locale.ROOT, "%,.0f", spread(name).median()) : "";
        }

        boolean has(String name) {
            return values(name).length > 0;
        }

        Spread spread(String name) {
            return Spread.of(values(name));
        }

        String toCounterpart() {
            return system.counterpart().map(peer -> to(peer, RATE)).orElse("");
        }

        String toLeastPeer(String name) {
            return peersBy(name).stream().findFirst().map(peer -> to(peer, name)).orElse("");
        }

        String toGreatestPeer(String name) {
            return peersBy(name).reversed().stream().findFirst().map(peer -> to(peer, name)).orElse("");
        }

        private List<Contender> peersBy(String name) {
            return results.peersBy(topic, work(), load, name);
        }

        private String to(Contender peer, String name) {
            return new Ratio(samples(), results.samples(topic, peer + work(), load)).of(name);
        }

        /** Returns the suffix of the peers' rows with the same state and snapshots. */
        private String work() {
            final RowName own = RowName.parse(system + suffix);
            return own.map() + own.snapshots();
        }
    }

    public void print(PrintStream out, String surroundings) {
        out.println(surroundings);
        if (plan.layout() == Layout.HOSTS) {
            out.println(Calls.line(plan.systems(), Layout.HOSTS, Cell.Kind.WRITE));
            new HostsReport(plan, results).print(out);
        }
        results.byEmulation().forEach(part -> new Report(plan, part).printTables(out));
        plan.emulations().stream().filter(any -> any.applyNs() > 0).forEach(slow -> printApplyCost(out, slow));
        out.println();
        plan.systems().forEach(system -> out.printf("%s: %s%n", system.label(), system.settings()));
    }

    private void printTables(PrintStream out) {
        for (Layout layout : Layout.values()) {
            for (boolean forced : List.of(true, false)) {
                for (int bytes : plan.sizes()) {
                    printLoads(out, new Topic(layout, forced, Cell.Kind.WRITE, bytes), plan.outstanding());
                    printBesideLeader(out, new Topic(layout, forced, Cell.Kind.WRITE, bytes));
                    printStages(out, new Topic(layout, forced, Cell.Kind.WRITE, bytes));
                    printLoads(out, new Topic(layout, forced, Cell.Kind.RATE, bytes), plan.rates());
                    TailReport.all(plan, results, new Topic(layout, forced, Cell.Kind.RATE, bytes))
                        .forEach(tails -> tails.print(out));
                    printLoads(out, new Topic(layout, forced, Cell.Kind.READ, bytes), plan.outstanding());
                    printLoads(out, new Topic(layout, forced, Cell.Kind.PING, bytes), plan.outstanding());
                    printIdle(out, new Topic(layout, forced, Cell.Kind.IDLE, bytes));
                    printHeaps(out, new Topic(layout, forced, Cell.Kind.HEAP, bytes));
                    printTimes(out, new Topic(layout, forced, Cell.Kind.START, bytes));
                    printTimes(out, new Topic(layout, forced, Cell.Kind.FAILOVER, bytes));
                }
            }
        }
        RatioReport.print(results, out);
    }

    private void printApplyCost(PrintStream out, Emulation emulation) {
        final Report slow = new Report(plan, results.under(emulation.label()));
        final Results quick = results.under(emulation.withoutApply().label());
        for (Layout layout : plan.layouts()) {
            for (boolean forced : plan.durable()) {
                for (int bytes : plan.sizes()) {
                    slow.printApplyCost(out, new Topic(layout, forced, Cell.Kind.WRITE, bytes), quick, emulation);
                    slow.printApplyCost(out, new Topic(layout, forced, Cell.Kind.RATE, bytes), quick, emulation);
                }
            }
        }
    }

    private void printApplyCost(PrintStream out, Topic topic, Results quick, Emulation emulation) {
        final List<Integer> loads = topic.kind() == Cell.Kind.RATE ? plan.rates() : plan.outstanding();
        final ToDoubleFunction<Row> addedUs =
            row -> row.spread("p50us").median() - row.in(quick).spread("p50us").median();
        printRows(out, "what the apply adds to the p50: " + topic.title(),
            rows(topic, plan.systems(), loads, "p50us").stream().filter(row -> row.in(quick).has("p50us")).toList(),
            systemAndLoad(topic)
                .text("us without", row -> row.in(quick).median("p50us"))
                .text("us with", row -> row.median("p50us"))
                .number("us added", "%,.0f", addedUs)
                .number("applies", "%.2f", row -> 1e3 * addedUs.applyAsDouble(row) / emulation.applyNs()));
    }

    private void printLoads(PrintStream out, Topic topic, List<Integer> loads) {
        if (!results.any(topic::covers)) {
            return;
        }
        out.printf("%n%s%n", results.titled(topic.title()));
        printCalls(out, topic);
        final Table<Row> measured = loads(topic);
        final Table<Row> missing =
            systemAndLoad(topic).text("", row -> row.system().program().orElseThrow() + " is not on the PATH");
        out.println(measured.header());
        for (int load : loads) {
            for (Contender system : plan.systems()) {
                final List<Row> rows = rows(topic, List.of(system), List.of(load), RATE);
                rows.forEach(row -> out.println(measured.line(row)));
                if (rows.isEmpty() && system.can(topic.layout(), topic.forced()) && !system.isInstalled()) {
                    out.println(missing.line(new Row(results, topic, system, "", load)));
                }
            }
        }
    }

    private static Table<Row> systems() {
        return new Table<Row>().text("system", row -> row.system().label() + row.suffix());
    }

    private static Table<Row> systemAndLoad(Topic topic) {
        return systems().number(topic.kind() == Cell.Kind.RATE ? "a second" : "outstanding", "%,.0f", Row::load);
    }

    private Table<Row> loads(Topic topic) {
        return systemAndLoad(topic)
            .spread("ops/s (min-max)", "%,.0f", row -> row.values(RATE))
            .spread("p50 us (min-max)", "%,.0f", row -> row.values("p50us"))
            .spread("p99 us (min-max)", "%,.0f", row -> row.values("p99us"))
            .text("p50 : floor", row -> ratio(row.values("p50us"), results.floor(topic)))
            .text("p50 : best peer", row -> row.toLeastPeer("p50us"))
            .text("p99 : best peer", row -> row.toLeastPeer("p99us"))
            .text("ops/s : best peer", row -> row.toGreatestPeer(RATE))
            .text("ops/s : jgroups-raft, same work", Row::toCounterpart)
            .number("cpu us/op", "%.1f", row -> row.spread("cpuUsPerOp").median())
            .text("UDP reads/1,000", row -> row.median(KernelCalls.UDP_READS))
            .text("system calls/1,000", row -> row.median(KernelCalls.ALL))
            .number("flushes/s", "%,.0f", row -> row.spread("flushesPerSecond").median())
            .text("B/op written by a member", Report::written)
            .text("others' cpu, steal", row -> String.format(Locale.ROOT, "%.2f, %.2f",
                row.spread("othersCpu").greatest(), row.spread("steal").greatest()))
            .text("most retries", Report::retries)
            .text("warm-up s", Report::warmUp);
    }

    /** Gives the most retries of one sample, and counts the samples that stayed distrusted. */
    private static String retries(Row row) {
        if (!row.has(Attempts.RETRIES)) {
            return "";
        }
        final double[] marks = row.values(Attempts.DISTRUSTED);
        final long distrusted = Arrays.stream(marks).filter(mark -> mark > 0).count();
        return Math.round(row.spread(Attempts.RETRIES).greatest())
            + (distrusted == 0 ? "" : ", " + distrusted + " of " + marks.length + " distrusted");
    }

    private static String written(Row row) {
        if (row.system().isFloor() || row.topic().kind() == Cell.Kind.RATE) {
            return "";
        }
        return row.has(Device.FIGURE) ? row.spread(Device.FIGURE).format("%,.0f") : "not available";
    }

    private void printCalls(PrintStream out, Topic topic) {
        final List<Contender> measured = plan.systems().stream().filter(system -> !system.isFloor()
            && results.any(cell -> topic.covers(cell) && RowName.parse(cell.values().get("system")).system()
                .equals(system.toString())))
            .toList();
        if (!measured.isEmpty()) {
            out.println(Calls.line(measured, topic.layout(), topic.kind()));
            Results.medianOf(results.values(topic::covers, Trimming.FIGURE))
                .ifPresent(seconds -> out.println(Trimming.line(measured, seconds)));
        }
        out.println();
    }

    /** Gives the median length, and counts the samples of starts that reached the cap before they were steady. */
    private static String warmUp(Row row) {
        if (!row.has("warmSeconds")) {
            return "";
        }
        final long capped = Arrays.stream(row.values("steady")).filter(is -> is == 0).count();
        return String.format(Locale.ROOT, "%.0f", row.spread("warmSeconds").median())
            + (capped == 0 ? "" : ", " + capped + " of " + row.values("warmSeconds").length + " not steady");
    }

    private void printBesideLeader(PrintStream out, Topic topic) {
        printRows(out, "one write at a time, p50 us (min-max); each difference is of two loads in a row in one group",
            rows(topic, List.of(Contender.CLIENT), List.of(1), "atLeader.p50us"), systems()
                .spread(Contender.CLIENT.label(), "%,.0f", row -> row.values("p50us"))
                .spread("RaftNode.submit in the leader's process", "%,.0f", row -> row.values("atLeader.p50us"))
                .spread("difference", "%,.0f", row -> row.values("overLeader.p50us")));
    }

    private void printStages(PrintStream out, Topic topic) {
        final Table<Row> table = systems().number("outstanding", "%,.0f", Row::load);
        STAGES.forEach(stage -> table.text(stage, row -> stage(row, stage)));
        printRows(out, "where the time goes in " + Contender.BALSA.label() + ", p50 us (p99 us), force beside commit",
            rows(topic, List.of(Contender.BALSA), plan.outstanding(), "total.p50us"), table);
    }

    /** Is empty where no command was followed that far. */
    private static String stage(Row row, String stage) {
        return row.has(stage + ".p50us") && row.has(stage + ".p99us") ? String.format(Locale.ROOT, "%,.0f (%,.0f)",
            row.spread(stage + ".p50us").median(), row.spread(stage + ".p99us").median()) : "";
    }

    private void printTimes(PrintStream out, Topic topic) {
        printRows(out, topic.title(), rows(topic, plan.systems(), List.of(1), "ms"), systems()
            .spread("ms (min-max)", "%,.0f", row -> row.values("ms"))
            .text("how often", row -> row.values("ms").length)
            .text(": best peer", row -> row.toLeastPeer("ms")));
    }

    private void printIdle(PrintStream out, Topic topic) {
        printRows(out, topic.title(), rows(topic, plan.systems(), List.of(0), "percent"),
            systems().spread("% of a core, all its nodes (min-max)", "%.1f", row -> row.values("percent")));
    }

    private void printHeaps(PrintStream out, Topic topic) {
        printRows(out, topic.title(), rows(topic, plan.systems(), List.of(0), Cell.HEAP_MB),
            systems().spread("MB (min-max)", "%,.1f", row -> row.values(Cell.HEAP_MB)));
    }

    /** Returns the rows that have the named figure. */
    private List<Row> rows(Topic topic, List<Contender> systems, List<Integer> loads, String name) {
        return loads.stream().flatMap(load -> systems.stream().flatMap(
            system -> results.suffixes(system).stream().map(suffix -> new Row(results, topic, system, suffix, load))))
            .filter(row -> row.has(name)).toList();
    }

    private void printRows(PrintStream out, String title, List<Row> rows, Table<Row> table) {
        if (!rows.isEmpty()) {
            out.printf("%n%s%n%n", results.titled(title));
            table.print(out, rows);
        }
    }

    static String ratio(double[] values, OptionalDouble base) {
        return base.isPresent() && values.length > 0
            ? String.format(Locale.ROOT, "%.2f", Spread.of(values).median() / base.getAsDouble()) : "";
    }
}
