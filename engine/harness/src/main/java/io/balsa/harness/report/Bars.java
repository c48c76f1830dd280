package io.balsa.harness.report;

import java.util.List;
import java.util.Locale;

/** Draws a bar for each median, with a line from the least to the greatest repeat. All bars have one scale. */
public final class Bars {
    private static final int WIDTH = 760;
    private static final int LEFT = 260;
    private static final int RIGHT = 20;
    private static final int ROW = 22;
    private static final int THICKNESS = 16;
    private static final int GAP = 12;

    private Bars() {
    }

    /** Describes one bar. */
    public record Bar(String name, SystemColour system, Spread spread) {
    }

    /** Holds the bars below one title. */
    public record Section(String title, List<Bar> bars) {
    }

    /** Returns the picture, as SVG. */
    public static String draw(List<Section> sections) {
        final List<Bar> all = sections.stream().flatMap(section -> section.bars().stream()).toList();
        final double scale =
            (WIDTH - LEFT - RIGHT) / all.stream().mapToDouble(bar -> bar.spread().greatest()).max().orElse(1);
        final Svg svg = new Svg(WIDTH, all.size() * ROW + sections.size() * (ROW + GAP) + GAP);
        int y = 0;
        for (final Section section : sections) {
            y += GAP + ROW;
            svg.heading(8, y - 9, section.title());
            for (final Bar bar : section.bars()) {
                draw(svg, bar, y, scale);
                y += ROW;
            }
        }
        return svg.finish();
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
