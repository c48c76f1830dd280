package io.balsa.monitor;

import io.balsa.raft.spi.Durations;
import org.jspecify.annotations.NullMarked;

/**
 * Takes the present values of metrics. Names are those of Prometheus, with unit and {@code _total}. Labels alternate
 * between name and value.
 */
@NullMarked
public interface MetricSink {
    /** Takes a value that may rise and fall. */
    void gauge(String name, String help, double value, String... labels);

    /** Takes a whole number that may rise and fall. */
    default void gauge(String name, String help, long value, String... labels) {
        gauge(name, help, (double) value, labels);
    }

    /** Takes a total that only rises. */
    void counter(String name, String help, double value, String... labels);

    /** Takes a count that only rises. */
    default void counter(String name, String help, long value, String... labels) {
        counter(name, help, (double) value, labels);
    }

    /** Takes a histogram, whose name ends with {@code _seconds}. */
    void histogram(String name, String help, Durations value, String... labels);

    /** Takes a gauge that is 1 or 0. */
    default void flag(String name, String help, boolean value, String... labels) {
        gauge(name, help, value ? 1 : 0, labels);
    }
}
