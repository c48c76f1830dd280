package io.balsa.benchmarks.rig.scenarios.groups;

import java.io.PrintStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.reports.Calls;
import io.balsa.benchmarks.rig.reports.Cell;
import io.balsa.benchmarks.rig.reports.RatioReport;
import io.balsa.benchmarks.rig.reports.Results;
import io.balsa.harness.report.Table;

/** Prints the tables of each {@link GroupsPlan}: medians, and their spreads. */
public final class GroupsReport {
    private GroupsReport() {
    }

    public static void rates(GroupsPlan.Rates plan, Results results, PrintStream out) {
        for (int load : plan.outstanding) {
            final Function<String, Function<Contender, double[]>> figure = name -> system -> results
                .values(cell -> cell.is("system", system) && cell.is("load", load), name);
            final Function<Contender, double[]> rates = figure.apply("opsPerSecond");
            final Function<String, Function<Contender, String>> median =
                name -> figure.apply(name).andThen(values -> shown("%,.0f", median(values)));
            // A peer without a figure may be the better one, and its NaN leaves the ratios empty.
            final double betterPeer = plan.systems.stream().filter(Contender::isPeer).map(rates)
                .mapToDouble(GroupsReport::median).max().orElse(Double.NaN);
            out.printf(Locale.ROOT, "%n%d groups on three hosts in one JVM, %d of %d B under way in each, forced%n%n",
                plan.groups, load, GroupsPlan.COMMAND_BYTES);
            new Table<Contender>().text("system", Contender::label)
                .spread("commands a second", "%,.0f", rates)
                .text("times the better peer", system -> shown("%.2f", median(rates.apply(system)) / betterPeer))
                .spread("p50, us", "%,.0f", figure.apply("p50us"))
                .spread("p99, us", "%,.0f", figure.apply("p99us"))
                .spread("CPU a command, us", "%,.1f", figure.apply("cpuUsPerOp"))
                .text("threads", median.apply("threads"))
                .text("flushes a second", median.apply("flushesPerSecond"))
                .text("cores of others", figure.apply("othersCpu").andThen(cores -> shown("%.2f", median(cores))))
                .text("warm-up, s", median.apply("warmSeconds"))
                .text("steady samples", figure.apply("steady")
                    .andThen(steady -> (int) Arrays.stream(steady).sum() + " of " + steady.length))
                .print(out, plan.systems);
        }
        RatioReport.print(results, out);
        out.println();
        out.println(Calls.line(plan.systems, Layout.JVM, Cell.Kind.WRITE));
    }

    /** Pools the commands of all turns, since one turn has only a few. */
    public static void delays(GroupsPlan.Delays plan, Results results, PrintStream out) {
        for (String members : rows(results, FollowerDelay.MEMBERS)) {
            final Function<String, Function<String, double[]>> figure = name -> system -> results
                .values(cell -> cell.is("system", system) && cell.is(FollowerDelay.MEMBERS, members), name);
            final Function<String, double[]> later = figure.apply(ApplyTimes.LATER);
            out.printf(Locale.ROOT, "%nlone commands, %s members, forced, %s: median (quartiles)%n%n", members,
                plan.mtu > 0 ? "MTU " + plan.mtu : "loopback");
            new Table<String>().text("system", system -> system)
                .spread("call to the leader's apply, ms", "%,.2f",
                    figure.apply(ApplyTimes.LEADER).andThen(Results::middleHalf))
                .spread("later at the last follower, ms", "%,.2f", later.andThen(Results::middleHalf))
                .text("at most, ms", later.andThen(all -> shown("%,.2f", Arrays.stream(all).max().orElse(Double.NaN))))
                .text("commands", later.andThen(all -> all.length))
                .print(out, rows(results, "system").stream().sorted().toList());
        }
    }

    public static void costs(GroupsPlan.Costs plan, Results results, PrintStream out) {
        out.printf(Locale.ROOT, "%n%d groups on three host processes, with a cluster key%n%n", plan.groups);
        final Function<String, double[]> values = row -> results.values(cell -> cell.is("figure", row), "value");
        new Table<String>().text("figure", row -> row).spread("value", "%,.2f", values)
            .text("starts", row -> values.apply(row).length).print(out, rows(results, "figure"));
        if (!plan.parts.contains(GroupsPlan.Costs.Part.FAULTS)) {
            return;
        }
        out.println();
        final Function<String, Function<String, double[]>> figure =
            name -> row -> results.values(cell -> cell.is("disturbance", row), name);
        new Table<String>().text("while another group", row -> row)
            .spread("longest read, ms", "%,.1f", figure.apply("read"))
            .spread("longest write, ms", "%,.1f", figure.apply("write"))
            .spread("p50 of writes, ms", "%,.1f", figure.apply("writeP50"))
            .spread("elections in quiet groups", "%,.0f", figure.apply("elections"))
            .spread("transfers in quiet groups", "%,.0f", figure.apply("transfers"))
            .spread("garbage collection, ms", "%,.0f", figure.apply("gcMs"))
            .print(out, rows(results, "disturbance"));
    }

    private static List<String> rows(Results results, String name) {
        return results.cells().stream().flatMap(cell -> Stream.ofNullable(cell.values().get(name))).distinct().toList();
    }

    private static double median(double[] values) {
        return Results.medianOf(values).orElse(Double.NaN);
    }

    private static String shown(String format, double value) {
        return Double.isNaN(value) ? "" : String.format(Locale.ROOT, format, value);
    }
}
