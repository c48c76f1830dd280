package io.balsa.aeron;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.KeyFile;
import io.balsa.aeron.internal.link.KeyWatch;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.ClientGrant.Right;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys that a client port accepts, at most 64, and what each allows. Immutable; no message and no
 * {@link #toString()} shows a secret.
 *
 * <p>A line has a name, a {@link ClientKey}, its rights, and optionally the prefix of the groups in which
 * they hold. The rights are {@code query}, {@code submit}, {@code admin}, {@code backup} and {@code feed}. {@code #}
 * begins a comment. A list without keys admits no client.
 *
 * <pre>
 * trader    KEY   query,submit   orders-
 * operator  KEY   admin,backup
 * </pre>
 */
@NullMarked
public final class ClientKeys {
    static final int MAX_KEYS = 64;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,40}");
    /** Includes the byte order mark, which the caller of {@link #parse} may have taken from a file. */
    private static final Pattern COMMENT = Pattern.compile("#.*|\\uFEFF");
    private static final Pattern SPACE = Pattern.compile("\\h+");

    private final Map<ClientSecret, ClientGrant> grants;
    private final Optional<Path> file;

    private ClientKeys(Map<ClientSecret, ClientGrant> grants, Optional<Path> file) {
        this.grants = Collections.unmodifiableMap(grants);
        this.file = file;
    }

    /**
     * Parses a fixed list of keys from {@code text}.
     *
     * @throws IllegalArgumentException when a line has another form
     */
    public static ClientKeys parse(String text) {
        return new ClientKeys(grants(text, "client keys"), Optional.empty());
    }

    /**
     * Reads a list from a file. A port that is given the result follows the file: a change takes effect in about a
     * second, and ends the sessions of removed keys. While the file is unreadable or wrong, the port logs a warning and
     * keeps the keys that it has.
     *
     * @throws IllegalArgumentException when the file is unreadable, is open to other users, or has a wrong line
     */
    public static ClientKeys read(Path file) {
        return new ClientKeys(grants(KeyFile.CLIENTS.read(file), KeyFile.CLIENTS.name(file)), Optional.of(file));
    }

    Map<ClientSecret, ClientGrant> grants() {
        return grants;
    }

    /**
     * Returns a watch that starts with these keys and reloads their file, if any. Warnings go to {@code operator}.
     *
     * @hidden
     */
    public KeyWatch watch(Consumer<String> operator) {
        return new KeyWatch(grants, file, path -> read(path).grants, operator);
    }

    /**
     * Parses {@code text} into a grant for each key. Error messages name {@code source} and the line number but quote
     * nothing, since any column may hold a secret.
     */
    private static Map<ClientSecret, ClientGrant> grants(String text, String source) {
        final Map<ClientSecret, ClientGrant> grants = new LinkedHashMap<>();
        final Map<String, Integer> lineOfName = new HashMap<>();
        final Map<Integer, Integer> lineOfStream = new HashMap<>();
        final List<String> lines = text.lines().toList();
        for (int number = 1; number <= lines.size(); number++) {
            final List<String> words = SPACE.splitAsStream(COMMENT.matcher(lines.get(number - 1)).replaceAll(""))
                .filter(word -> !word.isEmpty()).toList();
            if (words.isEmpty()) {
                continue;
            }
            final String where = source + ", line " + number;
            final ClientGrant grant = grant(words, where);
            final ClientSecret key = ClientKey.parse(words.get(1), where + ": the second word").secret();
            requireNew(lineOfName.put(grant.name(), number), where + ": the name");
            requireNew(lineOfStream.put(key.stream(), number), where + ": the key, or the id derived from it,");
            grants.put(key, grant);
        }
        if (grants.size() > MAX_KEYS) {
            throw new IllegalArgumentException(source + " has " + grants.size() + " keys; keep at most " + MAX_KEYS
                + ", one for each service");
        }
        return grants;
    }

    /**
     * Parses the name, the rights and the optional group prefix from the {@code words} of one line, but not the key. It
     * rejects a prefix that is the name of a right, or has a comma or an asterisk. Error messages begin with
     * {@code where}.
     */
    private static ClientGrant grant(List<String> words, String where) {
        if (words.size() < 3 || words.size() > 4 || words.get(2).endsWith(",")) {
            throw new IllegalArgumentException(
                where + ": write NAME KEY RIGHTS [GROUP-PREFIX], with commas and no spaces between the rights");
        }
        if (!NAME.matcher(words.getFirst()).matches()) {
            throw new IllegalArgumentException(
                where + ": begin with a name of 1 to 40 letters, digits, '.', '_' or '-'");
        }
        final Set<Right> rights = EnumSet.noneOf(Right.class);
        for (final String word : words.get(2).split(",", -1)) {
            rights.add(Arrays.stream(Right.values()).filter(right -> right.toString().equals(word)).findAny()
                .orElseThrow(() -> new IllegalArgumentException(
                    where + ": the third word has an unknown right; choose from " + List.of(Right.values()))));
        }
        final String prefix = words.size() == 4 ? words.get(3) : "";
        if (prefix.contains(",") || prefix.contains("*")
            || Arrays.stream(Right.values()).anyMatch(right -> right.toString().equals(prefix))) {
            throw new IllegalArgumentException(where + ": the fourth word is a right, or has a ',' or '*'; join the"
                + " rights by commas without spaces, and write the groups' prefix as plain text");
        }
        return new ClientGrant(words.getFirst(), rights, prefix);
    }

    /** Rejects {@code what} as a duplicate of the line numbered {@code formerLine}, unless that is null. */
    private static void requireNew(@Nullable Integer formerLine, String what) {
        if (formerLine != null) {
            throw new IllegalArgumentException(what + " is also in line " + formerLine + "; give each line its own");
        }
    }

    /** Returns the names and fingerprints. */
    @Override
    public String toString() {
        return "ClientKeys" + grants.entrySet().stream()
            .map(entry -> entry.getValue().name() + " " + entry.getKey().fingerprint()).toList();
    }
}
