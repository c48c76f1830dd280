package io.balsa.mapreduce.internal;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.raft.shared.SystemPaths;

/**
 * Tells local paths from URIs. A location in a {@link JobSpec} is either an absolute local path, or a URI such as
 * {@code hdfs://host/dir} as the user wrote it. A {@code file:} URI becomes a local path.
 */
public final class Locations {
    /** A scheme needs a slash after it, so {@code 12:00.log} and {@code a:b} remain names of files. */
    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]+):/");
    private static final Pattern FILE = Pattern.compile("(?is)file:(?://(?:localhost)?(?=/)|(?!//))(/.*)");
    private static final Pattern ESCAPES = Pattern.compile("(?:%\\p{XDigit}{2})+");

    private Locations() {
    }

    /** Returns the scheme of a URI in lower case, or nothing for a path. */
    public static Optional<String> scheme(String location) {
        final Matcher scheme = SCHEME.matcher(location);
        return scheme.lookingAt() ? Optional.of(scheme.group(1).toLowerCase(Locale.ROOT)) : Optional.empty();
    }

    /** Returns whether a location of a {@link JobSpec} is a path on this computer. */
    public static boolean isLocal(String location) {
        return scheme(location).isEmpty();
    }

    /**
     * Returns a path or URI as a {@link JobSpec} keeps it.
     *
     * @throws InvalidJobException if a {@code file:} URI names a host, or a {@code ..} cannot be followed
     */
    public static String of(String pathOrUri) {
        final String location = ofGlob(pathOrUri);
        return isLocal(location) ? of(Path.of(location)) : location;
    }

    /** Returns the same as {@link #of(String)}, and leaves a glob's text as it is. */
    public static String ofGlob(String pathOrUri) {
        final Optional<String> scheme = scheme(pathOrUri);
        if (scheme.isEmpty()) {
            return pathOrUri.startsWith("/") ? pathOrUri : Path.of("").toAbsolutePath() + "/" + pathOrUri;
        }
        return scheme.get().equals("file") ? pathOf(pathOrUri) : pathOrUri;
    }

    /** Refuses a URI that was taken for a path: it would name a local folder such as {@code hdfs:}. */
    public static String of(Path path) {
        if (!isLocal(path.toString())) {
            throw new InvalidJobException(path + " is a URI in a Path; give it as a String");
        }
        try {
            return SystemPaths.absolute(path).toString();
        } catch (final IllegalArgumentException e) {
            throw new InvalidJobException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the location of {@code name} in a folder. */
    public static String resolve(String folder, String name) {
        return folder.endsWith("/") ? folder + name : folder + "/" + name;
    }

    /**
     * Refuses a URI where only local files can be used.
     *
     * @param role what the location is to the job, such as {@code input}
     * @throws InvalidJobException which names the scheme
     */
    public static void requireLocal(String role, String location) {
        scheme(location).ifPresent(scheme -> {
            throw new InvalidJobException(role + " " + location + ": only Spark reaches " + scheme
                + ":; run the job with --engine spark, or give a path or a file: URI");
        });
    }

    /** {@link java.net.URI} would refuse spaces and braces, and end a glob at its question mark. */
    private static String pathOf(String fileUri) {
        final Matcher file = FILE.matcher(fileUri);
        if (!file.matches()) {
            throw new InvalidJobException(fileUri + " names a host; write file:///PATH, with three slashes");
        }
        return ESCAPES.matcher(file.group(1))
            .replaceAll(
                escapes -> Matcher.quoteReplacement(URLDecoder.decode(escapes.group(), StandardCharsets.UTF_8)));
    }
}
