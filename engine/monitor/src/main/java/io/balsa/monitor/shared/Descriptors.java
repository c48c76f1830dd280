package io.balsa.monitor.shared;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Counts the file descriptors of this process, sockets included. */
public record Descriptors(long open, long limit) {
    private static final Pattern LIMIT = Pattern.compile("Max open files +(\\d{1,18})");

    /** Returns nothing on a system without {@code /proc}, or where no descriptor is left to read it. */
    public static Optional<Descriptors> ofThisProcess() {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            final Matcher limit = LIMIT.matcher(Files.readString(Path.of("/proc/self/limits")));
            return limit.find() ? Optional.of(new Descriptors(open.count(), Long.parseLong(limit.group(1))))
                : Optional.empty();
        } catch (IOException | UncheckedIOException e) {
            return Optional.empty();
        }
    }
}
