package io.balsa.harness.report;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Prints a Markdown table. Each column has a title, and takes its cell from a row.
 *
 * @param <R> what a row is about
 */
public final class Table<R> {
    private final List<Column<R>> columns = new ArrayList<>();

    private record Column<T>(String title, Function<T, ?> cell) {
    }

    /** Adds a column that shows what {@code toString} gives. */
    public Table<R> text(String title, Function<R, ?> cell) {
        columns.add(new Column<>(title, cell));
        return this;
    }

    /** Adds a column of numbers in a format such as {@code %,.0f}. */
    public Table<R> number(String title, String format, ToDoubleFunction<R> figure) {
        return text(title, row -> String.format(Locale.ROOT, format, figure.applyAsDouble(row)));
    }

    /** Adds a column that shows the {@link Spread} of a figure's repeats, and stays empty where there are none. */
    public Table<R> spread(String title, String format, Function<R, double[]> repeats) {
        return text(title, repeats.andThen(values -> values.length == 0 ? "" : Spread.of(values).format(format)));
    }

    /** Prints the header and the rows. */
    public void print(PrintStream out, Collection<R> rows) {
        out.println(header());
        rows.forEach(row -> out.println(line(row)));
    }

    /** Returns the two lines above the rows, for a benchmark that prints each row as soon as it has it. */
    public String header() {
        return joined(Column::title) + System.lineSeparator() + "|---".repeat(columns.size()) + '|';
    }

    /** Returns one row. A bar within a cell is escaped. */
    public String line(R row) {
        return joined(column -> column.cell().apply(row).toString());
    }

    private String joined(Function<Column<R>, String> cell) {
        return columns.stream().map(cell).map(text -> text.replace("|", "\\|"))
            .collect(Collectors.joining(" | ", "| ", " |"));
    }
}
