package io.balsa.harness.report;

import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/** Draws a bar for each median, with a line from the least to the greatest repeat. All bars share one axis. */
public final class Bars {
    private static final int WIDTH = 780;
    private static final int LEFT = 260;
    private static final int RIGHT = 40;
    private static final int ROW = 22;
    private static final int THICKNESS = 16;
    private static final int GAP = 12;
    private static final int MAX_STEPS = 6;
    private static final String GRID = "#dddddd";

    private Bars() {
    }

    /** Describes one bar. */
    public record Bar(String name, SystemColour system, Spread spread) {
    }

    /** Holds the bars below one title. */
    public record Section(String title, List<Bar> bars) {
    }

    /** Returns the picture as SVG, with {@code unit} below its axis. */
    public static String draw(String unit, List<Section> sections) {
        final List<Bar> all = sections.stream().flatMap(section -> section.bars().stream()).toList();
        final double greatest = all.stream().mapToDouble(bar -> bar.spread().greatest()).reduce(1, Math::max);
        final double scale = (WIDTH - LEFT - RIGHT) / greatest;
        final long[] ticks = ticks(greatest);
        final Svg svg = new Svg(WIDTH, (all.size() + 2) * ROW + sections.size() * (ROW + GAP) + GAP);
        int y = 0;
        for (final Section section : sections) {
            y += GAP + ROW;
            svg.heading(8, y - 9, section.title());
            for (final long tick : ticks) {
                svg.line(LEFT + tick * scale, y - 3, LEFT + tick * scale, y + section.bars().size() * ROW, GRID);
            }
            for (final Bar bar : section.bars()) {
                draw(svg, bar, y, scale);
                y += ROW;
            }
        }
        svg.line(LEFT, y, WIDTH - RIGHT, y, "black");
        for (final long tick : ticks) {
            svg.text(LEFT + tick * scale, y + 16, "middle", String.format(Locale.ROOT, "%,d", tick));
        }
        svg.text((LEFT + WIDTH - RIGHT) / 2.0, y + 16 + ROW, "middle", unit);
        return svg.finish();
    }

    /** Returns round numbers from 0 up to {@code greatest}, few enough that their labels stay apart. */
    private static long[] ticks(double greatest) {
        final long step = LongStream.iterate(1, power -> power * 10)
            .flatMap(power -> LongStream.of(power, 2 * power, 5 * power))
            .filter(candidate -> candidate * MAX_STEPS >= greatest).findFirst().orElseThrow();
        return LongStream.iterate(0, tick -> tick <= greatest, tick -> tick + step).toArray();
    }

    private static void draw(Svg svg, Bar bar, int y, double scale) {
        final Spread spread = bar.spread();
        final double middle = y + THICKNESS / 2.0;
        svg.text(8, y + 13, "start", bar.name());
        svg.text(LEFT - 6, y + 13, "end", String.format(Locale.ROOT, "%,.0f", spread.median()));
        svg.box(LEFT, y, spread.median() * scale, THICKNESS, bar.system().rgb());
        svg.line(LEFT + spread.least() * scale, middle, LEFT + spread.greatest() * scale, middle, "black");
    }
}
