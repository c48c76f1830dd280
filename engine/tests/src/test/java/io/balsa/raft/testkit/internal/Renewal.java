package io.balsa.raft.testkit.internal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.shared.call.ChangeRules;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Renews the machines of a group that never compacts its log, each under a new id, and checks which peers the members'
 * transports hold. The group has three voters, and a learner that outlives them all.
 */
final class Renewal implements SimWorld.Story<Long> {
    private static final long TIMEOUT_NS = 100_000_000;
    /** Election timeouts within which a silent former member must be released. */
    private static final int RELEASE_TIMEOUTS = 13;
    /** A leader waits so long for a new learner to answer, before it appends the change. */
    private static final long LEARNER_WAIT_NS = 2 * TIMEOUT_NS;
    /** So many learners are asked for at once, so that their waits overlap. */
    private static final int LEARNERS_AT_ONCE = 50;
    /** A newcomer may meet its group, and one old membership for each of a few leaders that it loses. */
    private static final int MAX_PEERS_MET = 20;

    private final SplittableRandom random;
    private final SimWorld<Long> world;
    private final List<Integer> voters = new ArrayList<>(List.of(0, 1, 2));
    private final int learner = 3;
    private int nextId = learner + 1;

    /** Founds the group in a world with room for so many ids. */
    Renewal(long seed, int ids, Transcript transcript) {
        random = new SplittableRandom(seed);
        final int frame = 512 << Math.floorMod(seed - 1, 8); // from a few memberships in a frame to hundreds
        final Faults none = Faults.none();
        final Faults.Network network =
            new Faults.Network(50_000, 500_000, 0.001, TIMEOUT_NS, random.nextInt(3) * 0.005, 0.01, 0.01, 0, 0.5);
        world = new SimWorld<>(
            new SimWorld.Setup(ids, voters.size(), this::configOf, 2 << 10, 4 << 10, frame, 64 << 10, 256 << 10, 0,
                1 << 20, Durability.FORCED),
            Registers::new, random.split(), new Faults(network, none.disk(), none.strikes(), Faults.Snapshots.NONE),
            transcript, this);
        world.network().limitFirstPeers(id -> node(id).config().members()::contains);
        members().forEach(id -> node(id).start());
        complete(Change.upgrade());
        complete(asLearner(learner));
    }

    /** A node keeps the options of its first start, so a restart names members that have left. */
    private RaftConfig configOf(int id) {
        final Set<Integer> known = new TreeSet<>(voters);
        known.add(id);
        return RaftConfig.builder(id, known).electionTimeout(Duration.ofNanos(TIMEOUT_NS))
            .heartbeatInterval(Duration.ofNanos(TIMEOUT_NS / 4)).maxCommandBytes(2 << 10).proposalBytes(32 << 10)
            .windowBytes(64 << 10).maxPending(8).snapshotEveryBytes(0).build();
    }

    /** Replaces so many voters, with a disturbance at about every fourth. Each takes up to two ids. */
    void replaceVoters(int count) {
        for (int i = 0; i < count; i++) {
            final int leaving = voters.get(random.nextInt(voters.size()));
            switch (random.nextInt(20)) {
                case 0 -> truncate(asLearner(nextId++));
                case 1 -> truncate(Change.remove(learner));
                case 2 -> restart(random.nextBoolean() ? learner : leader());
                default -> world.note(leaving, "is replaced next");
            }
            switch (random.nextInt(20)) {
                case 0 -> replaceAndLetReturn(leaving);
                case 1 -> replace(leaving, true);
                default -> replace(leaving, false);
            }
            node(leaving).stop("is scrapped");
        }
        requireReleased();
        members().forEach(this::restart);
        requireReleased();
    }

    private void replace(int leaving, boolean crashesLeader) {
        final int id = nextId++;
        node(id).start();
        final Change change = Change.replace(leaving, id, world.network().addressOf(id));
        if (crashesLeader) {
            final int leader = leader();
            final CompletableFuture<ChangeOutcome> unused = ask(leader, change);
            runFor(random.nextLong(TIMEOUT_NS / 2));
            restart(leader);
        }
        complete(change);
        voters.set(voters.indexOf(leaving), id);
        awaitAgreement();
        final Set<Integer> met = world.network().peersEverOf(id);
        require(met.size() <= MAX_PEERS_MET, "newcomer n" + id + " has connected to " + met);
    }

