package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.RaftLog;

/**
 * Holds what a seed decides before the first event: the group, its configuration, its faults and its load.
 *
 * @param tickNs             the interval between an idle node's duty cycles; 0 if it sleeps until work is due
 * @param pendingBytes       how many bytes of unforced commands a log holds
 * @param meanOfferNs        the mean time between bursts of client operations
 * @param readShare          the fraction of operations that are reads
 * @param snapshotEveryBytes often so small that a run takes hundreds of snapshots; 0 in one run of four
 * @param chaosNs            how long faults last before the group must recover
 * @param durability         when an entry counts towards a majority
 * @param newcomers          the number of servers beyond the founders
 * @param meanChangeNs       the mean time between changes of members, given newcomers; 0 for no random changes
 * @param link               present in one run of four, whose transport then keeps order and repairs loss
 */
record Plan(long seed, List<Integer> members, Duration electionTimeout, Duration heartbeat, boolean preVote,
            boolean checkQuorum, int maxCommandBytes, int windowBytes, int maxPending, int controlFrame,
            int appendFrame, int controlWindow, int appendWindow, long tickNs, long pendingBytes, long meanOfferNs,
            double readShare, int burst, long snapshotEveryBytes, long keepLogBytes, long chaosNs,
            Faults faults, Durability durability, int newcomers, long meanChangeNs, Optional<SimLink> link) {

    /** The entries between two state hashes: so few that most runs compare their states many times. */
    private static final int STATE_HASH_EVERY = 8;
    private static final int[] APPEND_FRAMES = {192, 1376, 1376, 8 << 10, 64 << 10};

    static Plan draw(long seed, RandomGenerator random, List<Integer> groupSizes, Durability durability,
                     int newcomers, boolean mayHaveLink) {
        final int nodes = groupSizes.get(random.nextInt(groupSizes.size()));
        final long timeoutMs = 20L + random.nextInt(180);
        final long timeoutNs = timeoutMs * 1_000_000;
        // Short frames keep entries apart that would otherwise travel, arrive and become durable together.
        final int appendFrame = APPEND_FRAMES[random.nextInt(APPEND_FRAMES.length)];
        // Mostly small, so that a run has many commands; sometimes large enough to be sent in hundreds of parts.
        final int maxCommandBytes = (appendFrame < 1024 ? 256 : random.nextInt(3) == 0 ? 256 << 10 : 4 << 10) - 64;
        // An idle log must have room for the longest frame and the longest command.
        final long pendingBytes = Math.max(maxCommandBytes, appendFrame) + (1L << (10 + random.nextInt(10)));
        final RandomGenerator sizes = new SplittableRandom(Mix.in(seed, 1)); // separate, to keep seeds' other draws
        final long snapshotEvery = sizes.nextInt(4) == 0 ? 0 : 50L << sizes.nextInt(10);
        final long keepLog = sizes.nextInt(2) == 0 ? 0 : 50L << sizes.nextInt(8);
        final RandomGenerator links = new SplittableRandom(Mix.in(seed, 4));
        return new Plan(seed, IntStream.range(0, nodes).boxed().toList(), Duration.ofMillis(timeoutMs),
            Duration.ofMillis(Math.max(1, timeoutMs / (3 + random.nextInt(8)))),
            random.nextInt(3) != 0, random.nextInt(4) != 0, maxCommandBytes,
            (64 << 10) << random.nextInt(4), 1 << random.nextInt(11), 4 << 10,
            appendFrame, 16 << 10, (64 << 10) << random.nextInt(4),
            Math.max(500_000, timeoutNs / 80), pendingBytes,
            timeoutNs / (1 + random.nextInt(40)), random.nextDouble() * 0.5, 1 + random.nextInt(12),
            snapshotEvery, keepLog,
            timeoutNs * (20 + random.nextInt(60)),
            Faults.draw(random, timeoutNs).withSnapshots(Faults.Snapshots.draw(sizes)), durability,
            newcomers, timeoutNs * (1 + new SplittableRandom(Mix.in(seed, 2)).nextInt(12)),
            mayHaveLink && links.nextInt(4) == 0 ? Optional.of(SimLink.draw(links, timeoutNs / 3)) : Optional.empty());
    }

    /**
     * Returns a cheaper plan for many kinds of clients at once: a shorter run with shorter commands, in which each kind
     * calls less often. Nodes sleep between their cycles, except in one run of sixteen.
     */
    Plan brief() {
        final RandomGenerator random = new SplittableRandom(Mix.in(seed, 7));
        return new Plan(seed, members, electionTimeout, electionTimeout.dividedBy(3 + random.nextInt(3)), preVote,
            checkQuorum,
            Math.min(maxCommandBytes, (4 << 10) - 64), windowBytes, maxPending, controlFrame,
            Math.min(appendFrame, 8 << 10), controlWindow, appendWindow, random.nextInt(16) == 0 ? 4 * tickNs : 0,
            pendingBytes, timeoutNs() / (1 + random.nextInt(4)), readShare, burst, snapshotEveryBytes, keepLogBytes,
            timeoutNs() * (12 + random.nextInt(20)), faults, durability, newcomers, meanChangeNs / 2,
            random.nextBoolean() ? link : Optional.empty());
    }

    /**
     * Returns a plan whose faults span many rounds that compare states. Those are seconds apart and need periodic
     * snapshots. Long election timeouts keep such a run cheap.
     */
    Plan forRounds() {
        final RandomGenerator random = new SplittableRandom(Mix.in(seed, 41));
        final Duration timeout = Duration.ofMillis(200 + random.nextInt(800));
        final long ns = timeout.toNanos();
        return new Plan(seed, members, timeout, timeout.dividedBy(3 + random.nextInt(3)), preVote, checkQuorum,
            Math.min(maxCommandBytes, (4 << 10) - 64), windowBytes, maxPending, controlFrame,
            Math.min(appendFrame, 8 << 10), controlWindow, appendWindow, 0, pendingBytes, ns / (1 + random.nextInt(2)),
            readShare, Math.min(burst, 4), Math.max(400, snapshotEveryBytes), keepLogBytes,
            Duration.ofSeconds(30 + random.nextInt(30)).toNanos(),
            Faults.draw(random, ns).withSnapshots(faults.snapshots()), durability, newcomers,
            ns * (2 + random.nextInt(20)), link);
    }

    /**
     * Returns this plan if it takes entries of {@code entryBytes}, and otherwise one with the next limit that does, or
     * with the greatest. Frames and the log's room grow with it, as they do in a drawn plan.
     */
    Plan fitting(int entryBytes) {
        if (entryBytes <= maxCommandBytes) {
            return this;
        }
        final int limit = IntStream.of((4 << 10) - 64, (256 << 10) - 64).filter(bytes -> bytes >= entryBytes)
            .findFirst().orElse(RaftLog.MAX_COMMAND_BYTES);
        final int frame = Math.max(appendFrame, APPEND_FRAMES[1]);
        return new Plan(seed, members, electionTimeout, heartbeat, preVote, checkQuorum, limit, windowBytes, maxPending,
            controlFrame, frame, controlWindow, appendWindow, tickNs,
            pendingBytes + Math.max(limit, frame) - Math.max(maxCommandBytes, appendFrame), meanOfferNs, readShare,
            burst, snapshotEveryBytes, keepLogBytes, chaosNs, faults, durability, newcomers, meanChangeNs, link);
    }

    /** Returns this plan with enough pending calls at each member for a {@link Crowd}. */
    Plan roomy() {
        return new Plan(seed, members, electionTimeout, heartbeat, preVote, checkQuorum, maxCommandBytes, windowBytes,
            Math.max(maxPending, 256), controlFrame, appendFrame, controlWindow, appendWindow, tickNs, pendingBytes,
            meanOfferNs, readShare, burst, snapshotEveryBytes, keepLogBytes, chaosNs, faults, durability, newcomers,
            meanChangeNs, link);
    }

    /** Returns this plan with faults that last {@code times} as long. */
    Plan lengthened(int times) {
        return new Plan(seed, members, electionTimeout, heartbeat, preVote, checkQuorum, maxCommandBytes, windowBytes,
            maxPending, controlFrame, appendFrame, controlWindow, appendWindow, tickNs, pendingBytes, meanOfferNs,
            readShare, burst, snapshotEveryBytes, keepLogBytes, times * chaosNs, faults, durability, newcomers,
            meanChangeNs, link);
    }

    SimWorld.Setup setup(UnaryOperator<RaftConfig> settings) {
        return new SimWorld.Setup(members.size() + newcomers, members.size(), node -> settings.apply(configOf(node)),
            maxCommandBytes, controlFrame, appendFrame,
            controlWindow, appendWindow, tickNs, pendingBytes, durability);
    }

    long timeoutNs() {
        return electionTimeout.toNanos();
    }

    private RaftConfig configOf(int node) {
        final boolean isFounder = members.contains(node);
        return RaftConfig
            .builder(node, isFounder ? members : IntStream.range(0, members.size() + newcomers).boxed().toList())
            .electionTimeout(electionTimeout).heartbeatInterval(heartbeat)
            .preVote(preVote).checkQuorum(checkQuorum).noOpPerTerm(true)
            .maxCommandBytes(maxCommandBytes).windowBytes(windowBytes).proposalBytes(8 * (maxCommandBytes + 64))
            .maxPending(maxPending)
            .stateHashEvery(STATE_HASH_EVERY)
            .snapshotEveryBytes(snapshotEveryBytes).keepLogBytes(keepLogBytes).advertise("n" + node).build();
    }
}
