package io.balsa.benchmarks.rig.reports;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.plan.HostsPlan;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.plan.Trial;
import io.balsa.harness.report.Table;

/** Prints a table for each trial between hosts, with a row for each link and system. */
final class HostsReport {
    static final String RATE = "megabytesPerSecond";

    private final Plan plan;
    private final Results results;

    HostsReport(Plan plan, Results results) {
        this.plan = plan;
        this.results = results;
    }

    private record Row(Trial trial, Link link, Contender system, String rmemMax) {
        boolean covers(Cell cell) {
            return cell.is("kind", trial) && cell.is("link", link.name()) && cell.is("system", system)
                && cell.is("rmemMax", rmemMax);
        }
    }

    void print(PrintStream out) {
        out.println();
        plan.hosts().links().forEach(link -> out.println(link.describe()));
        for (Trial trial : Trial.values()) {
            if (plan.hosts().has(trial)) {
                out.printf("%n%s%n%n", trial.title());
                table(trial).print(out, rows(trial));
            }
        }
    }

    private List<Row> rows(Trial trial) {
        final List<Link> links = new ArrayList<>(trial == Trial.SMALL ? List.of(HostsPlan.LOOPBACK) : List.of());
        plan.hosts().links().stream().filter(link -> plan.hosts().trials(link).contains(trial)).forEach(links::add);
        final List<Row> rows = new ArrayList<>();
        for (Link link : links) {
            for (Contender system : plan.systems()) {
                for (String rmemMax : plan.hosts().rmemMax()) {
                    if (plan.hosts().includes(system, rmemMax, trial)) {
                        rows.add(new Row(trial, link, system, rmemMax));
                    }
                }
            }
        }
        return rows;
    }

    private Table<Row> table(Trial trial) {
        final Table<Row> names = new Table<Row>()
            .text("link", row -> row.link().name())
            .text("system", row -> row.system().label()
                + (row.rmemMax().equals(HostsPlan.MACHINE) ? "" : ", rmem_max " + row.rmemMax()));
        final Table<Row> figures = switch (trial) {
            case SMALL -> names.spread("p50 us", "%,.0f", repeats("p50us"))
                .text("p50 : (round trip + loopback)", this::toFloor)
                .spread("p99 us", "%,.0f", repeats("p99us"));
            case LARGE -> names.text("bytes", medians("%,.0f", "bytes"))
                .spread("p50 us", "%,.0f", repeats("p50us"))
                .spread("sent : payload", "%.2f", repeats("sentToPayload"));
            case PIPELINED -> withRates(names.text("outstanding", medians("%,.0f", "load")));
            case DOWN -> names.text("writes", medians("%,.0f", "operations"))
                .spread("p50 us", "%,.0f", repeats("p50us"))
                .spread("p99 us", "%,.0f", repeats("p99us"))
                .text("p99 : etcd", ratio("p99us", Contender.ETCD));
            case SNAPSHOT -> withRates(names.text("bytes", medians("%,.0f", "bytes")))
                .spread("back after s", "%.1f", repeats("seconds"));
        };
        return figures.text("elections", this::elections)
            .text("cores: nodes, link, caller", medians("%.2f", "nodesCpu", "linkCpu", "callerCpu"))
            .text("others' cpu, steal", medians("%.2f", "othersCpu", "steal"))
            .text("failures", this::failures);
    }

    private Table<Row> withRates(Table<Row> table) {
        return table.spread("payload MB/s", "%.2f", repeats(RATE))
            .text(": TCP", ratio(RATE, Contender.TCP))
            .text(": etcd", ratio(RATE, Contender.ETCD))
            .spread("sent : payload", "%.2f", repeats("sentToPayload"));
    }

    private Function<Row, double[]> repeats(String name) {
        return row -> values(row, name);
    }

    private Function<Row, String> medians(String format, String... names) {
        return row -> Arrays.stream(names).flatMapToDouble(name -> median(row, name).stream())
            .mapToObj(value -> String.format(Locale.ROOT, format, value)).collect(Collectors.joining(", "));
    }

    private Function<Row, String> ratio(String name, Contender base) {
        return row -> Report.ratio(values(row, name), median(beside(row, base), name));
    }

    private String toFloor(Row row) {
        final OptionalDouble roundTrip = median(beside(row, Contender.TCP), "p50us");
        final OptionalDouble loopback =
            median(new Row(row.trial(), HostsPlan.LOOPBACK, row.system(), row.rmemMax()), "p50us");
        if (row.system().isFloor() || row.link().equals(HostsPlan.LOOPBACK) || roundTrip.isEmpty()
            || loopback.isEmpty()) {
            return "";
        }
        return Report.ratio(values(row, "p50us"), OptionalDouble.of(roundTrip.getAsDouble() + loopback.getAsDouble()));
    }

    /** Gives the sum, because a median would hide a single election. */
    private String elections(Row row) {
        final double[] terms = values(row, "elections");
        return row.system().isFloor() || terms.length == 0 ? "" : String.valueOf((long) Arrays.stream(terms).sum());
    }

    private String failures(Row row) {
        final List<Cell> cells = results.cells().stream().filter(row::covers).toList();
        if (cells.isEmpty()) {
            return row.system().isInstalled() ? "FAILED: its process ended early"
                : row.system().program().orElseThrow() + " is not on the PATH";
        }
        final List<String> reasons = cells.stream().map(cell -> cell.values().get("failure")).filter(Objects::nonNull)
            .toList();
        return reasons.isEmpty() ? "" : "FAILED " + reasons.size() + " of " + cells.size() + ": " + reasons.getFirst();
    }

    private Row beside(Row row, Contender system) {
        return new Row(row.trial(), row.link(), system, plan.hosts().rmemMax().getFirst());
    }

    private double[] values(Row row, String name) {
        return results.values(row::covers, name);
    }

    private OptionalDouble median(Row row, String name) {
        return Results.medianOf(values(row, name));
    }
}
