package io.balsa.raft.testkit.internal;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.balsa.raft.shared.KnownVersions;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.Deciders;

/**
 * Tracks the release that is installed on each server, and checks its starts and stops against the disk. A program
 * must refuse exactly the directories that it is too old or too new for, and leave them as they are. It may stop only
 * for a committed version, or, while it has no membership, for that of a second founding. The server then gets the
 * nearest release that fits, as the message advises.
 *
 * <p>Releases are numbered from 0, oldest first. {@link Rollout} decides when to install them.
 */
final class Releases<R> {
    /** Names the events that a run counts, so that a test can tell whether its seeds have exercised them. */
    enum Count {
        FOUNDED_MIXED, FOUNDED_ABOVE_ZERO, RAISE_REFUSED, RAISED_UNDER_FAULTS, ROLLBACK_DURING_RAISE, RAISE_DISCARDED,
        TOO_OLD, TOO_NEW, STOPPED_BY_RAISE, EMPTY_WITHOUT_VERSION_ZERO, NO_RELEASE_FITS
    }

    /** Holds the versions that a directory needs at a start, and what a refusal must leave unchanged. */
    private record Needs(int oldest, int newest, LogEntry last, SimState.Commit state) {
    }

    /** The oldest version of a directory that holds nothing for a state machine. */
    private static final int ANY = Integer.MAX_VALUE;

    private final SimCluster<R> cluster;
    private final List<Supplier<? extends StateMachine<R>>> machines;
    private final List<KnownVersions> known;
    private final int[] installed;
    /** The newest version that any process of each server has known. */
    private final int[] mostKnown;
    /** What each server's directory needed at its last start. */
    private final Needs[] atStart;
    private final Map<SimDisk, Integer> ofOutsiders = new IdentityHashMap<>();
    /** How many requests for each version have not been refused. */
    private final Map<Integer, Integer> requests = new HashMap<>();
    private final Map<Count, Long> counts = new EnumMap<>(Count.class);
    /** The highest version that is in some log, or that has been asked for. */
    private int highest;

    Releases(SimCluster<R> cluster, List<Supplier<? extends StateMachine<R>>> machines, int servers) {
        this.cluster = cluster;
        this.machines = machines;
        known = machines.stream().map(machine -> new KnownVersions(machine.get())).toList();
        installed = new int[servers];
        mostKnown = new int[servers];
        atStart = new Needs[servers];
        for (int release = 1; release < known.size(); release++) {
            if (!known.get(release).contains(known.get(release - 1).newest())) {
                throw new IllegalArgumentException("withUpgradeFrom: a release that knows " + known.get(release)
                    + " cannot follow one that knows " + known.get(release - 1) + "; name the release before it");
            }
        }
    }

    int last() {
        return known.size() - 1;
    }

    KnownVersions versionsOf(int release) {
        return known.get(release);
    }

    int installedAt(SimNode<R> node) {
        return installed[node.id()];
    }

    /** Sets the release of the server's next process. */
    void install(SimNode<R> node, int release) {
        cluster.world().note(node.id(), "gets release ", release + 1);
        installed[node.id()] = release;
    }

    /** Makes the machine of a process that starts on this disk. An {@link Outsider} gets a release that fits. */
    StateMachine<R> newMachine(SimDisk disk) {
        final int id = disk.nodeId();
        final boolean isOwn = disk == cluster.world().nodes().get(id).disk();
        final Needs needs = needsOf(disk);
        final int release = isOwn ? installed[id]
            : ofOutsiders.computeIfAbsent(disk, other -> nearest(id, one -> fits(needs, one)).orElseThrow());
        atStart[id] = isOwn ? needs : atStart[id];
        mostKnown[id] = Math.max(mostKnown[id], known.get(release).newest());
        return machines.get(release).get();
    }

    private static Needs needsOf(SimDisk disk) {
        final LogEntry origin = disk.origin();
        final LogEntry last = origin == null || disk.image().holds(origin) ? disk.image().last() : origin;
        return new Needs(origin == null ? firstVersionIn(disk.image()) : origin.version(),
            last == null ? 0 : last.version(), last, disk.state().newest());
    }

    private static int firstVersionIn(LogImage log) {
        for (long index = 1; index <= log.lastIndex(); index++) {
            if (log.get(index).kind() != RaftLog.NO_OP) {
                return log.get(index).version();
            }
        }
        return ANY;
    }

    private boolean fits(Needs needs, int release) {
        return known.get(release).oldest() <= needs.oldest && needs.newest <= known.get(release).newest();
    }

    /** Returns whether this release would start on the server's directory as it is now. */
    boolean fits(SimNode<R> node, int release) {
        return fits(needsOf(node.disk()), release);
    }

    /** Returns the nearest release that would start on the server's directory, and that knows {@code version}. */
    Optional<Integer> fitting(SimNode<R> node, int version) {
        return nearest(node.id(), release -> fits(node, release) && known.get(release).newest() >= version);
    }

