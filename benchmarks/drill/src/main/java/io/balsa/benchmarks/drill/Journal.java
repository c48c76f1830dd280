package io.balsa.benchmarks.drill;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Records and prints the faults and findings of a run. Any thread may call it. Times count from the run's start. */
final class Journal {
    /** In place of a group's name, for a fault that affects all groups. */
    static final String LINK = "link";

    private static final int FINDINGS_PRINTED = 10;

    private final LongSupplier clockNs;
    private final Consumer<String> out;
    private final List<Incident> incidents = new ArrayList<>();
    private final List<String> findings = new ArrayList<>();
    private boolean isClosed;

    /** Holds one fault, from its injection until its group was healthy again, or else {@link Long#MAX_VALUE}. */
    record Incident(String group, Fault fault, String detail, long fromNs, long toNs) {
        @Override
        public String toString() {
            return fault + " " + detail;
        }
    }

    Journal(LongSupplier clockNs, Consumer<String> out) {
        this.clockNs = clockNs;
        this.out = out;
    }

    long nowNs() {
        return clockNs.getAsLong();
    }

    /** Formats a time as minutes and seconds. */
    static String time(long ns) {
        final long tenths = ns / 100_000_000;
        return String.format(Locale.ROOT, "%d:%02d.%d", tenths / 600, tenths / 10 % 60, tenths % 10);
    }

    synchronized void note(String line) {
        if (!isClosed) {
            out.accept(String.format(Locale.ROOT, "%8s  %s", time(nowNs()), line));
        }
    }

    /** Ends the printing, before the drill takes its nodes down. */
    synchronized void close() {
        isClosed = true;
    }

    synchronized Incident begin(String group, Fault fault, String detail) {
        incidents.add(new Incident(group, fault, detail, nowNs(), Long.MAX_VALUE));
        note(incidents.getLast().toString());
        return incidents.getLast();
    }

    synchronized void end(Incident begun) {
        incidents.set(incidents.lastIndexOf(begun),
            new Incident(begun.group(), begun.fault(), begun.detail(), begun.fromNs(), nowNs()));
    }

    /** Fails the drill. The first line of the text is printed, and the page has all of it. */
    synchronized void finding(String text) {
        findings.add(time(nowNs()) + " " + text);
        if (findings.size() <= FINDINGS_PRINTED) {
            note("FINDING " + text.lines().findFirst().orElse(""));
        }
    }

    synchronized List<String> findings() {
        return List.copyOf(findings);
    }

    synchronized List<Incident> incidents() {
        return List.copyOf(incidents);
    }

    /** Returns whether the link has had a fault at any time from then until now. */
    boolean linkWasPoorSince(long fromNs) {
        return !during(LINK, fromNs, nowNs()).isEmpty();
    }

    /** Returns the faults of a group or of the link that overlap a stretch of time. */
    List<Incident> during(String group, long fromNs, long toNs) {
        return incidents().stream().filter(incident -> incident.group().equals(group) || incident.group().equals(LINK))
            .filter(incident -> incident.fromNs() <= toNs && incident.toNs() >= fromNs).toList();
    }
}
