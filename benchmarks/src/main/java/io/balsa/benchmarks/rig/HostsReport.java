package io.balsa.benchmarks.rig;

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

/** Prints a table for each trial between hosts, with a row for each link and system. */
final class HostsReport {
    private static final String RATE = "megabytesPerSecond";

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

    private record Column(String title, Function<Row, String> text) {
    }

    void print(PrintStream out) {
        out.println();
        plan.hosts().links().forEach(link -> out.println(link.describe()));
        for (Trial trial : Trial.values()) {
            if (plan.hosts().has(trial)) {
                final List<Column> columns = columns(trial);
                out.printf("%n%s%n%n| %s |%n%s|%n", trial.title(), joined(columns, Column::title),
                    "|---".repeat(columns.size()));
                rows(trial).forEach(row -> out.printf("| %s |%n", joined(columns, column -> column.text().apply(row))));
            }
        }
    }

    private static String joined(List<Column> columns, Function<Column, String> text) {
        return columns.stream().map(text).collect(Collectors.joining(" | "));
    }

    private List<Row> rows(Trial trial) {
        final List<Link> links = new ArrayList<>(trial == Trial.SMALL ? List.of(HostsMeasure.LOOPBACK) : List.of());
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

    private List<Column> columns(Trial trial) {
        final Column p50 = spread("p50 us", "p50us", "%,.0f");
        final Column p99 = spread("p99 us", "p99us", "%,.0f");
        final Column sent = spread("sent : payload", "sentToPayload", "%.2f");
        final Column rate = spread("payload MB/s", RATE, "%.2f");
        final Column toTcp = ratio(": TCP", RATE, Contender.TCP);
        final Column toEtcd = ratio(": etcd", RATE, Contender.ETCD);
        final Column bytes = medians("bytes", "%,.0f", "bytes");
        final List<Column> columns = new ArrayList<>(List.of(new Column("link", row -> row.link().name()),
            new Column("system", row -> row.system().label()
                + (row.rmemMax().equals(HostsPlan.MACHINE) ? "" : ", rmem_max " + row.rmemMax()))));
        columns.addAll(switch (trial) {
            case SMALL -> List.of(p50, new Column("p50 : (round trip + loopback)", this::toFloor), p99);
            case LARGE -> List.of(bytes, p50, sent);
            case PIPELINED -> List.of(medians("outstanding", "%,.0f", "load"), rate, toTcp, toEtcd, sent);
            case DOWN -> List.of(medians("writes", "%,.0f", "operations"), p50, p99,
                ratio("p99 : etcd", "p99us", Contender.ETCD));
            case SNAPSHOT -> List.of(bytes, rate, toTcp, toEtcd, sent, spread("back after s", "seconds", "%.1f"));
        });
        columns.addAll(List.of(new Column("elections", this::elections),
            medians("cores: nodes, link, caller", "%.2f", "nodesCpu", "linkCpu", "callerCpu"),
            medians("others' cpu, steal", "%.2f", "othersCpu", "steal"), new Column("failures", this::failures)));
        return columns;
    }

    private Column spread(String title, String name, String format) {
        return new Column(title, row -> median(row, name).isEmpty() ? "" : Report.spread(values(row, name), format));
    }

    private Column medians(String title, String format, String... names) {
        return new Column(title, row -> Arrays.stream(names).flatMapToDouble(name -> median(row, name).stream())
            .mapToObj(value -> String.format(Locale.ROOT, format, value)).collect(Collectors.joining(", ")));
    }

    private Column ratio(String title, String name, Contender base) {
        return new Column(title, row -> Report.ratio(values(row, name), median(beside(row, base), name)));
    }

    private String toFloor(Row row) {
        final OptionalDouble roundTrip = median(beside(row, Contender.TCP), "p50us");
        final OptionalDouble loopback =
            median(new Row(row.trial(), HostsMeasure.LOOPBACK, row.system(), row.rmemMax()), "p50us");
        if (row.system().isFloor() || row.link().equals(HostsMeasure.LOOPBACK) || roundTrip.isEmpty()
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