    private Optional<Integer> nearest(int node, IntPredicate suits) {
        return IntStream.rangeClosed(0, last()).filter(suits).boxed()
            .min(Comparator.comparingInt(release -> Math.abs(release - installed[node])));
    }

    void onStarted(SimNode<R> node) {
        final Needs needs = atStart[node.id()];
        if (!fits(needs, installedAt(node))) {
            throw new Violation("Versions: n" + node.id() + " starts, though " + describe(node, needs));
        }
        if (needs.last == null && known.get(installedAt(node)).oldest() > 0 && committed() > 0) {
            count(Count.EMPTY_WITHOUT_VERSION_ZERO);
        }
    }

    /** Checks a start that has failed without a fault of the disk. The process has closed its storage. */
    void onRefusal(SimNode<R> node, RaftException refusal) {
        final Needs needs = atStart[node.id()];
        if (fits(needs, installedAt(node)) || !refusal.getMessage().contains("start a release that knows")) {
            throw new Violation("Versions: n" + node.id() + " refuses to start where " + describe(node, needs) + ": "
                + refusal.getMessage(), refusal);
        }
        final Needs after = needsOf(node.disk());
        if (after.last != needs.last || after.state != needs.state) {
            throw new Violation("Versions: n" + node.id() + " changes the directory that it refuses");
        }
        count(needs.newest > known.get(installedAt(node)).newest() ? Count.TOO_OLD : Count.TOO_NEW);
        followAdvice(node);
    }

    /**
     * Returns whether the group has left this server's release behind, as the exception says. A server that has no
     * membership yet cannot tell the group from a second founding, and believes that too.
     */
    boolean explains(SimNode<R> node, RuntimeException stop) {
        final int newest = known.get(installedAt(node)).newest();
        final LogEntry last = node.process().orElseThrow().log().last();
        final boolean isMisled = (last == null || last.configuration() == null) && ofOutsiders.entrySet().stream()
            .anyMatch(other -> other.getKey().isFounding() && known.get(other.getValue()).newest() > newest);
        return (committed() > newest || isMisled)
            && String.valueOf(stop.getMessage()).contains("was raised to version");
    }

    /** Called when a process has ended as {@link #explains} allows. */
    void onLeftBehind(SimNode<R> node) {
        count(Count.STOPPED_BY_RAISE);
        followAdvice(node);
    }

    /** A directory that has missed two raises may need rules that no release has together. It is emptied. */
    private void followAdvice(SimNode<R> node) {
        final Optional<Integer> release = fitting(node, committed());
        if (release.isEmpty()) {
            count(Count.NO_RELEASE_FITS);
            cluster.emptyDisk(node);
        }
        release.or(() -> fitting(node, committed())).ifPresent(fitting -> install(node, fitting));
    }

    private String describe(SimNode<R> node, Needs needs) {
        return "its release knows " + known.get(installedAt(node)) + ", and its directory needs "
            + (needs.oldest == ANY ? "none" : needs.oldest + " to " + needs.newest);
    }

    void onRequest(int version) {
        requests.merge(version, 1, Integer::sum);
        highest = Math.max(highest, version);
    }

    void onRequestRefused(int version) {
        requests.merge(version, -1, Integer::sum);
        count(Count.RAISE_REFUSED);
    }

    /** Checks a membership that some server appends, and returns whether it is a raise. */
    boolean onConfiguration(SimNode<R> node, LogEntry entry) {
        final LogEntry before = entry.previous() == null ? null : entry.previous().configuration();
        final int version = entry.version();
        highest = Math.max(highest, version);
        if (version > known.get(installedAt(node)).newest()) {
            throw new Violation("Versions: n" + node.id() + " is sent " + entry + " with version " + version
                + ", though its release knows " + known.get(installedAt(node)));
        }
        if (version == (before == null ? 0 : before.version())) {
            return false;
        }
        if (before != null && (version < before.version() || requests.getOrDefault(version, 0) == 0)) {
            throw new Violation("Versions: n" + node.id() + " appends " + entry + ", which takes the group from"
                + " version " + before.version() + " to " + version + " without an open request");
        }
        for (final Membership.Member member : Deciders.members(entry).members()) {
            if (mostKnown[member.id()] < version) {
                throw new Violation("Versions: n" + node.id() + " appends " + entry + " with version " + version
                    + ", which n" + member.id() + " has never known");
            }
        }
        return before != null;
    }

    int committed() {
        return cluster.world().committedVersion();
    }

    int highest() {
        return highest;
    }

    void count(Count what) {
        counts.merge(what, 1L, Long::sum);
    }

    Map<Count, Long> counts() {
        return counts;
    }

    /** Says which release each server has, for the message of a failure. */
    @Override
    public String toString() {
        return "the servers have the releases " + IntStream.of(installed).map(release -> release + 1).boxed().toList()
            + " of " + known.size() + ", and the group is at version " + committed() + ". A release must keep the"
            + " replies and stored bytes of each version that it shares with an earlier one: see docs/new-versions.md";
    }
}
