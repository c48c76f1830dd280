package io.balsa.benchmarks.rig.reports;

import java.io.PrintStream;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Results.Topic;
import io.balsa.benchmarks.rig.watch.Incident.Cause;
import io.balsa.harness.report.Chart;
import io.balsa.harness.report.Spread;
import io.balsa.harness.report.Table;

/** Reports the open loops of one topic at one rate: percentiles, what happened meanwhile, and the longest stalls. */
record TailReport(Plan plan, Results results, Topic topic, int rate) {
    private static final List<Double> SHOWN = List.of(50.0, 90.0, 99.0, 99.9, 99.99);
    private static final List<Double> SHOWN_NET = List.of(99.0, 99.9, 99.99);
    private static final int STALLS_SHOWN = 3;

    private record Stall(Contender system, Cell cell) {
    }

    /** Returns a report for each rate that was measured. */
    static List<TailReport> all(Plan plan, Results results, Topic topic) {
        return plan.rates().stream().map(rate -> new TailReport(plan, results, topic, rate))
            .filter(report -> !report.systems().isEmpty()).toList();
    }

    /** Returns the systems that were measured; the floors stand beside those of every layout. */
    private List<Contender> systems() {
        final List<Contender> measured =
            plan.systems().stream().filter(system -> values(system, Tails.name(50, false)).length > 0).toList();
        return topic.layout() != Layout.JVM && measured.stream().allMatch(Contender::isFloor) ? List.of() : measured;
    }

    void print(PrintStream out) {
        out.printf(Locale.ROOT, "%n%s, ms from when each was due; net: less the machine's pauses%n%n", title());
        final Table<Contender> table = new Table<Contender>().text("system", Contender::label);
        SHOWN.forEach(at -> table.text(title(at), system -> milliseconds(system, Tails.name(at, false))));
        table.text("longest", system -> milliseconds(system, "maxus"));
        SHOWN_NET.forEach(at -> table.text((SHOWN_NET.indexOf(at) == 0 ? "net: " : "") + title(at),
            system -> milliseconds(system, Tails.name(at, true))));
        table.number("never sent", "%,.0f", system -> median(system, "unsent")).print(out, systems());
        printIncidents(out);
        printStalls(out);
    }

    private void printIncidents(PrintStream out) {
        out.printf("%nmeanwhile, on all nodes together: ms in all (the longest), and in the last three columns how "
            + "often (ms of the longest latency around them)%n%n");
        final Table<Contender> table = new Table<Contender>().text("system", Contender::label);
        for (Cause cause : Cause.values()) {
            table.text(cause.words(), system -> sum(system, cause));
        }
        table.print(out, systems());
        if (systems().stream().anyMatch(system -> median(system, "privileged") < 1)) {
            out.printf("%nThe hiccup meters were refused real-time priority (taskset, chrt), so the machine's pauses "
                + "include their waits for the measured threads. Run as root to separate them.%n");
        }
    }

    private String sum(Contender system, Cause cause) {
        final double amount = median(system, Tails.name(cause, cause.lasts() ? "Ms" : "Count"));
        return amount == 0 ? "0"
            : String.format(Locale.ROOT, "%,.0f (%,.0f)", amount, median(system, Tails.name(cause, "LongestMs")));
    }

    private void printStalls(PrintStream out) {
        out.printf("%nthe longest stalls%n%n");
        new Table<Stall>()
            .text("system", stall -> stall.system().label())
            .number("ms", "%,.1f", stall -> stall.cell().number("ms"))
            .number("at second", "%.1f", stall -> stall.cell().number("atSecond"))
            .text("coincided with", stall -> stall.cell().values().get("coincided"))
            .print(out, systems().stream().flatMap(this::longestStalls).toList());
    }

    private Stream<Stall> longestStalls(Contender system) {
        final Topic stalls = topicOf(system, Cell.Kind.STALL);
        return results.cells().stream()
            .filter(cell -> stalls.covers(cell) && cell.is("system", system) && cell.is("load", rate))
            .sorted(Comparator.comparingDouble(cell -> -cell.number("ms"))).limit(STALLS_SHOWN)
            .map(cell -> new Stall(system, cell));
    }

    /** Returns the percentile plot, as SVG. */
    String chart() {
        return Chart.beside(title(), List.of(plot("milliseconds from when a command was due", false),
            plot("the same, less the machine's pauses", true)));
    }

    private Chart plot(String yTitle, boolean net) {
        final Chart chart = Chart.ofPercentiles(yTitle);
        for (Contender system : systems()) {
            for (double at : Tails.PERCENTILES) {
                chart.percentile(system.colour(), system.label(), at,
                    Math.max(1, median(system, Tails.name(at, net))) / 1e3);
            }
        }
        return chart;
    }

    private String title() {
        return String.format(Locale.ROOT, "%,d a second for %.0f s: %s", rate, median(systems().getFirst(), "seconds"),
            new Topic(topic.layout(), topic.forced(), Cell.Kind.WRITE, topic.bytes()).title());
    }

    private static String title(double percentile) {
        return "p" + BigDecimal.valueOf(percentile).stripTrailingZeros().toPlainString();
    }

    private String milliseconds(Contender system, String name) {
        final double ms = median(system, name) / 1e3;
        return String.format(Locale.ROOT, ms < 10 ? "%.2f" : ms < 100 ? "%.1f" : "%,.0f", ms);
    }

    private double median(Contender system, String name) {
        return Spread.of(values(system, name)).median();
    }

    private double[] values(Contender system, String name) {
        return results.values(topicOf(system, Cell.Kind.RATE), system, rate, name);
    }

    private Topic topicOf(Contender system, Cell.Kind kind) {
        return new Topic(system.isFloor() ? Layout.JVM : topic.layout(), topic.forced(), kind, topic.bytes());
    }
}
