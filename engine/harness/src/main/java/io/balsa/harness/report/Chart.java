package io.balsa.harness.report;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Draws lines over logarithmic axes or over time, as SVG. */
public final class Chart {
    private static final int WIDTH = 460;
    private static final int WIDTH_OVER_TIME = 1100;
    private static final int HEIGHT = 400;
    private static final int LEFT = 70;
    private static final int TOP = 60;
    private static final int PLOT_HEIGHT = HEIGHT - TOP - 50;
    private static final int LEGEND_LINE = 18;
    /** Colours the bands and the lines that stand for no system. None of these is a {@link SystemColour}. */
    private static final List<String> COLOURS =
        List.of("#4e79a7", "#e15759", "#59a14f", "#f1a340", "#8f5f9f", "#79706e", "#3f8f8a", "#9c755f");

    private final String yTitle;
    private final String xTitle;
    private final Axes axes;
    private final List<Band> bands = new ArrayList<>();
    private final Map<String, List<Point>> lines = new LinkedHashMap<>();
    private final Map<String, SystemColour> systems = new HashMap<>();
    private final Map<String, Double> levels = new LinkedHashMap<>();

    private record Point(double x, double y) {
    }

    private record Band(String name, int lane, double from, double to) {
    }

    /** An axis with the ticks {@code low} to {@code high}: multiples of {@code step}, or for 0 powers of ten. */
    private record Scale(int low, int high, double step) {
        /** From the power of ten at or below the least to that at or above the greatest. */
        static Scale around(List<Double> values) {
            final double least = values.stream().mapToDouble(Double::doubleValue).min().orElse(1);
            final double greatest = values.stream().mapToDouble(Double::doubleValue).max().orElse(10);
            final int low = (int) Math.floor(Math.log10(least));
            return new Scale(low, Math.max(low + 1, (int) Math.ceil(Math.log10(greatest))), 0);
        }

        /** From zero to the greatest, in at most ten round steps. */
        static Scale fromZero(List<Double> values) {
            final double greatest = Math.max(1, values.stream().mapToDouble(Double::doubleValue).max().orElse(1));
            final double power = Math.pow(10, Math.ceil(Math.log10(greatest)) - 1);
            final double step = greatest / power <= 2 ? power / 5 : greatest / power <= 5 ? power / 2 : power;
            return new Scale(0, (int) Math.ceil(greatest / step), step);
        }

        double at(int tick) {
            return step == 0 ? Math.pow(10, tick) : tick * step;
        }

        double of(double value) {
            return ((step == 0 ? Math.log10(value) : value / step) - low) / (high - low);
        }

        String label(int tick) {
            return step == 0 ? number(tick) : String.format(Locale.ROOT, step < 1 ? "%.1f" : "%,.0f", at(tick));
        }
    }

    private enum Axes { LOGARITHMIC, PERCENTILES, LOGARITHMIC_OVER_TIME, LINEAR_OVER_TIME }

    /** Makes a chart whose axes are both logarithmic. */
    public Chart(String yTitle, String xTitle) {
        this(yTitle, xTitle, Axes.LOGARITHMIC);
    }

    private Chart(String yTitle, String xTitle, Axes axes) {
        this.yTitle = yTitle;
        this.xTitle = xTitle;
        this.axes = axes;
    }

    /** Returns a wide chart whose horizontal axis is linear and begins at zero. */
    public static Chart overTime(String yTitle, String xTitle, boolean logarithmic) {
        return new Chart(yTitle, xTitle, logarithmic ? Axes.LOGARITHMIC_OVER_TIME : Axes.LINEAR_OVER_TIME);
    }

    /** Returns a chart on which each further nine of a percentile takes the same width. */
    public static Chart ofPercentiles(String yTitle) {
        return new Chart(yTitle, "percentile", Axes.PERCENTILES);
    }

    /** Adds to a system's line in a chart {@link #ofPercentiles}. */
    public void percentile(SystemColour system, String name, double percentile, double y) {
        systems.put(name, system);
        percentile(name, percentile, y);
    }

    /** Adds to the line {@code name} in a chart {@link #ofPercentiles}. */
    public void percentile(String name, double percentile, double y) {
        point(name, (double) Math.round(100 / (100 - percentile)), y);
    }

    /** Adds to a system's line, which has that system's colour. */
    public void point(SystemColour system, String name, double x, double y) {
        systems.put(name, system);
        point(name, x, y);
    }

    /** Adds to the line {@code name}; on a logarithmic axis the number is positive. */
    public void point(String name, double x, double y) {
        lines.computeIfAbsent(name, any -> new ArrayList<>()).add(new Point(x, y));
    }

    /** Shades a stretch of a chart {@link #overTime}. Bands of one lane share a colour. */
    public void band(String name, int lane, double from, double to) {
        bands.add(new Band(name, lane, from, to));
    }

    /** Adds a level line over the whole width. */
    public void line(String name, double y) {
        levels.put(name, y);
    }

