package io.balsa.mapreduce.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;

/** The comparison for machines and for eyes. */
final class Report {
    private static final int WIDTH = 760;
    private static final int LABELS = 200;
    private static final int BAR = 26;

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
                    ours.median() / theirs.median(), pair.wanted))));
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
            row.addProperty("median", tenths(result.median()));
            row.addProperty("min", tenths(result.least()));
            row.addProperty("max", tenths(result.greatest()));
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
        final double most = results.stream().mapToDouble(Result::greatest).max().orElse(1);
        final double scale = (WIDTH - LABELS - 60) / most;
        final int height = (results.size() + 1) * BAR + 12;
        final StringBuilder svg = new StringBuilder(String.format(Locale.ROOT,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" font-family=\"sans-serif\" "
                + "font-size=\"13\">%n<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>%n"
                + "<text x=\"8\" y=\"20\">word count, megabytes a second: median, least to greatest; red: the goal"
                + "</text>%n", WIDTH, height));
        for (int i = 0; i < results.size(); i++) {
            final Result result = results.get(i);
            final int y = (i + 1) * BAR + 4;
            svg.append(String.format(Locale.ROOT, "<text x=\"8\" y=\"%d\">%s</text>"
                    + "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"16\" fill=\"%s\"/>"
                    + "<line x1=\"%.1f\" x2=\"%.1f\" y1=\"%d\" y2=\"%d\" stroke=\"black\"/>"
                    + "<text x=\"%.1f\" y=\"%d\">%.0f</text>%n",
                y + 13, result.row().name(), LABELS, y, result.median() * scale,
                result.row().ours() ? "#2b7bba" : "#b0b0b0", LABELS + result.least() * scale,
                LABELS + result.greatest() * scale, y + 8, y + 8, LABELS + result.greatest() * scale + 6, y + 13,
                result.median()));
            if (result.row().goal() > 0) {
                final double x = LABELS + result.row().goal() * scale;
                svg.append(String.format(Locale.ROOT,
                    "<line x1=\"%.1f\" x2=\"%.1f\" y1=\"%d\" y2=\"%d\" stroke=\"red\" stroke-width=\"2\"/>%n",
                    x, x, y - 2, y + 18));
            }
        }
        return svg.append("</svg>\n").toString();
    }
}
