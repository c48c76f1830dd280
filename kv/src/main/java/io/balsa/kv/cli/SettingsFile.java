package io.balsa.kv.cli;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.node.shared.NearestName;
import io.balsa.raft.shared.SmallFiles;

/**
 * Reads lines of {@code name = value}. A {@code #} at the start of a line or after a blank begins a comment; double
 * quotes around a value keep such a sign. Messages never repeat a value, since the wrong file may hold a secret.
 */
final class SettingsFile {
    private static final Pattern LINE =
        Pattern.compile("([a-zA-Z][a-zA-Z_.-]{0,30})\\h*=\\h*(?:\"(.*?)\"|([^\\h#\"].*?))(?:\\h+#.*)?");
    private static final Pattern NO_VALUE = Pattern.compile("([a-z][a-z-]*)\\h*=\\h*(?:#.*)?");
    /** Includes the no-break space, which comes with text copied from a page. */
    private static final Pattern BLANK_ENDS = Pattern.compile("^[\\s\\h]+|[\\s\\h]+$");

    /** Holds a value and where it was given. */
    record Setting(String value, String origin) {
    }

    private SettingsFile() {
    }

    /** Returns the settings by name, or throws {@link IllegalArgumentException} with the line that is wrong. */
    static Map<String, Setting> read(Path file, Set<String> names) {
        final Map<String, Setting> settings = new LinkedHashMap<>();
        final List<String> lines =
            SmallFiles.read(file).lines().map(line -> BLANK_ENDS.matcher(line).replaceAll("")).toList();
        for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).isEmpty() || lines.get(i).startsWith("#")) {
                continue;
            }
            final String origin = file + ":" + (i + 1);
            final Matcher line = LINE.matcher(lines.get(i));
            if (!line.matches() || !isPlausible(line.group(1), names)) {
                SmallFiles.requireDecoded(lines.get(i).split("#", 2)[0], origin);
                throw new IllegalArgumentException(origin + ": " + fault(lines.get(i), names));
            }
            final String name = line.group(1);
            if (!name.equals(spelled(name)) && names.contains(spelled(name))) {
                throw new IllegalArgumentException(origin + ": write '" + name + "' as '" + spelled(name) + "'");
            }
            if (!names.contains(name)) {
                throw new IllegalArgumentException(origin + ": there is no setting '" + name + "'"
                    + NearestName.of(name, names).map(near -> "; did you mean '" + near + "'?").orElse(""));
            }
            final String value = line.group(line.group(2) == null ? 3 : 2);
            SmallFiles.requireDecoded(value, origin);
            final Setting earlier = settings.put(name, new Setting(value, origin));
            if (earlier != null) {
                throw new IllegalArgumentException(origin + ": '" + name + "' is also set at " + earlier.origin);
            }
        }
        return settings;
    }

    /** Capitals that spell no setting may be the start of a key in Base64, which no message repeats. */
    private static boolean isPlausible(String name, Set<String> names) {
        return name.equals(name.toLowerCase(Locale.ROOT)) || names.contains(spelled(name));
    }

    private static String spelled(String name) {
        final String lower = name.toLowerCase(Locale.ROOT);
        return lower.equals(name) ? name : lower.replace('_', '-');
    }

    private static String fault(String line, Set<String> names) {
        final Matcher empty = NO_VALUE.matcher(line);
        return empty.matches() && names.contains(empty.group(1))
            ? "'" + empty.group(1) + "' has no value; give one, or remove the line"
            : "write 'name = value', such as 'resp-port = 7400'";
    }

    /** Returns a line that {@link #read} understands. */
    static String line(String name, String value) {
        return name + " = " + (value.matches("[^\\s\\h#\"]+") ? value : '"' + value + '"');
    }
}
