package io.balsa.benchmarks.drill;

import java.util.List;
import java.util.Locale;

/** Finds the longest time in which one kind of call to a group got no answer. Any thread may call it. */
final class Silences {
    private final String kind;
    private final Journal journal;
    private Latencies.Outage longest;
    private long lastNs;
    private long answers;

    /** The first silence begins now. */
    Silences(String kind, String group, Journal journal) {
        this.kind = kind;
        this.journal = journal;
        lastNs = journal.nowNs();
        longest = new Latencies.Outage(group, lastNs, lastNs);
    }

    synchronized void onAnswer() {
        longest = longestSoFar();
        lastNs = journal.nowNs();
        answers++;
    }

    synchronized long answers() {
        return answers;
    }

    /** Counts a silence that still lasts. */
    private Latencies.Outage longestSoFar() {
        final Latencies.Outage current = new Latencies.Outage(longest.group(), lastNs, journal.nowNs());
        return current.lengthNs() > longest.lengthNs() ? current : longest;
    }

    /** Returns the longest silence until now, with the faults that overlapped it. */
    synchronized String describe() {
        final Latencies.Outage silence = longestSoFar();
        final List<Journal.Incident> faults = journal.during(silence.group(), silence.fromNs(), silence.toNs());
        return String.format(Locale.ROOT, "%s %,d answered, longest silence %.1f s at %s %s", kind, answers,
            silence.lengthNs() / 1e9, Journal.time(silence.fromNs()), faults.isEmpty() ? "[no fault]" : faults);
    }
}
