package io.balsa.monitor;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import io.balsa.monitor.shared.Descriptors;
import io.balsa.raft.spi.Durations;

/** Writes metrics in the text format 0.0.4 of Prometheus. */
final class PrometheusText implements MetricSink {
    static final String CONTENT_TYPE = "text/plain; version=0.0.4";
    private static final Pattern NAME = Pattern.compile("[a-zA-Z_]\\w*");

    /** The format wants the lines of one name together. */
    private final Map<String, StringBuilder> families = new LinkedHashMap<>();
    private final Predicate<String> hasBuckets;

    PrometheusText() {
        this(name -> true);
    }

    /** Writes only the sum, the count and the last bucket of a histogram whose name fails {@code hasBuckets}. */
    PrometheusText(Predicate<String> hasBuckets) {
        this.hasBuckets = hasBuckets;
    }

    @Override
    public void gauge(String name, String help, double value, String... labels) {
        line(family(name, "gauge", help), name, value, labels);
    }

    @Override
    public void counter(String name, String help, double value, String... labels) {
        line(family(name, "counter", help), name, value, labels);
    }

    @Override
    public void histogram(String name, String help, Durations value, String... labels) {
        final StringBuilder text = family(name, "histogram", help);
        final String[] withBound = Arrays.copyOf(labels, labels.length + 2);
        withBound[labels.length] = "le";
        final int last = Durations.BUCKETS - 1;
        final int first = hasBuckets.test(name) ? 0 : last;
        long count = 0;
        for (int i = 0; i < Durations.BUCKETS; i++) {
            count += value.count(i);
            if (i >= first) {
                withBound[labels.length + 1] = i == last ? "+Inf" : number(Durations.boundNs(i) / 1e9);
                line(text, name + "_bucket", (double) count, withBound);
            }
        }
        line(text, name + "_sum", value.sumNs() / 1e9, labels);
        line(text, name + "_count", (double) count, labels);
    }

    /** Adds the heap, the collectors and the process, under the names of Prometheus' Java client. */
    void addJvm() {
        final Runtime jvm = Runtime.getRuntime();
        gauge("jvm_memory_used_bytes", "Memory in use, garbage included.", jvm.totalMemory() - jvm.freeMemory(),
            "area", "heap");
        gauge("jvm_memory_max_bytes", "The limit of the memory.", jvm.maxMemory(), "area", "heap");
        final String gc = "jvm_gc_collection_seconds";
        final StringBuilder text = family(gc, "summary", "Time spent in garbage collections.");
        for (final GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            line(text, gc + "_sum", collector.getCollectionTime() / 1e3, "gc", collector.getName());
            line(text, gc + "_count", (double) collector.getCollectionCount(), "gc", collector.getName());
        }
        gauge("process_start_time_seconds", "Unix time at which the process started.",
            ManagementFactory.getRuntimeMXBean().getStartTime() / 1e3);
        Descriptors.ofThisProcess().ifPresent(descriptors -> {
            gauge("process_open_fds", "Open file descriptors.", descriptors.open());
            gauge("process_max_fds", "The limit of open file descriptors.", descriptors.limit());
        });
        ProcessHandle.current().info().totalCpuDuration().ifPresent(
            cpu -> counter("process_cpu_seconds_total", "User and system time of the process.", cpu.toMillis() / 1e3));
    }

    private StringBuilder family(String name, String type, String help) {
        return families.computeIfAbsent(name, first -> new StringBuilder(
            "# HELP " + checked(name) + " " + escaped(help) + "\n# TYPE " + name + " " + type + "\n"));
    }

    private static void line(StringBuilder text, String name, double value, String... labels) {
        if (labels.length % 2 != 0) {
            throw new IllegalArgumentException("metric " + name + ": give each label a name and a value");
        }
        final StringBuilder line = new StringBuilder(name); // a bad label must leave no half line
        for (int i = 0; i < labels.length; i += 2) {
            line.append(i == 0 ? '{' : ',').append(checked(labels[i])).append("=\"")
                .append(escaped(labels[i + 1]).replace("\"", "\\\"")).append('"');
        }
        text.append(line).append(labels.length == 0 ? " " : "} ").append(number(value)).append('\n');
    }

    private static String checked(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("metric or label '" + name + "': use letters, digits and _");
        }
        return name;
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\n", "\\n");
    }

    private static String number(double value) {
        if (Double.isFinite(value)) {
            return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
        }
        return Double.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
    }

    @Override
    public String toString() {
        return String.join("", families.values());
    }
}
