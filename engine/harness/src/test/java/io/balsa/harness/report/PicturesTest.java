package io.balsa.harness.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringReader;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;

import org.junit.jupiter.api.Test;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;

/** Reads charts and bars back as XML. */
final class PicturesTest {
    private static final String BALSA = SystemColour.BALSA.rgb();
    private static final String ETCD = SystemColour.ETCD.rgb();

    @Test
    void aSystemHasItsColourInLinesLegendAndBars() throws Exception {
        final Chart chart = new Chart("us", "load");
        chart.point(SystemColour.ETCD, "etcd", 1, 5);
        chart.point(SystemColour.BALSA, "Balsa <offer> & more", 1, 2);
        final String lines = Chart.beside("writes", List.of(chart));
        assertEquals(List.of(ETCD, BALSA), attributes(lines, "polyline", "stroke"));
        assertEquals(List.of("white", ETCD, BALSA), attributes(lines, "rect", "fill"));

        final String bars = Bars.draw("MB/s", List.of(section(1, 2, 4)));
        assertEquals(List.of("white", BALSA), attributes(bars, "rect", "fill"));
    }

    @Test
    void noOtherSystemOrLineSharesAColour() throws Exception {
        final Set<String> taken = new HashSet<>();
        Stream.of(SystemColour.values()).forEach(system -> assertTrue(taken.add(system.rgb()), system.name()));
        final Chart chart = Chart.overTime("MiB", "minutes", false);
        IntStream.range(0, 8).forEach(node -> chart.point("node " + node, 1, node));
        attributes(Chart.beside("heap", List.of(chart)), "polyline", "stroke")
            .forEach(colour -> assertTrue(taken.add(colour), colour));
        assertEquals(SystemColour.values().length + 8, taken.size());
    }

    @Test
    void theGreatestRepeatOfAllSectionsSetsTheScale() throws Exception {
        final String bars = Bars.draw("MB/s", List.of(section(25), section(40, 50, 100)));
        assertEquals(List.of("100%", "120.0", "240.0"), attributes(bars, "rect", "width"));
        assertEquals(List.of("380.0", "740.0", "740.0"), matches(bars, "x2=\"(.*?)\".*black"), "two spreads, the axis");
    }

    @Test
    void theAxisHasRoundNumbersAtTheScaleOfTheBars() {
        final String bars = Bars.draw("MB/s", List.of(section(16_000)));
        assertEquals(List.of("0", "5,000", "10,000", "15,000", "MB/s"), matches(bars, "middle\">(.*)<"));
        assertEquals(List.of("260.0", "410.0", "560.0", "710.0", "500.0"), matches(bars, " x=\"(.*?)\".*middle"));
        assertEquals(List.of("0", "1", "MB/s"), matches(Bars.draw("MB/s", List.of(section(0))), "middle\">(.*)<"));
    }

    private static List<String> matches(String svg, String pattern) {
        return Pattern.compile(pattern).matcher(svg).results().map(match -> match.group(1)).toList();
    }

    private static Bars.Section section(double... repeats) {
        return new Bars.Section("words", List.of(new Bars.Bar("a", SystemColour.BALSA, Spread.of(repeats))));
    }

    private static List<String> attributes(String svg, String tag, String name) throws Exception {
        final NodeList elements = DocumentBuilderFactory.newInstance().newDocumentBuilder()
            .parse(new InputSource(new StringReader(svg))).getElementsByTagName(tag);
        return IntStream.range(0, elements.getLength()).mapToObj(i -> ((Element) elements.item(i)).getAttribute(name))
            .toList();
    }
}