    /** Returns one picture of some charts side by side, with a title of one or two lines and the first's legend. */
    public static String beside(String title, List<Chart> charts) {
        final List<String> names = new ArrayList<>(charts.getFirst().lines.keySet());
        final int width = charts.getFirst().width() * charts.size();
        final Svg svg = new Svg(width, HEIGHT + LEGEND_LINE * (1 + (names.size() + 3) / 4));
        final List<String> titleLines = title.lines().toList();
        for (int i = 0; i < titleLines.size(); i++) {
            svg.text(width / 2.0, 32 - 8 * titleLines.size() + 16 * i, "middle", titleLines.get(i));
        }
        for (int i = 0; i < charts.size(); i++) {
            final Chart chart = charts.get(i);
            svg.shifted(width / charts.size() * i, () -> chart.draw(svg, names));
        }
        for (int i = 0; i < names.size(); i++) {
            final double x = LEFT + (i % 4) * (width - LEFT) / 4.0;
            final int y = HEIGHT + LEGEND_LINE * (1 + i / 4);
            svg.box(x, y - 10, 12, 12, charts.getFirst().colour(names.get(i), names));
            svg.text(x + 18, y, "start", names.get(i));
        }
        return svg.finish();
    }

    private String colour(String line, List<String> legend) {
        return systems.containsKey(line) ? systems.get(line).rgb() : colour(legend.indexOf(line));
    }

    private static String colour(int index) {
        return COLOURS.get(index % COLOURS.size());
    }

    private boolean isOverTime() {
        return axes == Axes.LOGARITHMIC_OVER_TIME || axes == Axes.LINEAR_OVER_TIME;
    }

    private int width() {
        return isOverTime() ? WIDTH_OVER_TIME : WIDTH;
    }

    private int plotWidth() {
        return width() - LEFT - 20;
    }

    private void draw(Svg svg, List<String> names) {
        final List<Double> places = new ArrayList<>(bands.stream().map(Band::to).toList());
        lines.values().forEach(points -> points.forEach(point -> places.add(point.x())));
        final Scale x = isOverTime() ? Scale.fromZero(places) : Scale.around(places);
        final List<Double> heights = new ArrayList<>(levels.values());
        lines.values().forEach(points -> points.forEach(point -> heights.add(point.y())));
        final Scale y = axes == Axes.LINEAR_OVER_TIME ? Scale.fromZero(heights) : Scale.around(heights);
        svg.text(LEFT, TOP - 10, "start", yTitle);
        svg.text(LEFT + plotWidth(), TOP + PLOT_HEIGHT + 36, "end", xTitle);
        for (int tick = x.low(); tick <= x.high(); tick++) {
            final double at = across(x, x.at(tick));
            svg.line(at, TOP, at, TOP + PLOT_HEIGHT, "#dddddd");
            svg.text(at, TOP + PLOT_HEIGHT + 18, "middle", axes == Axes.PERCENTILES ? nines(tick) : x.label(tick));
        }
        for (int tick = y.low(); tick <= y.high(); tick++) {
            final double at = up(y, y.at(tick));
            svg.line(LEFT, at, LEFT + plotWidth(), at, "#dddddd");
            svg.text(LEFT - 6, at + 4, "end", y.label(tick));
        }
        bands.forEach(band -> drawBand(svg, band, x));
        levels.forEach((name, level) -> {
            svg.line(LEFT, up(y, level), LEFT + plotWidth(), up(y, level), "#999999");
            svg.text(LEFT + plotWidth(), up(y, level) - 4, "end", name);
        });
        lines.forEach((name, points) -> drawLine(svg, points, x, y, colour(name, names)));
    }

    private void drawBand(Svg svg, Band band, Scale x) {
        final double left = across(x, band.from());
        final double wide = Math.max(1, across(x, band.to()) - left);
        final String colour = colour(COLOURS.size() / 2 + band.lane());
        svg.shade(left, TOP, wide, PLOT_HEIGHT, colour, band.name());
        svg.textDown(left + 2, TOP + 3 + band.lane() * PLOT_HEIGHT / 4, colour, band.name());
    }

    private void drawLine(Svg svg, List<Point> points, Scale x, Scale y, String colour) {
        final StringBuilder path = new StringBuilder();
        for (Point point : points) {
            path.append(String.format(Locale.ROOT, "%.1f,%.1f ", across(x, point.x()), up(y, point.y())));
            if (!isOverTime()) {
                svg.dot(across(x, point.x()), up(y, point.y()), colour);
            }
        }
        svg.polyline(path.toString(), colour);
    }

    private double across(Scale x, double value) {
        return LEFT + plotWidth() * x.of(value);
    }

    private static double up(Scale y, double value) {
        return TOP + PLOT_HEIGHT * (1 - y.of(value));
    }

    private static String nines(int nines) {
        return String.format(Locale.ROOT, "%." + Math.max(0, nines - 2) + "f", 100 - Math.pow(10, 2 - nines));
    }

    private static String number(int power) {
        return String.format(Locale.ROOT, power < 0 ? "%." + -power + "f" : "%,.0f", Math.pow(10, power));
    }
}
