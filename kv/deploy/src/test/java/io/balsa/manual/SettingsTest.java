package io.balsa.manual;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.OptionSpec;

/** Holds docs/settings.md against the product's builders and the options of {@code balsa node}. */
final class SettingsTest {
    private static final String OTHER_OPTIONS = "Other options";

    private final List<SettingRow> rows = SettingRow.allIn(Page.of(Page.ROOT.resolve("docs/settings.md")));

    @TempDir
    private Path dir;

    @Test
    void everySettingHasOneRowWithItsDefault() throws Exception {
        final Map<Setting, Object> defaults = SettingValues.defaults(dir);
        assertAll(() -> assertListed(defaults.keySet(), settings()),
            () -> assertDefaults("default", defaults, SettingRow::single));
    }

    @Test
    void theDefaultsOfAHostedMemberAreRight() throws Exception {
        assertDefaults("hosted default", SettingValues.hosted(dir), SettingRow::hosted);
    }

    @Test
    void aNodeHasTheDefaultsOfASingleMember() throws Exception {
        assertDefaults("default in balsa node", new NodeOptions(dir).defaults(), SettingRow::single);
    }

    @Test
    void eachRowNamesTheOptionsThatChangeItsSetting() throws Exception {
        final Map<Setting, Set<String>> options = new NodeOptions(dir).bySetting();
        assertAll(settings().stream().map(row -> () -> assertEquals(options.getOrDefault(row.setting(), Set.of()),
            row.options(), "the options of " + row.setting())));
    }

    @Test
    void everyOtherOptionHasOneRowWithItsDefault() throws Exception {
        final List<String> named = settings().stream().flatMap(row -> row.options().stream()).toList();
        final Map<Setting, Object> others = new HashMap<>();
        for (final OptionSpec option : NodeOptions.all()) {
            if (!named.contains(option.longestName())) {
                others.put(new Setting(OTHER_OPTIONS, option.longestName()),
                    Objects.requireNonNullElse(option.defaultValue(), Objects.toString(option.initialValue(), "")));
            }
        }
        assertListed(others.keySet(), rows.stream().filter(SettingsTest::isOtherOption).toList());
        assertDefaults("default", others, SettingRow::single);
    }

    private List<SettingRow> settings() {
        return rows.stream().filter(row -> !isOtherOption(row)).toList();
    }

    private static boolean isOtherOption(SettingRow row) {
        return row.setting().section().equals(OTHER_OPTIONS);
    }

    private static void assertListed(Set<Setting> real, List<SettingRow> listed) {
        final List<Setting> surplus = new ArrayList<>(listed.stream().map(SettingRow::setting).toList());
        final List<Setting> missing = real.stream().filter(setting -> !surplus.contains(setting)).toList();
        real.forEach(surplus::remove);
        assertAll(() -> assertEquals(List.of(), missing, "add these rows to docs/settings.md"),
            () -> assertEquals(List.of(), surplus, "remove these rows from docs/settings.md"));
    }

    private void assertDefaults(String kind, Map<Setting, Object> real, Function<SettingRow, String> column) {
        assertAll(rows.stream().filter(row -> real.containsKey(row.setting())).map(row -> () -> {
            final Object value = Objects.requireNonNull(real.get(row.setting()));
            assertTrue(SettingRow.means(column.apply(row), value), "the " + kind + " of " + row.setting() + " is "
                + SettingRow.describe(value) + ", but docs/settings.md says " + column.apply(row));
        }));
    }
}
