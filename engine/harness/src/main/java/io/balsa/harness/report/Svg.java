package io.balsa.harness.report;

import java.util.Locale;

/** Writes the elements of one picture on a white ground. */
public final class Svg {
    private final StringBuilder xml = new StringBuilder();

    Svg(int width, int height) {
        add("<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d %d\" "
            + "font-family=\"sans-serif\" font-size=\"12\">", width, height, width, height);
        add("<rect width=\"100%%\" height=\"100%%\" fill=\"white\"/>");
    }

    /** Returns the text as the content of an element of SVG or HTML. */
    public static String escaped(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }

    /** Moves all that {@code drawing} adds to the right. */
    void shifted(int right, Runnable drawing) {
        add("<g transform=\"translate(%d 0)\">", right);
        drawing.run();
        add("</g>");
    }

    void text(double x, double y, String anchor, String text) {
        add("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>", x, y, anchor, escaped(text));
    }

    void heading(double x, double y, String text) {
        add("<text x=\"%.1f\" y=\"%.1f\" font-weight=\"bold\">%s</text>", x, y, escaped(text));
    }

    /** Adds small text that runs downwards. */
    void textDown(double x, int y, String colour, String text) {
        add("<text transform=\"translate(%.1f %d) rotate(90)\" font-size=\"10\" fill=\"%s\">%s</text>", x, y, colour,
            escaped(text));
    }

    void line(double x1, double y1, double x2, double y2, String colour) {
        add("<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"%s\"/>", x1, y1, x2, y2, colour);
    }

    void polyline(String points, String colour) {
        add("<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>", points, colour);
    }

    void dot(double x, double y, String colour) {
        add("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3\" fill=\"%s\"/>", x, y, colour);
    }

    void box(double x, double y, double width, int height, String colour) {
        add("<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%d\" fill=\"%s\"/>", x, y, width, height, colour);
    }

    /** Adds a translucent box whose tooltip is {@code title}. */
    void shade(double x, int y, double width, int height, String colour, String title) {
        add("<rect x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"%s\" opacity=\"0.15\"><title>%s</title>"
            + "</rect>", x, y, width, height, colour, escaped(title));
    }

    String finish() {
        return xml + "</svg>\n";
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would be this module's only dependency
    private void add(String format, Object... values) {
        xml.append(String.format(Locale.ROOT, format, values)).append('\n');
    }
}