    /** The member misses its removal, and returns when all have released it. */
    private void replaceAndLetReturn(int leaving) {
        awaitAgreement();
        if (random.nextBoolean()) {
            node(leaving).crash("crashes before its removal");
        }
        cutOff(leaving);
        replace(leaving, false);
        requireReleased();
        world.network().heal();
        node(leaving).start();
        await("n" + leaving + " is told of its removal", () -> status(leaving).removed());
    }

    /** A leader appends the change alone, and must keep all its peers until the entry is truncated. */
    private void truncate(Change change) {
        awaitAgreement();
        final int leader = leader();
        final CompletableFuture<ChangeOutcome> unused = ask(leader, change);
        if (change instanceof Change.AddLearner) {
            runFor(LEARNER_WAIT_NS - TIMEOUT_NS / 4);
        }
        cutOff(leader);
        runFor(RELEASE_TIMEOUTS * TIMEOUT_NS);
        require(ChangeRules.isDone(change, status(leader).members().membership()),
            "n" + leader + " has not appended " + change);
        require(world.network().peersOf(leader).containsAll(peersDueAt(leader)),
            "n" + leader + " has released a member before " + change + " was committed");
        await("another member leads", () -> voters.stream().anyMatch(this::leadsWithAllCommitted));
        world.network().heal();
        awaitAgreement();
        require(!ChangeRules.isDone(change, status(leader).members().membership()), change + " was not truncated");
    }

    /** Adds and removes learners that never start, faster than their silence would release them. */
    void passLearners(int count) {
        for (int left = count; left > 0; left -= LEARNERS_AT_ONCE) {
            addLearners(Math.min(left, LEARNERS_AT_ONCE)).forEach(id -> complete(Change.remove(id)));
        }
    }

    private List<Integer> addLearners(int count) {
        final List<Integer> ids = IntStream.range(nextId, nextId + count).boxed().toList();
        nextId += count;
        for (final int id : ids) {
            final CompletableFuture<ChangeOutcome> unused = ask(leader(), asLearner(id));
        }
        ids.forEach(id -> complete(asLearner(id)));
        return ids;
    }

    /** Fills the group with learners, asks for one member more, and removes the learners again. */
    void overfill() {
        final List<Integer> learners = addLearners(Membership.MOST_MEMBERS - members().size());
        requireRefusal(asLearner(nextId), "does not fit");
        requireRefusal(Change.replace(voters.getFirst(), nextId, world.network().addressOf(nextId)), "does not fit");
        learners.forEach(id -> complete(Change.remove(id)));
    }

    /** Asks for a voter at a leader that is cut off, which locates the newcomer and then appends nothing. */
    void askInVain() {
        awaitAgreement();
        final int leader = leader();
        final int id = nextId++;
        cutOff(leader);
        await("the change is answered", ask(leader, Change.add(id, world.network().addressOf(id)))::isDone);
        require(world.network().peersEverOf(leader).contains(id), "n" + id + " was never located");
        world.network().heal();
    }

    /** Cuts a newcomer off in the midst of its replay. It must then call the members that its log lists. */
    void interruptReplay() {
        final int id = nextId++;
        node(id).start();
        final CompletableFuture<ChangeOutcome> unused = ask(leader(), asLearner(id));
        final long endNs = world.schedule().now() + Calm.PATIENCE * TIMEOUT_NS;
        while (status(id).members().index() < world.committed().lastIndex() * 2 / 3) {
            require(world.runNext(endNs), "n" + id + " does not catch up");
        }
        cutOff(id);
        runFor(RELEASE_TIMEOUTS * TIMEOUT_NS);
        final Set<Integer> held = world.network().peersOf(id);
        require(held.containsAll(voters) && status(id).members().membership().members().stream()
            .allMatch(member -> member.id() == id || held.contains(member.id())), "n" + id + " calls only " + held);
        world.network().heal();
        complete(Change.remove(id));
        node(id).stop("is scrapped");
    }

