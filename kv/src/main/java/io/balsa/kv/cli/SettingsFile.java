package io.balsa.kv.cli;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.kv.resp.SmallFiles;

/**
 * Reads lines of {@code name = value}. A {@code #} at the start of a line or after a blank begins a comment; double
 * quotes around a value keep such a sign. Messages never repeat a value, since the wrong file may hold a secret.
 */
final class SettingsFile {
    private static final Pattern LINE =
        Pattern.compile("([a-z][a-z_.-]{0,30})\\s*=\\s*(?:\"(.*?)\"|([^\\s#\"].*?))(?:\\s+#.*)?");

    /** Holds a value and where it was given. */
    record Setting(String value, String origin) {
    }

    private SettingsFile() {
    }

    /** Returns the settings by name, or throws {@link IllegalArgumentException} with the line that is wrong. */
    static Map<String, Setting> read(Path file, Set<String> names) {
        final Map<String, Setting> settings = new LinkedHashMap<>();
        final List<String> lines = SmallFiles.read(file).replace("\uFEFF", "").lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).isEmpty() || lines.get(i).startsWith("#")) {
                continue;
            }
            final String origin = file + ":" + (i + 1);
            final Matcher line = LINE.matcher(lines.get(i));
            if (!line.matches()) {
                throw new IllegalArgumentException(origin + ": write 'name = value', such as 'resp-port = 7400'");
            }
            final String name = line.group(1);
            if (!names.contains(name)) {
                throw new IllegalArgumentException(origin + ": there is no setting '" + name + "'"
                    + NearestName.of(name, names).map(near -> "; did you mean '" + near + "'?").orElse(""));
            }
            final Setting earlier = settings.put(name, new Setting(line.group(line.group(2) == null ? 3 : 2), origin));
            if (earlier != null) {
                throw new IllegalArgumentException(origin + ": '" + name + "' is also set at " + earlier.origin);
            }
        }
        return settings;
    }

    /** Returns a line that {@link #read} understands. */
    static String line(String name, String value) {
        return name + " = " + (value.matches("[^\\s#\"]+") ? value : '"' + value + '"');
    }
}
