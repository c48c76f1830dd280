package io.balsa.monitor;

import java.util.ArrayList;
import java.util.List;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.jspecify.annotations.NullMarked;

/**
 * Publishes a monitor's metrics to Micrometer registries, once a second. Names have dots and no unit, such as
 * {@code raft.fsync.duration}; a Prometheus registry shows them as {@link MonitorServer} does. The service brings
 * {@code micrometer-core} itself.
 */
@NullMarked
public final class MicrometerMetrics implements MeterBinder, AutoCloseable {
    private final Monitor monitor;
    private final Tags tags;
    private final List<RegistrySink> sinks = new ArrayList<>();
    private final Runnable update = this::update;

    /**
     * Takes tags for all meters, as names and values in turn. Several nodes in one registry need different ones; a
     * hosted member has the tag {@code group} by itself.
     */
    public MicrometerMetrics(Monitor monitor, String... tags) {
        this.monitor = monitor;
        this.tags = Tags.of(tags);
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (sinks.isEmpty()) {
            monitor.subscribers().add(update);
        }
        sinks.add(new RegistrySink(registry, tags));
        update();
    }

    private synchronized void update() {
        sinks.forEach(sink -> sink.update(monitor::collect));
    }

    /** Removes the meters from all registries. */
    @Override
    public synchronized void close() {
        monitor.subscribers().remove(update);
        sinks.forEach(sink -> sink.update(nothing -> {}));
        sinks.clear();
    }
}
