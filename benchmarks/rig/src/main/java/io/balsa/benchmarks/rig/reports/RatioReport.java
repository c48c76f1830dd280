package io.balsa.benchmarks.rig.reports;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

import io.balsa.harness.report.Table;

/** Prints Balsa's ratios to jgroups-raft with the same work, to other builds, and between its own variants. */
public final class RatioReport {
    /** Samples are compared where they agree in all of these. */
    private static final List<String> LOAD =
        List.of("layout", "durability", "link", "rmemMax", "kind", "bytes", "load");

    private RatioReport() {
    }

    private record Row(String load, String systems, Ratio ratio) {
        String rate() {
            return ratio.ours().getFirst().values().containsKey(HostsReport.RATE) ? HostsReport.RATE : Report.RATE;
        }
    }

    /** Prints nothing where the results hold no such pair. */
    public static void print(Results results, PrintStream out) {
        final List<Row> rows = new ArrayList<>();
        results.cells().stream()
            .filter(cell -> cell.values().containsKey(Report.RATE) || cell.values().containsKey(HostsReport.RATE))
            .collect(Collectors.groupingBy(RatioReport::load, LinkedHashMap::new,
                Collectors.groupingBy(cell -> cell.values().get("system"), TreeMap::new, Collectors.toList())))
            .forEach((load, systems) -> systems.forEach((one, ours) -> systems.forEach((other, theirs) -> {
                if (RowName.parse(one).isComparedWith(RowName.parse(other))) {
                    rows.add(new Row(load, one + " : " + other, new Ratio(ours, theirs)));
                }
            })));
        if (rows.isEmpty()) {
            return;
        }
        out.printf("%n%s%n%n",
            results.titled("ratios: the median of neighbouring turns (quartiles); without pairs, that of the medians"));
        new Table<Row>().text("load", Row::load).text("systems", Row::systems)
            .text("rate", row -> row.ratio().of(row.rate()))
            .text("p50", row -> row.ratio().of("p50us"))
            .text("p99", row -> row.ratio().of("p99us"))
            .text("p99.9", row -> row.ratio().of("p999us"))
            .text("cpu/op", row -> row.ratio().of("cpuUsPerOp"))
            .text("pairs", row -> row.ratio().byRound(row.rate()).length)
            .print(out, rows);
    }

    private static String load(Cell cell) {
        return LOAD.stream().filter(cell.values()::containsKey).map(name -> switch (name) {
            case "bytes" -> Math.round(cell.number(name)) + " B";
            case "load" -> Math.round(cell.number(name)) + (cell.is("kind", "rate") ? " a second" : " under way");
            default -> cell.values().get(name);
        }).collect(Collectors.joining(", "));
    }
}
