package io.balsa.raft.testkit.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.checks.Deciders;

/**
 * Starts {@link Outsider}s, and checks that they stay out: former directories, and second foundings by a majority of
 * the founders. They run in the place of the server with their id, or beside it at another address.
 *
 * <p>A <i>proof</i> is a committed configuration by which the members can tell that an outsider is out.
 */
final class Outsiders<R> {
    /** In a healthy group, a second founding under removed ids must stop within this many election timeouts. */
    private static final int TIMEOUTS_TO_LEARN = 10;

    private final SimWorld<R> world;
    private final RandomGenerator random;
    /** Copies of former directories, by server id and storage id. */
    private final Map<Integer, Map<Long, SimDisk>> former = new HashMap<>();
    private final List<Outsider<R>> running = new ArrayList<>();

    Outsiders(SimWorld<R> world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    /** Copies the directory of a voter that is down, to run it as an outsider once it has been replaced. */
    void remember(SimNode<R> node) {
        final SimDisk disk = node.disk();
        if (disk.isVoter() && !disk.isDamaged()) {
            former.computeIfAbsent(node.id(), id -> new LinkedHashMap<>()).put(disk.storeId(), disk.twin(random));
        }
    }

    boolean areRunning() {
        return !running.isEmpty();
    }

    /** May start outsiders for {@code lastsNs}, if all members hold a proof. Returns whether any are running. */
    boolean start(long lastsNs) {
        settled().filter(first -> before(first) == null).ifPresent(this::refoundAgainstSurvivors);
        proof().ifPresent(proof -> {
            for (final SimNode<R> node : world.nodes()) {
                if (!areRunning() && node.isUp() && names(proof, node) && names(before(proof), node)) {
                    startUnderIdOf(node, proof);
                }
            }
            if (!areRunning() && random.nextBoolean()) {
                refoundBeside(proof, random.nextBoolean());
            }
        });
        if (areRunning()) {
            world.schedule().after(lastsNs, this::stop);
        }
        return areRunning();
    }

    private void startUnderIdOf(SimNode<R> node, LogEntry proof) {
        final List<SimDisk> replaced = former.getOrDefault(node.id(), Map.of()).values().stream()
            .filter(disk -> disk.storeId() != node.disk().storeId()).toList();
        final boolean refounds = replaced.isEmpty() && node.id() == 0 && world.setup().founders() == 1;
        if ((!refounds && replaced.isEmpty()) || Deciders.members(proof).members().size() == 1) {
            return;
        }
        final SimDisk disk = refounds ? node.disk().refounded(random) : replaced.getLast();
        former.getOrDefault(node.id(), new HashMap<>()).remove(disk.storeId());
        if (!refounds && random.nextBoolean()) {
            world.note(node.id(), "has a former directory started beside it");
            startBeside(node, disk, List.of(), proof);
            return;
        }
        node.stop(refounds ? "is stopped, and founded again" : "is stopped, and a former directory is started");
        running.add(new Outsider<>(world, node, disk, () -> world.network().connect(node.id())));
        node.lendTo(running.getLast());
    }

    /** Founds the group again on empty disks: under all removed ids, and under others until they are a majority. */
    private void refoundBeside(LogEntry proof, boolean isElected) {
        final int founders = world.setup().founders();
        final List<Integer> ids = new ArrayList<>(removedFounders(proof));
        for (int id = 0; id < founders && ids.size() <= founders / 2; id++) {
            if (!ids.contains(id)) {
                ids.add(id);
            }
        }
        if (ids.size() == founders || !ids.stream().allMatch(id -> isAbsentOrNamed(proof, id)
            && isAbsentOrNamed(before(proof), id))) {
            return;
        }
        for (final int id : ids) {
            world.note(id, "is founded again at another address, as one of ", ids);
            refound(world.nodes().get(id), isElected, ids, proof);
        }
    }

    /** Wipes a majority of a group that has never changed, while the others crash and so know of no commit. */
    private void refoundAgainstSurvivors(LogEntry first) {
        final List<SimNode<R>> founders = world.nodes().subList(0, world.setup().founders());
        if (founders.size() < 3 || random.nextInt(3) != 0 || !founders.stream()
            .allMatch(node -> node.isUp() && names(first, node) && !node.disk().countsInMemory())) {
            return;
        }
        final List<Integer> ids = IntStream.rangeClosed(0, founders.size() / 2).boxed().toList();
        final boolean isElected = random.nextBoolean();
        for (final SimNode<R> node : founders) {
            if (ids.contains(node.id())) {
                node.stop("is stopped, and founded again at another address");
                refound(node, isElected, ids, first);
                node.lendTo(running.getLast());
            } else {
                node.crash("crashes as the others are wiped");
                node.start();
            }
        }
    }

    /** Starts one of a second founding. Unless that has had an election, it must wait for the other founders. */
    private void refound(SimNode<R> node, boolean isElected, List<Integer> companions, LogEntry proof) {
        startBeside(node, isElected ? node.disk().refoundedAndElected(random) : node.disk().refounded(random),
            companions, proof);
        if (!isElected) {
            running.getLast().forbidCampaigns();
        }
    }

    /** Only members that hold the proof meet the outsider, since the others cannot tell it from the real server. */
    private void startBeside(SimNode<R> node, SimDisk disk, List<Integer> companions, LogEntry proof) {
        final Membership members = Deciders.members(proof);
        running.add(new Outsider<>(world, node, disk, () -> world.network().connectBeside(node.id(), companions,
            id -> members.find(id).isPresent() && knows(world.nodes().get(id), proof))));
    }

    /** Also checks a running node's log, since a snapshot that is saved and not yet restored has no effect on it. */
    private static boolean knows(SimNode<?> node, LogEntry proof) {
        return node.disk().durablyHolds(proof)
            && node.process().map(process -> process.log().holds(proof)).orElse(true);
    }

    private List<Integer> removedFounders(LogEntry proof) {
        final Membership members = Deciders.members(proof);
        return IntStream.range(0, world.setup().founders()).filter(id -> members.find(id).isEmpty()).boxed().toList();
    }

    /**
     * Founds the group again if a majority of its founders was removed, and checks that this second founding stops
     * serving. The faults must have ended.
     */
    void requireSecondFoundingToStop(long timeoutNs) {
        proof().filter(proof -> removedFounders(proof).size() > world.setup().founders() / 2)
            .ifPresent(proof -> refoundBeside(proof, true));
        final long deadlineNs = world.schedule().now() + TIMEOUTS_TO_LEARN * timeoutNs;
        while (!running.stream().allMatch(Outsider::hasStoppedServing)) {
            if (world.schedule().now() > deadlineNs) {
                throw new Violation("Who is out: a second founding under removed ids goes on serving");
            }
            world.runUntil(world.schedule().now() + timeoutNs);
        }
        stop();
    }

    private Optional<LogEntry> proof() {
        return settled().filter(newest -> before(newest) != null);
    }

    /** Returns the committed configuration, if no change is under way and each member holds it durably. */
    private Optional<LogEntry> settled() {
        final long committed = world.committed().lastIndex();
        final LogEntry newest = committed == 0 ? null : world.committed().get(committed).configuration();
        if (newest == null) {
            return Optional.empty();
        }
        final boolean isKnown = Deciders.members(newest).members().stream().allMatch(member -> !member.voted()
            && !member.willVote() && world.nodes().get(member.id()).disk().durablyHolds(newest))
            && world.nodes().stream().allMatch(any -> any.process().map(process -> process.log().last())
                .or(() -> Optional.ofNullable(any.disk().image().last())).map(LogEntry::configuration)
                .filter(its -> its.index() > newest.index()).isEmpty());
        return isKnown ? Optional.of(newest) : Optional.empty();
    }

    private static LogEntry before(LogEntry configuration) {
        return configuration.previous() == null ? null : configuration.previous().configuration();
    }

    private static boolean names(LogEntry configuration, SimNode<?> node) {
        return Deciders.members(configuration).find(node.id())
            .filter(member -> member.store() == node.disk().storeId()).isPresent();
    }

    /** Returns false if the configuration lists this id without a storage id, so that any directory could take it. */
    private static boolean isAbsentOrNamed(LogEntry configuration, int id) {
        return Deciders.members(configuration).find(id).filter(member -> member.store() == Membership.ANY_STORE)
            .isEmpty();
    }

    /** Checks a configuration that some server appends. */
    void onAppend(Membership members) {
        for (final Outsider<R> outsider : running) {
            if (members.find(outsider.id()).filter(member -> member.store() == outsider.storeId()).isPresent()) {
                throw new Violation("Who is out: a former directory of n" + outsider.id() + " has its seat again");
            }
        }
    }

    void stop() {
        running.forEach(Outsider::end);
        running.clear();
    }
}
