package io.balsa.benchmarks.rig.watch;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Learns from the logs of the measured JVMs when they stopped their threads. */
public final class Safepoints {
    private static final Pattern LINE = Pattern.compile("\\[(\\d+)ns *] Safepoint .* Total: (\\d+) ns.*");

    private Safepoints() {
    }

    /** Returns the option that makes a JVM, and each that inherits it, write such a log into {@code dir}. */
    public static String option(Path dir) {
        return "-Xlog:safepoint:file=" + dir.resolve("safepoints-%p.log") + ":timenanos:filecount=0";
    }

    public static List<Incident> read(Path dir) throws IOException {
        final List<Incident> pauses = new ArrayList<>();
        try (DirectoryStream<Path> logs = Files.newDirectoryStream(dir, "safepoints-*.log")) {
            for (Path log : logs) {
                Files.readAllLines(log).stream().map(LINE::matcher).filter(Matcher::matches)
                    .forEach(line -> pauses.add(Incident.ended(Incident.Cause.SAFEPOINT, Long.parseLong(line.group(1)),
                        Long.parseLong(line.group(2)))));
            }
        }
        return pauses;
    }
}
