package io.balsa.benchmarks.rig.reports;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.plan.Emulation;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.plan.Trial;
import io.balsa.benchmarks.rig.watch.Machine;
import io.balsa.raft.RaftStatus;
import org.HdrHistogram.Histogram;

/** One measured figure with its surroundings: names and values, in the order they are printed. */
public record Cell(Map<String, String> values) {
    /** Begins each line in which a measuring process prints a cell. */
    public static final String PREFIX = "CELL ";
    /** Names the value that the cells of neighbouring turns have in common. */
    public static final String ROUND = "round";
    /** Names the file with the latencies of an open loop's turn. */
    public static final String TIMELINE = "timeline";
    /** Names the {@linkplain RowName#ofSnapshots part of the row's name} that only the measuring process knows. */
    public static final String SNAPSHOTS = "snapshots";
    /** Names the millions of bytes that a member's heap holds after a full collection. */
    public static final String HEAP_MB = "heapMB";
    /** Names the {@link Emulation#label}, which only emulated figures have. */
    static final String EMULATED = "emulated";

    /** What kind of figure it is. */
    public enum Kind { WRITE, READ, PING, RATE, STALL, START, FAILOVER, IDLE, HEAP }

    /** Returns the values that identify a measurement: system, layout, durability, kind, size and load. */
    public static Map<String, String> circumstances(Contender contender, Plan plan, Kind kind, int bytes, int load) {
        final Map<String, String> values = circumstances(contender, plan, kind.name().toLowerCase(Locale.ROOT));
        values.put("bytes", String.valueOf(bytes));
        values.put("load", String.valueOf(load));
        return values;
    }

    /** Returns the values that identify a trial of the plan's first system on {@code link}. */
    public static Map<String, String> circumstances(Plan plan, Trial trial, Link link) {
        final Map<String, String> values = circumstances(plan.systems().getFirst(), plan, trial.toString());
        values.put("link", link.name());
        values.put("rmemMax", plan.hosts().rmemMax().getFirst());
        return values;
    }

    private static Map<String, String> circumstances(Contender contender, Plan plan, String kind) {
        final Map<String, String> values = new LinkedHashMap<>();
        values.put("system", contender.toString());
        values.put("layout", plan.layout().toString());
        values.put("durability", Plan.durability(plan.forced()));
        values.put("kind", kind);
        return values;
    }

    /** Returns a cell of {@code circumstances} and {@code figures}, which are rounded to three decimals. */
    public static Cell of(Map<String, String> circumstances, Map<String, Double> figures) {
        final Map<String, String> values = new LinkedHashMap<>(circumstances);
        figures.forEach((name, figure) -> number(values, name, figure));
        return new Cell(values);
    }

    /** Returns the rate, latencies and CPU use between two samples. {@code otherCpuNs} is that of node processes. */
    public static Cell of(Map<String, String> circumstances, Histogram latencies, Machine before, Machine after,
                          long otherCpuNs) {
        final Map<String, String> values = new LinkedHashMap<>(circumstances);
        final double seconds = (after.atNs() - before.atNs()) / 1e9;
        final long count = latencies.getTotalCount();
        final double ownNs = after.ownNs() - before.ownNs() + otherCpuNs;
        number(values, "opsPerSecond", count / seconds);
        number(values, "p50us", latencies.getValueAtPercentile(50) / 1e3);
        number(values, "p90us", latencies.getValueAtPercentile(90) / 1e3);
        number(values, "p99us", latencies.getValueAtPercentile(99) / 1e3);
        number(values, "p999us", latencies.getValueAtPercentile(99.9) / 1e3);
        number(values, "maxus", latencies.getMaxValue() / 1e3);
        number(values, "cpuUsPerOp", ownNs / 1e3 / Math.max(1, count));
        number(values, "othersCpu", Math.max(0, (after.busyNs() - before.busyNs() - ownNs) / 1e9 / seconds));
        number(values, "steal", (after.stealNs() - before.stealNs()) / 1e9 / seconds);
        number(values, "flushesPerSecond", (after.flushes() - before.flushes()) / seconds);
        number(values, "loadAverage", after.loadAverage());
        return new Cell(values);
    }

    /** Returns a cell with the duration of a single event. */
    public static Cell of(Map<String, String> circumstances, double milliseconds) {
        return of(circumstances, Map.of("ms", milliseconds));
    }

    /** Returns a cell with the CPU use of idle processes, in percent of a core. */
    public static Cell ofIdle(Map<String, String> circumstances, double percent) {
        return of(circumstances, Map.of("percent", percent));
    }

    /** Returns a copy with each stage's p50 and p99 added. The last report of a stage wins. */
    public Cell with(List<RaftStatus.Stage> stages) {
        final Map<String, String> all = new LinkedHashMap<>(values);
        for (RaftStatus.Stage stage : stages) {
            number(all, stage.name() + ".p50us", stage.p50Ns() / 1e3);
            number(all, stage.name() + ".p99us", stage.p99Ns() / 1e3);
        }
        return new Cell(all);
    }

    /** Returns a copy with {@code figures} added. */
    public Cell with(Map<String, Double> figures) {
        return of(values, figures);
    }

    /** Returns a copy in which {@code name} has this text. */
    public Cell with(String name, String text) {
        final Map<String, String> all = new LinkedHashMap<>(values);
        all.put(name, text);
        return new Cell(all);
    }

    /** Returns this cell with the label of what was emulated, if anything was. */
    public Cell under(Emulation emulation) {
        return emulation.label().isEmpty() ? this : with(EMULATED, emulation.label());
    }

    String emulated() {
        return values.getOrDefault(EMULATED, "");
    }

    /** Returns a cell of the values that all turns of this system and load have in common. */
    public Cell identity() {
        final Map<String, String> common = new LinkedHashMap<>(values);
        common.keySet().retainAll(List.of("system", "layout", "durability", "kind", "bytes", "load", EMULATED));
        return new Cell(common);
    }

    private static void number(Map<String, String> values, String name, double value) {
        values.put(name, String.format(Locale.ROOT, "%.3f", value));
    }

    public String line() {
        final StringBuilder line = new StringBuilder(PREFIX);
        values.forEach((name, value) -> line.append(name).append('=').append(value).append('\t'));
        return line.toString();
    }

    public static Cell parse(String line) {
        final Map<String, String> values = new LinkedHashMap<>();
        for (String pair : line.substring(PREFIX.length()).stripTrailing().split("\t", -1)) {
            final int equals = pair.indexOf('=');
            values.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return new Cell(values);
    }

    public boolean is(String name, Object value) {
        return value.toString().equals(values.get(name));
    }

    public double number(String name) {
        return Double.parseDouble(values.get(name));
    }
}
