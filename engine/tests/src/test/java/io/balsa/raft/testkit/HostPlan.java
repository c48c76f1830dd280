package io.balsa.raft.testkit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

import io.balsa.raft.spi.Durability;

/**
 * What a seed decides about hosts before the first event.
 *
 * @param hosts       the founders' hosts, and one more where a group changes its members
 * @param hasFaults   whether the run begins with faults; otherwise one host fails after the leaders are even
 * @param windowBytes what the shared transport takes on one stream, unless there is a link
 * @param delayNs     the longest time that a frame travels in the healthy network
 */
record HostPlan(int hosts, List<Kind> groups, Duration timeout, Duration heartbeat, boolean hasFaults, long chaosNs,
                int frameBytes, int windowBytes, long delayNs, Optional<SimLink> link) {
    static final int FOUNDERS = 3;

    private static final long HOUR_NS = Duration.ofHours(1).toNanos();
    private static final Faults.Strikes NO_STRIKES =
        new Faults.Strikes(HOUR_NS, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 1, 1, 1, 1);

    /** What a group does beside taking commands and reads. */
    enum Kind {
        /** Floods its lanes, and has long visits. */
        HOT,
        /** Has slow calls of its state machine, and completions that hang. */
        SLOW,
        /** Has a state machine that throws, at one member or at all. The program starts them again. */
        THROWING,
        /** Is hardly ever called. */
        IDLE,
        /** Is started late, and at another time on each host. */
        LATE,
        /** Has priorities. */
        PREFERRING,
        /** Has sessions, streams and consumers of its feed. */
        STREAMING,
        /** Changes its members. */
        CHANGING;

        boolean isHealthy() {
            return this != HOT && this != SLOW && this != THROWING;
        }
    }

    static HostPlan draw(RandomGenerator random) {
        final List<Kind> groups = new ArrayList<>(List.of(Kind.HOT, Kind.SLOW, Kind.THROWING, Kind.IDLE));
        for (final Kind kind : List.of(Kind.LATE, Kind.PREFERRING, Kind.STREAMING, Kind.CHANGING)) {
            if (random.nextInt(3) == 0) {
                groups.add(kind);
            }
        }
        groups.addAll(Collections.nCopies(random.nextInt(16) == 0 ? random.nextInt(16) : 0, Kind.IDLE));
        Collections.shuffle(groups, random);
        // The spread takes seconds, so most of a run's cost is heartbeats. One run of eight has the default timers.
        final boolean isDefault = random.nextInt(8) == 0;
        final Duration timeout = Duration.ofMillis(isDefault ? 300 : random.nextInt(300, 600));
        final long delayNs = random.nextLong(200_000, 2_000_000);
        return new HostPlan(groups.contains(Kind.CHANGING) ? FOUNDERS + 1 : FOUNDERS, groups, timeout,
            timeout.dividedBy(isDefault ? 6 : 3), random.nextInt(4) != 0, timeout.toNanos() * random.nextInt(8, 20),
            4096 << random.nextInt(5), 4096 << random.nextInt(3), delayNs, random.nextInt(3) != 0 ? Optional.empty()
                : Optional.of(new SimLink(random.nextLong(30_000_000, 125_000_000), 16 << 10, 2 * delayNs)));
    }

    long timeoutNs() {
        return timeout.toNanos();
    }

    Faults.Network healthyNetwork() {
        return new Faults.Network(delayNs / 2, delayNs, 0, 1, 0, 0, 0, 0, 1);
    }

    /** Draws the plan of one group. One of five has all the faults of a single group, beside those of the hosts. */
    Plan drawGroup(Kind kind, RandomGenerator random) {
        final Faults faults = hasFaults && random.nextInt(5) == 0
            ? Faults.draw(random, timeoutNs() / 2).withSnapshots(Faults.Snapshots.draw(random))
            : new Faults(healthyNetwork(), Faults.none().disk(), NO_STRIKES, Faults.Snapshots.NONE);
        final int maxCommandBytes = (kind == Kind.HOT ? 16 << 10 : 1 << 10) - 64;
        final long snapshotEveryBytes = (kind == Kind.HOT ? 32_000L : 200L) << random.nextInt(6);
        return new Plan(random.nextLong(), List.of(0, 1, 2), timeout, heartbeat, true, true, maxCommandBytes,
            256 << 10, 256, 4096, frameBytes, windowBytes, windowBytes, 0, 1 << 20,
            kind == Kind.IDLE ? 16 * timeoutNs() : timeoutNs(), 0.3, 4, snapshotEveryBytes,
            random.nextBoolean() ? 0 : snapshotEveryBytes, chaosNs, faults, Durability.FORCED,
            kind == Kind.CHANGING ? 1 : 0, 2 * timeoutNs(), Optional.empty());
    }
}
