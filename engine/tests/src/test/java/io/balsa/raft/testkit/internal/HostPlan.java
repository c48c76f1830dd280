package io.balsa.raft.testkit.internal;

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
 * @param hosts       the founders' hosts, and the hosts that are spare or are added later
 * @param hasFaults   whether the run begins with faults; otherwise one host fails after the leaders are even
 * @param windowBytes what the shared transport takes on one stream, unless there is a link
 * @param delayNs     the longest time that a frame travels in the healthy network
 * @param tenants     the number of names under which groups are created and deleted; 0 in a run without turnover
 * @param budgetBytes the budget of each host for replies, for buffers and for frames
 */
record HostPlan(int hosts, List<Kind> groups, Duration timeout, Duration heartbeat, boolean hasFaults, long chaosNs,
                int frameBytes, int windowBytes, long delayNs, Optional<SimLink> link, int tenants,
                int budgetBytes) {
    static final int FOUNDERS = 3;
    static final List<Integer> FIRST_HOSTS = List.of(0, 1, 2);

    private static final int AMPLE_BYTES = 12 << 20;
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
        /** Does nothing else. */
        PLAIN,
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
                : Optional.of(new SimLink(random.nextLong(30_000_000, 125_000_000), 16 << 10, 2 * delayNs)),
            0,
            AMPLE_BYTES);
    }

    /** Returns this plan with tenants, added hosts, the time for several generations, and often a tight budget. */
    HostPlan withTurnover(RandomGenerator random) {
        // Random changes of the members would undo those of the program. Most runs spend their time on the tenants.
        final List<Kind> lasting = groups.stream().filter(kind -> kind != Kind.CHANGING).distinct()
            .limit(random.nextInt(8) == 0 ? groups.size() : random.nextInt(1, 3)).toList();
        return new HostPlan(FOUNDERS + (random.nextInt(4) == 0 ? 2 : 1), lasting, timeout, heartbeat, hasFaults,
            chaosNs + 8 * timeoutNs(), frameBytes, windowBytes, delayNs, link, random.nextInt(1, 3),
            random.nextBoolean() ? AMPLE_BYTES : 1024 << random.nextInt(6));
    }

    /** Returns whether groups and hosts come and go: see {@link Turnover}. */
    boolean hasTurnover() {
        return tenants > 0;
    }

    boolean hasTightBudget() {
        return budgetBytes < AMPLE_BYTES;
    }

    long timeoutNs() {
        return timeout.toNanos();
    }

    Faults.Network healthyNetwork() {
        return new Faults.Network(delayNs / 2, delayNs, 0, 1, 0, 0, 0, 0, 1);
    }

    /** Draws the plan of one group. One of five has all the faults of a single group, beside those of the hosts. */
    Plan drawGroup(Kind kind, List<Integer> founders, RandomGenerator random) {
        final Faults faults = hasFaults && random.nextInt(5) == 0
            ? Faults.draw(random, timeoutNs() / 2).withSnapshots(Faults.Snapshots.draw(random))
            : new Faults(healthyNetwork(), Faults.none().disk(), NO_STRIKES, Faults.Snapshots.NONE);
        final int maxCommandBytes = (kind == Kind.HOT ? 16 << 10 : 1 << 10) - 64;
        final long snapshotEveryBytes = (kind == Kind.HOT ? 32_000L : 200L) << random.nextInt(6);
        return new Plan(random.nextLong(), founders, timeout, heartbeat, true, true, maxCommandBytes,
            256 << 10, 256, 4096, frameBytes, windowBytes, windowBytes, 0, 1 << 20,
            kind == Kind.IDLE ? 16 * timeoutNs() : timeoutNs(), 0.3, 4, snapshotEveryBytes,
            random.nextBoolean() ? 0 : snapshotEveryBytes, chaosNs, faults, Durability.FORCED,
            hasTurnover() || kind == Kind.CHANGING ? hosts - founders.size() : 0,
            hasTurnover() ? 0 : 2 * timeoutNs(), Optional.empty());
    }
}
