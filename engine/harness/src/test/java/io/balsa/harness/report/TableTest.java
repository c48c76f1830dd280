package io.balsa.harness.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;

import org.junit.jupiter.api.Test;

/** Checks the text of tables whose figures are known. */
final class TableTest {
    private record Row(String name, double... repeats) {
    }

    @Test
    void everyRowHasACellForEachColumn() {
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        new Table<Row>().text("name", Row::name).number("thousands", "%,.0f", row -> 1000 * row.repeats().length)
            .spread("us", "%.1f", Row::repeats).print(new PrintStream(text, true, UTF_8),
                List.of(new Row("sort | uniq", 3, Double.POSITIVE_INFINITY, 1), new Row("none")));
        assertEquals(List.of("| name | thousands | us |", "|---|---|---|",
            "| sort \\| uniq | 3,000 | **3.0** (1.0-inf) |", "| none | 0 |  |"), text.toString(UTF_8).lines().toList());
    }

    @Test
    void theMedianOfAnEvenNumberLiesBetweenTheMiddleTwo() {
        assertEquals(new Spread(3, 1, 9), Spread.of(9, 2, 1, 4));
        assertEquals(new Spread(7, 7, 7), Spread.of(7));
    }
}
