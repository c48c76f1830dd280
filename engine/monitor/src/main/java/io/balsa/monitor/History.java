package io.balsa.monitor;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.balsa.raft.RaftEvent;
import io.balsa.raft.RaftMetrics;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Durations;

/** Keeps a node's last five minutes of rates and latencies, and its last leaders, for the page. Any thread. */
final class History {
    private static final int MAX_POINTS = 300;
    private static final int MAX_LEADERS = 50;

    /**
     * Describes one second.
     *
     * @param entries committed by the group, per second
     * @param reads   served by this node, per second
     * @param stages  the median and the 99th percentile, in nanoseconds
     */
    record Point(long second, boolean leads, long entries, long reads, Map<String, List<Long>> stages) {
    }

    /** Says that this node has learnt of a leader, or lost it: then {@code leader} is negative. */
    record Leader(long atMs, long term, int leader, long leaderlessMs) {
    }

    private final Deque<Point> points = new ArrayDeque<>(MAX_POINTS);
    private final Deque<Leader> leaders = new ArrayDeque<>(MAX_LEADERS);
    private Instant divergedAt = Instant.MIN;

    synchronized void add(Sample sample) {
        final RaftMetrics now = sample.now();
        final RaftMetrics before = sample.before();
        final double seconds = (now.clockNs() - before.clockNs()) / 1e9;
        if (seconds < 0.1) { // too short for a rate: the first reading, or a loop that does not answer
            return;
        }
        final Map<String, List<Long>> stages = new HashMap<>();
        now.stages().forEach((name, all) -> {
            final Durations recent = all.since(before.stages().get(name));
            recent.quantileNs(0.5)
                .ifPresent(median -> stages.put(name, List.of(median, recent.quantileNs(0.99).orElseThrow())));
        });
        // A node that catches up commits old entries, which are no throughput of the group.
        final long entries = before.leaderCommitIndex().isEmpty() ? now.calls().committed() - before.calls().committed()
            : Math.max(0, now.leaderCommitIndex().orElse(now.status().commitIndex())
                - before.leaderCommitIndex().getAsLong());
        keep(points, MAX_POINTS, new Point(sample.at().getEpochSecond(), now.status().role() == Role.LEADER,
            Math.round(entries / seconds), Math.round((now.calls().reads() - before.calls().reads()) / seconds),
            stages));
    }

    synchronized void onEvent(RaftEvent event, Instant at) {
        if (event instanceof RaftEvent.Diverged) {
            divergedAt = at;
        }
        if (event instanceof RaftEvent.LeaderChanged change) {
            keep(leaders, MAX_LEADERS,
                new Leader(at.toEpochMilli(), change.term(), change.leaderId(), change.leaderless().toMillis()));
        }
    }

    /** Takes a deque with room for {@code most} items, since one that fails to grow in a full heap is corrupt. */
    static <T> void keep(Deque<T> last, int most, T item) {
        if (last.size() == most) {
            last.removeFirst();
        }
        last.addLast(item);
    }

    synchronized List<Point> pointsAfter(long second) {
        return points.stream().filter(point -> point.second > second).toList();
    }

    synchronized List<Leader> leaders() {
        return List.copyOf(leaders);
    }

    /** Stays true for five minutes: long enough for a scrape, though the majority may decide within milliseconds. */
    synchronized boolean sawDivergence(Instant now) {
        return divergedAt.isAfter(now.minus(Duration.ofMinutes(5)));
    }
}
