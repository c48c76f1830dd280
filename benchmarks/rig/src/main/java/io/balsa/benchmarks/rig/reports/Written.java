package io.balsa.benchmarks.rig.reports;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Stream;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.plan.Plan;
import io.balsa.benchmarks.rig.reports.Results.Topic;
import io.balsa.harness.report.Bars;
import io.balsa.harness.report.Chart;
import io.balsa.harness.report.Spread;
import io.balsa.harness.report.SystemColour;

/** The results as files: every cell as JSON, and charts of the medians as SVG. */
public final class Written {
    private final Plan plan;
    private final Results results;
    private final String surroundings;

    public Written(Plan plan, Results results, String surroundings) {
        this.plan = plan;
        this.results = results;
        this.surroundings = surroundings;
    }

    /** Returns what was written. */
    public List<Path> toFiles() throws IOException {
        final List<Path> files = new ArrayList<>();
        Files.createDirectories(plan.out().getParent());
        files.add(Files.writeString(Path.of(plan.out() + ".json"), json()));
        for (Results part : results.byEmulation()) {
            new Written(plan, part, surroundings).writePictures(files);
        }
        return files;
    }

    /** Returns what the name of each picture begins with. */
    private String prefix() {
        return plan.out() + (results.label().isEmpty() ? "" : '-' + results.label().replaceAll("[:, ]+", "-"));
    }

    private void writePictures(List<Path> files) throws IOException {
        for (Layout layout : Layout.values()) {
            for (boolean forced : List.of(true, false)) {
                for (int bytes : plan.sizes()) {
                    writeCharts(layout, forced, bytes, files);
                }
            }
            for (int bytes : plan.sizes()) {
                writeRates(layout, bytes, files);
            }
        }
    }

    private void writeCharts(Layout layout, boolean forced, int bytes, List<Path> files) throws IOException {
        final String name =
            String.format(Locale.ROOT, "%s-%s-%s-%d", prefix(), layout, Plan.durability(forced), bytes);
        final Topic topic = new Topic(layout, forced, Cell.Kind.WRITE, bytes);
        if (plan.outstanding().size() > 1 && plan.maps().size() == 1 && results.any(topic::covers)) {
            files.add(Files.writeString(Path.of(name + ".svg"), chart(topic)));
        }
        for (TailReport tails : TailReport.all(plan, results, new Topic(layout, forced, Cell.Kind.RATE, bytes))) {
            files.add(Files.writeString(Path.of(name + "-at-" + tails.rate() + ".svg"), tails.chart()));
        }
    }

    /** Draws the rates of the widest load, if the run covers several kinds of work or both durabilities. */
    private void writeRates(Layout layout, int bytes, List<Path> files) throws IOException {
        final int load = plan.outstanding().stream().reduce(0, Math::max);
        final List<Bars.Section> sections = Stream.of(true, false)
            .flatMap(forced -> rates(new Topic(layout, forced, Cell.Kind.WRITE, bytes), load)).toList();
        if (sections.size() > 1) {
            final Path file = Path.of(prefix() + "-" + layout + "-" + bytes + ".svg");
            final String unit = String.format(Locale.ROOT, "writes a second, %,d B each, %,d outstanding", bytes, load);
            final Stream<Bars.Section> label = results.label().lines().map(line -> new Bars.Section(line, List.of()));
            files.add(Files.writeString(file, Bars.draw(unit, Stream.concat(label, sections.stream()).toList())));
        }
    }

    /** Returns a section for each kind of work, since only the systems with the same work took turns. */
    private Stream<Bars.Section> rates(Topic topic, int load) {
        final Map<String, List<Bars.Bar>> byWork = new LinkedHashMap<>();
        for (Contender system : plan.systems()) {
            final double[] repeats = results.values(topic, system, load, "opsPerSecond");
            if (!system.isFloor() && repeats.length > 0) {
                final SystemColour colour = system.isPeer() ? SystemColour.PEER : SystemColour.BALSA;
                byWork.computeIfAbsent(work(system), any -> new ArrayList<>())
                    .add(new Bars.Bar(system.label(), colour, Spread.of(repeats)));
            }
        }
        return byWork.entrySet().stream()
            .map(work -> new Bars.Section(work.getKey() + ", " + topic.durability(), work.getValue()));
    }

    private static String work(Contender system) {
        return switch (system.family()) {
            case JGROUPSTYPED -> "Typed commands of blocking callers";
            case JGROUPSSTREAM -> "Typed commands of one thread";
            default -> "Raw bytes";
        };
    }

    /** Holds what the JSON file of a run says. */
    public record Run(String surroundings, List<Cell> cells) {}

    private record Stored(String surroundings, List<Map<String, String>> cells) {}

    public static Run read(Path json) throws IOException {
        final Stored stored;
        try {
            stored = new Gson().fromJson(Files.readString(json), Stored.class);
        } catch (JsonParseException e) {
            throw new IOException(json + " is not the JSON of a run", e);
        }
        if (stored == null || stored.surroundings() == null || stored.cells() == null) {
            throw new IOException(json + " holds no cells");
        }
        return new Run(stored.surroundings(), stored.cells().stream().map(Cell::new).toList());
    }

    private String json() {
        final JsonArray cells = new JsonArray();
        for (Cell cell : results.cells()) {
            final JsonObject values = new JsonObject();
            cell.values().forEach((name, value) -> values.add(name,
                value.matches("-?[0-9]+(\\.[0-9]+)?") ? new JsonPrimitive(new BigDecimal(value))
                    : new JsonPrimitive(value)));
            cells.add(values);
        }
        final JsonObject json = new JsonObject();
        json.addProperty("surroundings", surroundings);
        json.add("cells", cells);
        return new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create().toJson(json) + '\n';
    }

    private String chart(Topic topic) {
        final Chart throughput = new Chart("operations a second", "outstanding");
        final Chart latency = new Chart("p50, microseconds", "outstanding");
        for (Contender system : plan.systems()) {
            if (!system.isFloor()) {
                for (int load : plan.outstanding()) {
                    add(throughput, topic, system, load, "opsPerSecond");
                    add(latency, topic, system, load, "p50us");
                }
            }
        }
        results.floor(topic).ifPresent(floor -> latency.line("floor", floor));
        return Chart.beside(results.titled(topic.title()), List.of(throughput, latency));
    }

    private void add(Chart chart, Topic topic, Contender system, int load, String name) {
        final OptionalDouble median = results.medianOf(topic, system, load, name);
        if (median.isPresent()) {
            chart.point(system.colour(), system.label(), load, median.getAsDouble());
        }
    }
}
