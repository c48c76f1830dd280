package io.balsa.monitor;

import java.util.stream.Stream;

import io.balsa.raft.spi.Durations;

/**
 * Adds the label {@code group} to each metric. A source's own label of that name is renamed as Prometheus does it, or
 * two groups could give the same series.
 */
record GroupSink(String group, MetricSink sink) implements MetricSink {
    private static final String LABEL = "group";

    @Override
    public void gauge(String name, String help, double value, String... labels) {
        sink.gauge(name, help, value, withGroup(labels));
    }

    @Override
    public void counter(String name, String help, double value, String... labels) {
        sink.counter(name, help, value, withGroup(labels));
    }

    @Override
    public void histogram(String name, String help, Durations value, String... labels) {
        sink.histogram(name, help, value, withGroup(labels));
    }

    private String[] withGroup(String[] labels) {
        final String[] all = Stream.concat(Stream.of(LABEL, group), Stream.of(labels)).toArray(String[]::new);
        for (int i = 2; i < all.length; i += 2) {
            if (all[i].equals(LABEL)) {
                all[i] = "exported_" + LABEL;
            }
        }
        return all;
    }
}