    /** Checks that each member soon holds exactly the peers that it would hold in a new group. */
    void requireReleased() {
        awaitAgreement();
        runFor(RELEASE_TIMEOUTS * TIMEOUT_NS);
        for (final int id : members()) {
            final long firstStateIndex = status(id).snapshots().index(); // no other snapshot is taken
            final Set<Integer> held = world.network().peersOf(id);
            require(held.equals(peersDueAt(id)), "n" + id + " holds " + held + " in the group " + members());
            require(node(id).disk().openLog().firstIndex() <= firstStateIndex + 1,
                "n" + id + " has compacted its log");
        }
    }

    private void requireRefusal(Change change, String words) {
        awaitAgreement();
        final int leader = leader();
        final long lastIndex = status(leader).lastIndex();
        final CompletableFuture<ChangeOutcome> outcome = ask(leader, change);
        await(change + " is answered", outcome::isDone);
        require(outcome.join() instanceof ChangeOutcome.Refused refused && refused.reason().contains(words)
            && status(leader).lastIndex() == lastIndex, change + " ends as " + outcome.join());
    }

    /** Repeats the change as an operator does, since a fault may leave it refused or unknown. */
    private void complete(Change change) {
        for (int attempt = 1;; attempt++) {
            final CompletableFuture<ChangeOutcome> outcome = ask(leader(), change);
            await(change + " is answered", outcome::isDone);
            if (outcome.join() instanceof ChangeOutcome.Done) {
                return;
            }
            require(attempt < 10, change + " ends as " + outcome.join());
            runFor(TIMEOUT_NS);
        }
    }

    private CompletableFuture<ChangeOutcome> ask(int id, Change change) {
        world.note(id, "is asked for ", change);
        final SimProcess<Long> process = node(id).process().orElseThrow();
        process.rouse();
        return process.agent().change(change);
    }

    private Change asLearner(int id) {
        return Change.addLearner(id, world.network().addressOf(id));
    }

    private void restart(int id) {
        node(id).crash("crashes");
        node(id).start();
    }

    private void cutOff(int id) {
        for (int other = 0; other < world.nodes().size(); other++) {
            world.network().cut(id, other);
            world.network().cut(other, id);
        }
    }

    private int leader() {
        await("a server leads", () -> world.nodes().stream().anyMatch(SimNode::leads));
        return world.nodes().stream().filter(SimNode::leads).findFirst().orElseThrow().id();
    }

    private boolean leadsWithAllCommitted(int id) {
        return node(id).leads() && status(id).commitIndex() == status(id).lastIndex();
    }

    private void awaitAgreement() {
        await("the members agree", () -> voters.stream().anyMatch(this::leadsWithAllCommitted)
            && members().stream().map(this::status).allMatch(status -> status.durableIndex() == status.lastIndex()
                && status.commitIndex() == world.committed().lastIndex()));
    }

    private Set<Integer> members() {
        final Set<Integer> members = new TreeSet<>(voters);
        members.add(learner);
        return members;
    }

    private Set<Integer> peersDueAt(int id) {
        return members().stream().filter(other -> other != id).collect(Collectors.toSet());
    }

    private SimNode<Long> node(int id) {
        return world.nodes().get(id);
    }

    private RaftStatus status(int id) {
        return node(id).process().orElseThrow().agent().status();
    }

    private void await(String event, BooleanSupplier hasHappened) {
        final long endNs = world.schedule().now() + Calm.PATIENCE * TIMEOUT_NS;
        while (!hasHappened.getAsBoolean()) {
            require(world.schedule().now() < endNs, "it takes too long until " + event);
            runFor(TIMEOUT_NS / 50);
        }
    }

    private void runFor(long ns) {
        world.runUntil(world.schedule().now() + ns);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation("Renewal: " + otherwise);
        }
    }
}
