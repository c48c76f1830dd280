package io.balsa.benchmarks.rig.reports;

import java.io.PrintStream;
import java.math.BigDecimal;
import java.util.Arrays;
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

    /** Names a system in one of its {@linkplain RowName variants}. */
    private record Row(Contender contender, String suffix) {
        String label() {
            return contender.label() + suffix;
        }

        boolean isFloor() {
            return contender.isFloor();
        }
    }

    private record Stall(Row system, Cell cell) {
    }

    /** Returns a report for each rate that was measured. */
    static List<TailReport> all(Plan plan, Results results, Topic topic) {
        return plan.rates().stream().map(rate -> new TailReport(plan, results, topic, rate))
            .filter(report -> !report.systems().isEmpty()).toList();
    }

    /** Returns the systems that were measured; the floors stand beside those of every layout. */
    private List<Row> systems() {
        final List<Row> measured = plan.systems().stream()
            .flatMap(system -> results.suffixes(system).stream().map(suffix -> new Row(system, suffix)))
            .filter(system -> values(system, Tails.name(50, false)).length > 0).toList();
        return topic.layout() != Layout.JVM && measured.stream().allMatch(Row::isFloor) ? List.of() : measured;
    }

    void print(PrintStream out) {
        printTitle(out, title() + ", ms from when each was due; net: less the machine's pauses");
        final Table<Row> table = new Table<Row>().text("system", Row::label);
        SHOWN.forEach(at -> table.text(title(at), system -> milliseconds(median(system, Tails.name(at, false)))));
        table.text("longest", system -> milliseconds(Spread.of(values(system, "maxus")).greatest()));
        SHOWN_NET.forEach(at -> table.text((SHOWN_NET.indexOf(at) == 0 ? "net: " : "") + title(at),
            system -> milliseconds(median(system, Tails.name(at, true)))));
        table.number("never sent", "%,.0f", system -> total(system, "unsent")).print(out, systems());
        printFelt(out);
        printIncidents(out);
        printStalls(out);
    }

    private void printTitle(PrintStream out, String title) {
        out.printf("%n%s%n%n", results.titled(title));
    }

    private void printFelt(PrintStream out) {
        if (systems().stream().anyMatch(system -> total(system, FeltStalls.STALLS) > 0)) {
            printTitle(out, "stalls of the disks in all starts; a call feels one if it waits through half of it");
            new Table<Row>().text("system", Row::label)
                .number("stalls", "%,.0f", system -> total(system, FeltStalls.STALLS))
                .number("felt", "%,.0f", system -> total(system, FeltStalls.FELT))
                .number("net: felt", "%,.0f", system -> total(system, FeltStalls.FELT_NET))
                .number("calls that felt one", "%,.0f", system -> total(system, FeltStalls.CALLS))
                .print(out, systems());
        }
    }

    private void printIncidents(PrintStream out) {
        printTitle(out, "meanwhile, on all nodes together: ms in all (the longest), and in the last three columns how "
            + "often (ms of the longest latency around them)");
        final Table<Row> table = new Table<Row>().text("system", Row::label);
        for (Cause cause : Cause.values()) {
            table.text(cause.words(), system -> sum(system, cause));
        }
        table.print(out, systems());
        if (systems().stream().anyMatch(system -> median(system, "privileged") < 1)) {
            out.printf("%nThe hiccup meters were refused real-time priority (taskset, chrt), so the machine's pauses "
                + "include their waits for the measured threads. Run as root to separate them.%n");
        }
    }

    private String sum(Row system, Cause cause) {
        final double amount = median(system, Tails.name(cause, cause.lasts() ? "Ms" : "Count"));
        return amount == 0 ? "0"
            : String.format(Locale.ROOT, "%,.0f (%,.0f)", amount, median(system, Tails.name(cause, "LongestMs")));
    }

    private void printStalls(PrintStream out) {
        printTitle(out, "the longest stalls");
        new Table<Stall>()
            .text("system", stall -> stall.system().label())
            .number("ms", "%,.1f", stall -> stall.cell().number("ms"))
            .number("at second", "%.1f", stall -> stall.cell().number("atSecond"))
            .text("coincided with", stall -> stall.cell().values().get("coincided"))
            .print(out, systems().stream().flatMap(this::longestStalls).toList());
    }

    private Stream<Stall> longestStalls(Row system) {
        return samples(system, Cell.Kind.STALL).stream()
            .sorted(Comparator.comparingDouble(cell -> -cell.number("ms"))).limit(STALLS_SHOWN)
            .map(cell -> new Stall(system, cell));
    }

    /** Returns the percentile plot, as SVG. */
    String chart() {
        return Chart.beside(results.titled(title()), List.of(plot("milliseconds from when a command was due", false),
            plot("the same, less the machine's pauses", true)));
    }

    private Chart plot(String yTitle, boolean net) {
        final Chart chart = Chart.ofPercentiles(yTitle);
        for (Row system : systems()) {
            for (double at : Tails.PERCENTILES) {
                final double ms = Math.max(1, median(system, Tails.name(at, net))) / 1e3;
                if (system.suffix().isEmpty()) {
                    chart.percentile(system.contender().colour(), system.label(), at, ms);
                } else {
                    chart.percentile(system.contender() + system.suffix(), at, ms);
                }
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

    private static String milliseconds(double us) {
        final double ms = us / 1e3;
        return String.format(Locale.ROOT, ms < 10 ? "%.2f" : ms < 100 ? "%.1f" : "%,.0f", ms);
    }

    private double median(Row system, String name) {
        return Spread.of(values(system, name)).median();
    }

    private double[] values(Row system, String name) {
        return new Results(samples(system, Cell.Kind.RATE)).values(any -> true, name);
    }

    private double total(Row system, String name) {
        return Arrays.stream(values(system, name)).sum();
    }

    private List<Cell> samples(Row system, Cell.Kind kind) {
        final Layout layout = system.isFloor() ? Layout.JVM : topic.layout();
        return results.samples(new Topic(layout, topic.forced(), kind, topic.bytes()),
            system.contender() + system.suffix(), rate);
    }
}
