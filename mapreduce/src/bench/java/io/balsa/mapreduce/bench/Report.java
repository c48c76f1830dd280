package io.balsa.mapreduce.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.balsa.harness.report.Bars;
import io.balsa.harness.report.Table;

/** Gives the comparison as a table, as JSON and as a chart. */
final class Report {
    static final Table<Result> TABLE = new Table<Result>()
        .text("word count", result -> result.row().name())
        .text("MB/s (min-max)", result -> result.speed().format("%.1f"))
        .text("runs", Result::runs)
        .text("goal", result -> result.row().goal() == 0 ? "" : result.row().goal())
        .text("distinct/words", Result::answer);

    private Report() {
    }

    /** A row of ours, the one beside it, and how many times as fast ours must be. */
    private record Pair(String ours, String theirs, double wanted) {
    }

    private static final List<Pair> PAIRS = List.of(
        new Pair(Rows.STRINGS, Rows.SPARK, 1.5),
        new Pair(Rows.SMALL_BYTES, Rows.SMALL_SPARK, 1),
        new Pair(Rows.SMALL_TYPED, Rows.SMALL_SPARK, 1),
        new Pair(Rows.TYPED, Rows.STREAMS, 1),
        new Pair(Rows.IN_MEMORY, Rows.DUCK_DB, 1));

    /** How medians of this run compare, a line each. */
    static List<String> ratios(List<Result> results) {
        final List<String> lines = new ArrayList<>();
        for (final Pair pair : PAIRS) {
            find(results, pair.ours).ifPresent(ours -> find(results, pair.theirs).ifPresent(theirs ->
                lines.add(String.format(Locale.ROOT, "%s / %s = %.2f (wanted: %.1f)", pair.ours, pair.theirs,
                    ours.speed().median() / theirs.speed().median(), pair.wanted))));
        }
        return lines;
    }

    private static Optional<Result> find(List<Result> results, String name) {
        return results.stream().filter(result -> result.row().name().equals(name)).findFirst();
    }

    static String json(List<Result> results, long bytes) {
        final JsonArray rows = new JsonArray();
        for (final Result result : results) {
            final JsonObject row = new JsonObject();
            row.addProperty("row", result.row().name());
            row.addProperty("balsa", result.row().ours());
            row.addProperty("heap", result.row().heap());
            row.addProperty("median", tenths(result.speed().median()));
            row.addProperty("min", tenths(result.speed().least()));
            row.addProperty("max", tenths(result.speed().greatest()));
            row.addProperty("runs", result.runs());
            row.addProperty("goal", result.row().goal());
            row.addProperty("counted", result.answer());
            rows.add(row);
        }
        final Gson gson = new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create();
        final JsonObject json = new JsonObject();
        json.addProperty("unit", "MB/s");
        json.addProperty("bytes", bytes);
        json.addProperty("processors", Runtime.getRuntime().availableProcessors());
        json.addProperty("java", Runtime.version().toString());
        json.add("rows", rows);
        json.add("ratios", gson.toJsonTree(ratios(results)));
        return gson.toJson(json) + '\n';
    }

    private static double tenths(double value) {
        return Math.round(value * 10) / 10.0;
    }

    static String svg(List<Result> results) {
        final String unit = "megabytes a second: median, least to greatest";
        return Bars.draw(unit, List.of(new Bars.Section("word count",
            results.stream().map(one -> new Bars.Bar(one.row().name(), one.row().system(), one.speed())).toList())));
    }
}
