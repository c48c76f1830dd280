package io.balsa.kv.cli;

import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

import io.balsa.cli.DataDirectory;
import io.balsa.cli.PathReader;
import io.balsa.kv.cli.SettingsFile.Setting;
import io.balsa.mmap.shared.Presence;
import io.balsa.raft.spi.RaftException;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Checks a setting for quotes, a {@code ~} and variables, which a shell would interpret and which a node takes
 * literally. A value may be a misplaced secret, so messages repeat only paths that exist.
 */
final class LiteralSettings {
    /** Includes the typographic ones, which come with text copied from a page. */
    private static final String QUOTES = "'\"\u2018\u201C";
    private static final Pattern VARIABLE = Pattern.compile("\\$[A-Za-z_{(]");

    private LiteralSettings() {
    }

    /**
     * Returns a warning for a quoted name or a variable, or for a path in use that begins with one of these signs.
     *
     * @throws IllegalArgumentException for such a path that leads to no data
     */
    static Optional<String> check(String name, Setting setting, OptionSpec option) {
        final String value = setting.value();
        final boolean isQuoted = !value.isEmpty() && QUOTES.indexOf(value.charAt(0)) >= 0;
        final Class<?> type = option.auxiliaryTypes()[0];
        final String fault = setting.origin() + ": " + (isQuoted ? "the quotes count as part of '" + name + "'"
            : "the " + (value.startsWith("~") ? "~" : "$") + " in '" + name + "' is not expanded");
        if (type == String.class && isQuoted) {
            return Optional.of(fault + "; remove them"
                + (name.equals("cluster-name") ? ", unless the cluster was founded with them" : ""));
        }
        if (type != Path.class || !(isQuoted || value.startsWith("~") || VARIABLE.matcher(value).lookingAt())) {
            return VARIABLE.matcher(value).find()
                ? Optional.of(fault + "; write the variable's value, unless the node already runs with this text")
                : Optional.empty();
        }
        final String cure =
            isQuoted ? "remove them (a file of settings also takes one pair of double quotes)" : "write the full path";
        final Path place;
        try {
            place = placeInUse(name, value).orElseThrow(() -> new IllegalArgumentException(fault + "; " + cure));
        } catch (final RaftException e) {
            throw new IllegalArgumentException(fault + ", and the search for data at the literal place failed; write "
                + "the full path, without quotes", e);
        }
        return Optional.of(fault + ", so the node goes on using " + place + "; write that path, or stop the node and "
            + "move what lies there to the place that you meant");
    }

    private static Optional<Path> placeInUse(String name, String value) {
        final boolean isData = name.equals("dir");
        final DataDirectory member = new DataDirectory.OfMember();
        final Path former = Path.of(value).toAbsolutePath().normalize(); // data there wins, see DataDirectory
        if (isData && member.holdsData(former)) {
            return Optional.of(former);
        }
        return Optional.of(PathReader.read(value).toAbsolutePath())
            .filter(place -> isData ? member.holdsData(place) : Presence.exists(place));
    }
}
