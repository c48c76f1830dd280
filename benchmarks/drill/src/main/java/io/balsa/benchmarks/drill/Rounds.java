package io.balsa.benchmarks.drill;

import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.balsa.raft.testkit.linearizability.History;
import io.balsa.raft.testkit.linearizability.KeyValue;
import io.balsa.raft.testkit.linearizability.LinearizabilityChecker;
import io.balsa.raft.testkit.linearizability.Recorder;
import io.balsa.raft.testkit.linearizability.Verdict;

/**
 * Cuts the history of one group into rounds with keys of their own, and has the test kit's checker judge each. Its
 * keys are read once more some rounds later, and then removed, so neither state nor history grows. The keys of the
 * {@link #archive} live for the whole run.
 */
final class Rounds {
    static final long ROUND_NS = TimeUnit.SECONDS.toNanos(10);

    /** A round's last read comes so many rounds after it, so that a fault lies between. */
    private static final int KEPT_ROUNDS = 2;

    private final String group;
    private final Journal journal;
    private final NavigableMap<Long, Round> open = new TreeMap<>();
    private final Round archive;
    private final AtomicLong checked = new AtomicLong();

    /** Holds the operations on the keys that end in {@code suffix}. */
    record Round(String suffix, Recorder<KeyValue.Request, String> recorder, Set<String> keys) {
        String key(String stem) {
            final String key = stem + ":" + suffix;
            keys.add(key);
            return key;
        }
    }

    /** Reaches the group for the last reads. Both methods try until they succeed, or throw. */
    interface Access {
        String read(String key) throws IOException, InterruptedException;

        void remove(String key) throws IOException, InterruptedException;
    }

    Rounds(String group, Journal journal) {
        this.group = group;
        this.journal = journal;
        this.archive = round("archive");
    }

    private Round round(String suffix) {
        return new Round(suffix, new Recorder<>(journal::nowNs), ConcurrentHashMap.newKeySet());
    }

    synchronized Round current() {
        return open.computeIfAbsent(journal.nowNs() / ROUND_NS, number -> round(number.toString()));
    }

    Round archive() {
        return archive;
    }

    long checked() {
        return checked.get();
    }

    /** Judges the rounds that are old enough. */
    void judgeOld(Access access) throws IOException, InterruptedException {
        judgeBefore(journal.nowNs() / ROUND_NS - KEPT_ROUNDS, access);
    }

    /** Judges all that is left, once the clients have stopped. */
    void judgeAll(Access access) throws IOException, InterruptedException {
        judgeBefore(Long.MAX_VALUE, access);
        judge(archive, access);
    }

    private void judgeBefore(long number, Access access) throws IOException, InterruptedException {
        for (Optional<Round> due = take(number); due.isPresent(); due = take(number)) {
            judge(due.get(), access);
        }
    }

    private synchronized Optional<Round> take(long before) {
        return Optional.ofNullable(open.headMap(before, false).pollFirstEntry()).map(Map.Entry::getValue);
    }

    private void judge(Round round, Access access) throws IOException, InterruptedException {
        for (String key : new TreeSet<>(round.keys())) {
            final int read = round.recorder().invoked(0, KeyValue.get(key));
            round.recorder().returned(read, access.read(key));
        }
        final History<KeyValue.Request, String> history = round.recorder().history();
        switch (LinearizabilityChecker.of(new SeenValues(history)).check(history)) {
            case Verdict.Linearizable fine -> {}
            case Verdict.NotLinearizable bad -> journal.finding(
                group + ": the history of " + bad.window().partition() + " is not linearizable\n" + bad);
            case Verdict.Unknown(String reason) -> journal.finding(group + ": the checker gave up at " + reason);
        }
        checked.addAndGet(history.size());
        for (String key : round.keys()) {
            access.remove(key);
        }
    }
}
