package io.balsa.monitor;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Durations;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

/** Keeps the meters of one Micrometer registry equal to a source of metrics. For one thread at a time. */
final class RegistrySink implements MetricSink {
    private static final Pattern PARTS = Pattern.compile("(.+?)(?:_(seconds|bytes))?(?:_total)?");

    private record Key(String name, String unit, Tags tags) {
    }

    private static final class Series {
        Meter meter;
        volatile double value;
        Durations recorded;
    }

    private final MeterRegistry registry;
    private final Tags tags;
    private final Map<Key, Series> all = new HashMap<>();
    private final Set<Key> unseen = new HashSet<>();

    RegistrySink(MeterRegistry registry, Tags tags) {
        this.registry = registry;
        this.tags = tags;
    }

    /** Takes the source's values, and removes meters that it no longer has, such as a former leader's peers. */
    void update(Consumer<MetricSink> source) {
        unseen.addAll(all.keySet());
        source.accept(this);
        unseen.forEach(key -> registry.remove(all.remove(key).meter));
        unseen.clear();
    }

    @Override
    public void gauge(String name, String help, double value, String... labels) {
        series(name, labels, value, (key, series) -> Gauge.builder(key.name, series, it -> it.value)
            .baseUnit(key.unit).description(help).tags(key.tags).register(registry));
    }

    @Override
    public void counter(String name, String help, double value, String... labels) {
        series(name, labels, value, (key, series) -> FunctionCounter.builder(key.name, series, it -> it.value)
            .baseUnit(key.unit).description(help).tags(key.tags).register(registry));
    }

    /**
     * Records each new duration as the mean of its bucket, since a timer takes no finished histogram. That keeps
     * counts, sum and buckets. A timer begins empty: a long past would take long to record.
     */
    @Override
    public void histogram(String name, String help, Durations value, String... labels) {
        final Series series = series(name, labels, 0, (key, unused) -> Timer.builder(key.name).description(help)
            .serviceLevelObjectives(IntStream.range(0, Durations.BUCKETS - 1).mapToLong(Durations::boundNs)
                .mapToObj(Duration::ofNanos).toArray(Duration[]::new))
            .tags(key.tags).register(registry));
        final Durations added = series.recorded == null ? Durations.NONE : value.since(series.recorded);
        series.recorded = value;
        for (int bucket = 0; bucket < Durations.BUCKETS; bucket++) {
            final long meanNs = Math.clamp(added.sumNs(bucket) / Math.max(1, added.count(bucket)),
                bucket == 0 ? 0 : Durations.boundNs(bucket - 1) + 1, Durations.boundNs(bucket));
            for (long i = 0; i < added.count(bucket); i++) {
                ((Timer) series.meter).record(meanNs, TimeUnit.NANOSECONDS);
            }
        }
    }

    private Series series(String name, String[] labels, double value, BiFunction<Key, Series, Meter> register) {
        final Matcher parts = PARTS.matcher(name);
        if (!parts.matches()) {
            throw new IllegalArgumentException("metric '" + name + "': use letters, digits and _");
        }
        final Key key = new Key(parts.group(1).replace('_', '.'), parts.group(2), tags.and(labels));
        final Series series = Objects.requireNonNullElseGet(all.get(key), Series::new);
        series.value = value;
        if (series.meter == null) {
            series.meter = register.apply(key, series);
            all.put(key, series);
        }
        unseen.remove(key);
        return series;
    }
}
