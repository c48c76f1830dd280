package io.balsa.mapreduce.streaming;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a command's stderr: takes counters and the status, and passes other lines on to this process's stderr. The
 * counters are for the thread that has learned that {@link #read} returned, and the lines for any thread.
 */
final class ErrorLines {
    private static final int MAX_LINE_LENGTH = 4_096;
    private static final int KEPT_LINES = 10;
    private static final int KEPT_CHARACTERS = 300;
    private static final String COUNTER = "counter:([^,]{0,128}),([^,]{1,128}),\\s*([-+]?\\d{1,18})";

    private final String statusPrefix;
    private final Pattern counterLine;
    private final boolean anyLineReports;
    private final int maxCounters;
    private final Map<String, Long> counters = new HashMap<>();
    private final Deque<String> last = new ArrayDeque<>();
    private final AtomicBoolean reported = new AtomicBoolean();
    private String status = "";
    private volatile boolean waiting;

    ErrorLines(CommandRules rules) {
        statusPrefix = rules.reporterPrefix() + "status:";
        counterLine = Pattern.compile(Pattern.quote(rules.reporterPrefix()) + COUNTER);
        anyLineReports = rules.hadoop();
        maxCounters = rules.maxCounters();
    }

    /**
     * Reads to the end. A line ends at {@code \n} or {@code \r}, with which a progress bar redraws itself. A longer
     * line than {@value #MAX_LINE_LENGTH} bytes counts as several.
     */
    void read(InputStream errors) throws IOException {
        final byte[] chunk = new byte[MAX_LINE_LENGTH];
        final byte[] line = new byte[MAX_LINE_LENGTH];
        int length = 0;
        for (int count = next(errors, chunk); count >= 0; count = next(errors, chunk)) {
            for (int i = 0; i < count; i++) {
                final boolean ends = chunk[i] == '\n' || chunk[i] == '\r';
                if (ends || length == line.length) {
                    take(line, length);
                    length = 0;
                }
                if (!ends) {
                    line[length++] = chunk[i];
                }
            }
        }
        take(line, length);
    }

    private int next(InputStream errors, byte[] chunk) throws IOException {
        waiting = true;
        final int count = errors.read(chunk);
        waiting = false;
        return count;
    }

    /** Returns whether all lines so far have been taken, and the stream is still open. Any thread. */
    boolean isWaiting() {
        return waiting;
    }

    private void take(byte[] bytes, int length) {
        if (anyLineReports) {
            reported.set(true);
        }
        final String line = new String(bytes, 0, length, StandardCharsets.UTF_8).stripTrailing();
        final Matcher counter = counterLine.matcher(line);
        if (counter.matches()) {
            final String group = counter.group(1).strip();
            if (counters.size() <= maxCounters) {
                counters.merge((group.isEmpty() ? "" : group + ".") + counter.group(2).strip(),
                    Long.parseLong(counter.group(3)), Long::sum);
            }
            reported.set(true);
        } else if (line.startsWith(statusPrefix)) {
            keepStatus(shortened(line.substring(statusPrefix.length()).strip()));
            reported.set(true);
        } else if (!line.isEmpty()) {
            System.err.println(line);
            keepLine(shortened(line));
        }
    }

    private synchronized void keepStatus(String text) {
        status = text;
    }

    private synchronized void keepLine(String line) {
        last.add(line);
        if (last.size() > KEPT_LINES) {
            last.remove();
        }
    }

    static String shortened(String text) {
        final String line = text.replaceAll("[\\p{Cntrl}&&[^\\t]]", " ");
        return line.length() <= KEPT_CHARACTERS ? line : line.substring(0, KEPT_CHARACTERS) + "...";
    }

    /** Returns whether a line that counts as progress has come since the last call. Any thread, at any time. */
    boolean hasReported() {
        return reported.getAndSet(false);
    }

    /** Returns the counters; one more than {@link CommandRules#maxCounters} if there were too many. */
    Map<String, Long> counters() {
        return counters;
    }

    /** Returns the last line, which mostly names the error, with a colon before it; empty if there was none. */
    synchronized String lastLine() {
        return last.isEmpty() ? "" : ": " + last.getLast().strip();
    }

    /** Returns the status and the last lines, for the report of a failure. */
    synchronized String details() {
        final List<String> lines = new ArrayList<>();
        if (!status.isEmpty()) {
            lines.add("The command's last status: " + status);
        }
        if (!last.isEmpty()) {
            lines.add("The command's last lines on stderr:");
            last.forEach(line -> lines.add("\t" + line));
        }
        return String.join("\n", lines);
    }
}
