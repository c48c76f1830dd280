package io.balsa.raft.testkit.internal;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.Storage.Standing;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.Deciders;

/**
 * Wipes disks, starts them as followers or newcomers, and starts directories of every kind with a rebuild. It checks
 * which of them are demoted. After the faults it follows the members' advice, until every listed voter votes.
 */
final class Rebuilds<R> implements SimWorkload<R> {
    /** The kinds of directories that were started with a rebuild, and then what became of the stranded ones. */
    enum Count {
        FOLLOWER, JOINING_AS_VOTER, LEARNER, NEWCOMER, REPLACED, REMOVED, SECOND_FOUNDING, VOTER, BEING_REBUILT,
        CURED_FOLLOWER, CURED_JOINING, ADVISED, ADVISED_TO_EMPTY
    }

    private static final String NEVER_VOTES = " never votes";

    private final SimCluster<R> cluster;
    private final SimWorld<R> world;
    private final RandomGenerator random;
    private final long timeoutNs;
    private final Map<Count, Long> counts = new EnumMap<>(Count.class);
    private boolean isStopped;

    Rebuilds(SimCluster<R> cluster) {
        this.cluster = cluster;
        world = cluster.world();
        random = world.newRandom();
        timeoutNs = cluster.plan().timeoutNs();
    }

    Map<Count, Long> counts() {
        return counts;
    }

    @Override
    public void start() {
        world.schedule().after(timeoutNs + random.nextLong(5 * timeoutNs), () -> {
            if (!isStopped) {
                disturb(cluster.draw(random, 0.2));
                start();
            }
        });
    }

    private void disturb(SimNode<R> node) {
        if (!node.disk().isVoter()) {
            node.stop("is restarted");
        } else if (lastCommitted() != null && random.nextBoolean()) {
            cluster.replaceDisk(node, random.nextInt(3) == 0 ? SimDisk::replace : SimDisk::join);
        }
    }

    @Override
    public void stop() {
        isStopped = true;
    }

    @Override
    public void beforeStart(SimNode<R> node, SimDisk disk) {
        if (!isStopped || disk != node.disk()) {
            disk.setRebuilds(disk != node.disk() || random.nextBoolean());
        }
        if (disk.rebuilds()) {
            count(kindOf(node, disk));
        }
        disk.beforeDemotion(() -> world.guarded(() -> checkDemotion(node, disk)));
    }

    private Count kindOf(SimNode<R> node, SimDisk disk) {
        if (disk != node.disk()) {
            return disk.isFounding() ? Count.SECOND_FOUNDING : Count.REPLACED;
        }
        final Optional<Member> listed = listing(lastCommitted(), node.id());
        if (listed.isEmpty()) {
            return disk.isVoter() || wasNamed(lastCommitted(), disk) ? Count.REMOVED : Count.NEWCOMER;
        }
        final Member member = listed.get();
        if (!member.votes() && !member.voted() && !member.willVote()) {
            return Count.LEARNER;
        }
        return switch (disk.standing()) {
            case VOTER -> Count.VOTER;
            case REBUILDING, VOTE_LOST -> Count.BEING_REBUILT;
            case FOLLOWER -> Count.FOLLOWER;
            case JOINING -> member.votes() && member.store() != disk.storeId() ? Count.JOINING_AS_VOTER
                : Count.NEWCOMER;
        };
    }

    private void checkDemotion(SimNode<R> node, SimDisk disk) {
        if (disk != node.disk() && disk.openLog().memory().lastIndex() == 0) {
            return; // an empty founder demotes itself when it hears of the group
        }
        final LogEntry last = disk.openLog().memory().last();
        final Optional<Member> listed = listing(last, node.id());
        final boolean hasMembers = last != null && last.configuration() != null;
        final boolean isDue = switch (disk.standing()) {
            case FOLLOWER -> !hasMembers || listed.filter(member -> member.votes() || member.willVote()).isPresent();
            case JOINING -> hasMembers && last.configuration().index() <= world.committed().lastIndex()
                && !wasNamed(last, disk)
                && listed.filter(member -> member.votes() && member.store() != Membership.ANY_STORE).isPresent();
            case VOTER, REBUILDING, VOTE_LOST -> false;
        };
        if (!isDue || !disk.rebuilds()) {
            throw new Violation("Rebuilds: n" + node.id() + " is demoted as " + disk.standing() + ", " + listed);
        }
        count(disk.standing() == Standing.FOLLOWER ? Count.CURED_FOLLOWER : Count.CURED_JOINING);
    }

    @Override
    public void requireService(Supplier<List<SimNode<R>>> members) {
        await("a listed voter does not vote, or a member names a missing vote", () -> {
            members.get().forEach(this::followAdvice);
            return members.get().stream().allMatch(this::isWell);
        });
    }

    /** Acts only once both the member and its leader have named it, so a silent one fails the run. */
    private void followAdvice(SimNode<R> node) {
        final String words = "node " + node.id() + NEVER_VOTES;
        final String advice = troubleOf(node);
        if (!advice.contains(words)
            || world.nodes().stream().noneMatch(other -> other.leads() && troubleOf(other).contains(words))) {
            return;
        }
        if (node.disk().isVoter() || node.disk().awaitsReadmission()) {
            throw new Violation("Rebuilds: false alarm: " + advice);
        }
        node.stop("is stopped, as it advises");
        count(Count.ADVISED);
        if (advice.contains("move its directory away")) {
            count(Count.ADVISED_TO_EMPTY);
            node.disk().rebuild(true);
        }
        node.disk().setRebuilds(true);
        node.start();
    }

    private boolean isWell(SimNode<R> node) {
        final String trouble = troubleOf(node);
        return !trouble.contains(NEVER_VOTES) && !trouble.contains("no leader can be elected")
            && !trouble.contains("no quorum can be formed")
            && (node.disk().isVoter() || listing(lastCommitted(), node.id()).filter(Member::votes).isEmpty());
    }

    private void await(String otherwise, BooleanSupplier holds) {
        for (int timeouts = 0; !holds.getAsBoolean(); timeouts++) {
            if (timeouts == Calm.PATIENCE) {
                throw new Violation("Rebuilds: " + otherwise + " " + cluster.describeNodes());
            }
            world.runUntil(world.schedule().now() + timeoutNs);
        }
    }

    private String troubleOf(SimNode<R> node) {
        return node.process().map(process -> process.agent().status()).flatMap(RaftStatus::quorumTrouble).orElse("");
    }

    private LogEntry lastCommitted() {
        return world.committed().lastIndex() == 0 ? null : world.committed().get(world.committed().lastIndex());
    }

    /** Returns this id's place in the log that ends with {@code last}, which is null for an empty log. */
    private Optional<Member> listing(LogEntry last, int id) {
        if (last == null || last.configuration() == null) {
            return Optional.of(new Member(id, true, false, false, Membership.ANY_STORE, "", 0))
                .filter(founder -> id < world.setup().founders());
        }
        return Deciders.members(last.configuration()).find(id);
    }

    private boolean wasNamed(LogEntry last, SimDisk disk) {
        return last != null && last.configuration() != null
            && (listing(last, disk.nodeId()).filter(member -> member.store() == disk.storeId()).isPresent()
                || wasNamed(last.configuration().previous(), disk));
    }

    private void count(Count what) {
        counts.merge(what, 1L, Long::sum);
    }
}
