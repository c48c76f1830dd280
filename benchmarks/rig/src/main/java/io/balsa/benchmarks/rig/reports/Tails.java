package io.balsa.benchmarks.rig.reports;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.balsa.benchmarks.rig.load.Span;
import io.balsa.benchmarks.rig.load.Timeline;
import io.balsa.benchmarks.rig.watch.Incident;
import io.balsa.benchmarks.rig.watch.Incident.Cause;
import org.HdrHistogram.Histogram;

/**
 * Pools the turns of an open loop, and sets their latencies beside what happened meanwhile.
 *
 * @param diskStalls the stalls of emulated disks
 */
public record Tails(List<Timeline> turns, List<Incident> incidents, List<Span> diskStalls) {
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

    /** Returns a cell of the pooled figures, the {@code measured} cells of the turns, and one for each long stall. */
    public List<Cell> cells(List<Cell> measured) {
        final Cell loop = measured.getFirst().identity();
        final List<Cell> cells = new ArrayList<>(List.of(loop.with(figures())));
        cells.addAll(measured);
        final List<Cell> stalls = new ArrayList<>();
        long earlierNs = 0;
        for (Timeline turn : turns) {
            for (Span stall : turn.longestStalls(STALLS)) {
                stalls.add(loop.with("kind", "stall").with("coincided", coincided(stall)).with(Map.of(
                    "ms", stall.ns() / 1e6, "atSecond", (earlierNs + stall.fromNs() - turn.span().fromNs()) / 1e9)));
            }
            earlierNs += turn.span().ns();
        }
        stalls.stream().sorted(Comparator.comparingDouble(cell -> -cell.number("ms"))).limit(STALLS)
            .forEach(cells::add);
        return cells;
    }

    private Map<String, Double> figures() {
        final Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("seconds", turns.stream().mapToLong(turn -> turn.span().ns()).sum() / 1e9);
        if (!diskStalls.isEmpty()) {
            figures.putAll(FeltStalls.figures(turns, diskStalls, spansInTurns(Cause.MACHINE)));
        }
        for (boolean net : List.of(false, true)) {
            final Histogram latencies = new Histogram(3);
            turns.forEach(turn -> latencies.add(turn.without(net ? spans(Cause.MACHINE, turn.span()) : List.of())));
            PERCENTILES.forEach(at -> figures.put(name(at, net), latencies.getValueAtPercentile(at) / 1e3));
        }
        for (Cause cause : Cause.values()) {
            final List<Span> spans = spansInTurns(cause);
            figures.put(name(cause, "Count"), (double) spans.size());
            if (cause.lasts()) {
                figures.put(name(cause, "Ms"), Span.union(spans).stream().mapToLong(Span::ns).sum() / 1e6);
                figures.put(name(cause, "LongestMs"), spans.stream().mapToLong(Span::ns).max().orElse(0) / 1e6);
            } else {
                figures.put(name(cause, "LongestMs"),
                    spans.stream().map(Tails::around).mapToLong(this::longestNs).max().orElse(0) / 1e6);
            }
        }
        return figures;
    }

    private long longestNs(Span due) {
        return turns.stream().mapToLong(turn -> turn.longestNs(due)).max().orElseThrow();
    }

    private List<Span> spansInTurns(Cause cause) {
        return turns.stream().flatMap(turn -> spans(cause, turn.span()).stream()).toList();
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
