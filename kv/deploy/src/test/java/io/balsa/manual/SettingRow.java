package io.balsa.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.node.shared.Amounts;

/**
 * Reads one row of a table of settings.
 *
 * @param cells by the titles of their columns, without backticks
 */
record SettingRow(Setting setting, Map<String, String> cells) {
    private static final Pattern SIZE = Pattern.compile("(\\d+) ([KMG]iB)(?: less (\\d+))?");
    private static final Pattern HEAP_SHARE = Pattern.compile("1/(\\d+) of the heap, (.+) to (.+)");

    static List<SettingRow> allIn(Page page) {
        final List<SettingRow> rows = new ArrayList<>();
        String section = "";
        List<String> titles = List.of();
        for (final String line : page.text().lines().toList()) {
            if (line.startsWith("## ")) {
                section = line.substring(3);
            } else if (line.startsWith("| `")) {
                final List<String> cells = split(line);
                assertEquals(titles.size(), cells.size(), "the number of cells in " + line);
                rows.add(new SettingRow(new Setting(section, cells.getFirst()),
                    IntStream.range(0, cells.size()).boxed().collect(Collectors.toMap(titles::get, cells::get))));
            } else if (line.startsWith("| ")) {
                titles = split(line);
            }
        }
        return rows;
    }

    String single() {
        return cell("default");
    }

    String hosted() {
        return cell("hosted").isEmpty() ? single() : cell("hosted");
    }

    Set<String> options() {
        return cell("option").isEmpty() ? Set.of() : Set.of(cell("option").split(", ", -1));
    }

    /** Returns whether a cell, such as {@code 64 MiB}, means this value. */
    static boolean means(String cell, Object value) {
        return plain(cell).equals(describe(value));
    }

    static String describe(Object value) {
        final String text = (value instanceof Supplier<?> source ? source.get() : value).toString();
        return text.matches("|Optional(Long)?\\.empty|(None)?\\[]|\\{}") ? "none" : text;
    }

    private static String plain(String cell) {
        final Matcher size = SIZE.matcher(cell);
        if (size.matches()) {
            return Long.toString(Amounts.bytes(size.group(1) + size.group(2))
                - Long.parseLong(Objects.requireNonNullElse(size.group(3), "0")));
        }
        final Matcher share = HEAP_SHARE.matcher(cell);
        if (share.matches()) {
            return Long.toString(Math.clamp(Runtime.getRuntime().maxMemory() / Long.parseLong(share.group(1)),
                Long.parseLong(plain(share.group(2))), Long.parseLong(plain(share.group(3)))));
        }
        if (cell.matches("\\d+ m?s")) {
            return Amounts.time(cell.replace(" ", "")).toString();
        }
        if (cell.matches("\\d+ µs")) {
            return Duration.of(Long.parseLong(cell.replace(" µs", "")), ChronoUnit.MICROS).toString();
        }
        if (cell.equals("/dev/shm") && !Files.isWritable(Path.of(cell))) {
            return Path.of(System.getProperty("java.io.tmpdir")).toString();
        }
        return cell.startsWith("[see ") ? SettingValues.SECTION : cell.replace(",", "");
    }

    private String cell(String title) {
        return cells.getOrDefault(title, "");
    }

    private static List<String> split(String line) {
        return Stream.of(line.substring(1, line.lastIndexOf('|')).replace("`", "").split("\\|", -1)).map(String::strip)
            .toList();
    }
}
