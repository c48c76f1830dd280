package io.balsa.monitor;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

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
    private final Lock lock = new ReentrantLock();

    /**
     * Creates a binder that adds {@code tags}, alternating names and values, to all meters. Several nodes in one
     * registry need different ones; a hosted member has the tag {@code group} by itself.
     */
    public MicrometerMetrics(Monitor monitor, String... tags) {
        this.monitor = monitor;
        this.tags = Tags.of(tags);
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        locked(() -> {
            if (sinks.isEmpty()) {
                monitor.subscribers().add(update);
            }
            sinks.add(new RegistrySink(registry, tags));
            update();
        });
    }

    private void update() {
        locked(() -> sinks.forEach(sink -> sink.update(monitor::collect)));
    }

    private void locked(Runnable step) {
        lock.lock();
        try {
            step.run();
        } finally {
            lock.unlock();
        }
    }

    /** Removes the meters from all registries. */
    @Override
    public void close() {
        locked(() -> {
            monitor.subscribers().remove(update);
            sinks.forEach(sink -> sink.update(nothing -> {}));
            sinks.clear();
        });
    }
}
