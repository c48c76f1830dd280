package io.balsa.harness.report;

import java.util.List;
import java.util.Locale;

/** Draws a bar for each median, with a line from the least to the greatest repeat and a red mark at the goal. */
public final class Bars {
    private static final int WIDTH = 760;
    private static final int LEFT = 240;
    private static final int RIGHT = 20;
    private static final int ROW = 26;
    private static final int THICKNESS = 16;

    private Bars() {
    }

    /** Describes one bar. A goal of 0 has no mark. */
    public record Bar(String name, SystemColour system, Spread spread, double goal) {
    }

    /** Returns the picture, as SVG. */
    public static String draw(String title, List<Bar> bars) {
        final double scale = (WIDTH - LEFT - RIGHT)
            / bars.stream().mapToDouble(bar -> Math.max(bar.spread().greatest(), bar.goal())).max().orElse(1);
        final Svg svg = new Svg(WIDTH, (bars.size() + 1) * ROW + 12);
        svg.text(8, 20, "start", title);
        for (int i = 0; i < bars.size(); i++) {
            final Bar bar = bars.get(i);
            final int y = (i + 1) * ROW + 4;
            final double end = LEFT + bar.spread().greatest() * scale;
            svg.text(8, y + 13, "start", bar.name());
            svg.box(LEFT, y, bar.spread().median() * scale, THICKNESS, bar.system().rgb());
            svg.line(LEFT + bar.spread().least() * scale, y + THICKNESS / 2.0, end, y + THICKNESS / 2.0, "black");
            svg.text(LEFT - 6, y + 13, "end", String.format(Locale.ROOT, "%.0f", bar.spread().median()));
            if (bar.goal() > 0) {
                svg.box(LEFT + bar.goal() * scale - 1, y - 2, 2, THICKNESS + 4, "red");
            }
        }
        return svg.finish();
    }
}
