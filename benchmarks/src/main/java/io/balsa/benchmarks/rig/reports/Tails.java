package io.balsa.benchmarks.rig.reports;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.balsa.benchmarks.rig.load.Span;
import io.balsa.benchmarks.rig.load.Timeline;
import io.balsa.benchmarks.rig.watch.Incident;
import io.balsa.benchmarks.rig.watch.Incident.Cause;
import org.HdrHistogram.Histogram;

/** Sets the latencies of an open loop beside what happened meanwhile. */
public record Tails(Timeline timeline, List<Incident> incidents) {
    /** The points of the plot. */
    static final List<Double> PERCENTILES =
        List.of(50.0, 75.0, 90.0, 95.0, 98.0, 99.0, 99.5, 99.8, 99.9, 99.95, 99.98, 99.99);

    private static final int STALLS = 5;
    /** The work for a file begins before its name changes, and goes on afterwards. */
    private static final long AROUND_NS = 30_000_000;

    /** Names the figure of a percentile: as measured, or net of the computer's pauses. */
    static String name(double percentile, boolean net) {
        return (net ? "netUsAt" : "usAt") + percentile;
    }

    /**
     * Names a figure of the incidents of one cause: {@code Count}, {@code Ms} or {@code LongestMs}. For a cause
     * without a duration, {@code LongestMs} is the longest latency around its incidents.
     */
    static String name(Cause cause, String figure) {
        return cause.name().toLowerCase(Locale.ROOT) + figure;
    }

    /** Returns the cell of the open loop with more figures, and then a cell for each of its longest stalls. */
    public List<Cell> cells(Cell measured) {
        final List<Cell> cells = new ArrayList<>(List.of(measured.with(figures())));
        for (Span stall : timeline.longestStalls(STALLS)) {
            final Map<String, String> values = new LinkedHashMap<>();
            for (String name : List.of("system", "layout", "durability", "bytes", "load")) {
                values.put(name, measured.values().get(name));
            }
            values.put("kind", "stall");
            values.put("coincided", coincided(stall));
            cells.add(Cell.of(values, stall.ns() / 1e6)
                .with(Map.of("atSecond", (stall.fromNs() - timeline.span().fromNs()) / 1e9)));
        }
        return cells;
    }

    private Map<String, Double> figures() {
        final Map<String, Double> figures = new LinkedHashMap<>();
        for (boolean net : List.of(false, true)) {
            final Histogram latencies = timeline.without(net ? spans(Cause.MACHINE, timeline.span()) : List.of());
            PERCENTILES.forEach(at -> figures.put(name(at, net), latencies.getValueAtPercentile(at) / 1e3));
        }
        for (Cause cause : Cause.values()) {
            final List<Span> spans = spans(cause, timeline.span());
            figures.put(name(cause, "Count"), (double) spans.size());
            if (cause.lasts()) {
                figures.put(name(cause, "Ms"), Span.union(spans).stream().mapToLong(Span::ns).sum() / 1e6);
                figures.put(name(cause, "LongestMs"), spans.stream().mapToLong(Span::ns).max().orElse(0) / 1e6);
            } else {
                figures.put(name(cause, "LongestMs"),
                    spans.stream().map(Tails::around).mapToLong(timeline::longestNs).max().orElse(0) / 1e6);
            }
        }
        return figures;
    }

    private String coincided(Span stall) {
        final List<String> found = new ArrayList<>();
        for (Cause cause : Cause.values()) {
            final long ms = Math.round(
                Span.union(spans(cause, stall)).stream().mapToLong(stall::commonNs).sum() / 1e6);
            if (ms > 0) {
                found.add(cause.words() + ' ' + ms + " ms");
            } else if (!cause.lasts() && !spans(cause, around(stall)).isEmpty()) {
                found.add(cause.words());
            }
        }
        return found.isEmpty() ? "nothing" : String.join(", ", found);
    }

    private static Span around(Span span) {
        return new Span(span.fromNs() - AROUND_NS, span.toNs() + AROUND_NS);
    }

    private List<Span> spans(Cause cause, Span within) {
        return incidents.stream().filter(incident -> incident.cause() == cause).map(Incident::span)
            .filter(within::meets).toList();
    }
}
