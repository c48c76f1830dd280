package io.balsa.raft.testkit.internal;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

import io.balsa.raft.testkit.internal.page.Recording;
import io.balsa.raft.testkit.internal.page.Recording.Note;

/** Injects faults, called <i>strikes</i>: crashes, pauses, partitions, clock jumps, and full, damaged or lost disks. */
final class Nemesis<R> {
    private final SimCluster<R> cluster;
    private final SimWorld<R> world;
    private final RandomGenerator random;
    private final Faults.Strikes strikes;
    private boolean calm;
    private final Set<Integer> lostDisks = new HashSet<>();
    private long cuts;
    private long struck;

    Nemesis(SimCluster<R> cluster, RandomGenerator random, Faults.Strikes strikes) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = random;
        this.strikes = strikes;
    }

    /** Injects faults at random intervals until {@link #calm()}. */
    void start() {
        world.schedule().after(1 + random.nextLong(2 * strikes.meanGapNs()), () -> {
            if (!calm) {
                strike();
                start();
            }
        });
    }

    /** May strike a new leader, since most bugs show just after an election. */
    void onElected(SimNode<R> leader) {
        if (!calm && random.nextDouble() < strikes.hunt()) {
            world.schedule().after(random.nextLong(strikes.huntWithinNs()), () -> {
                if (!calm) {
                    hunt(leader);
                }
            });
        }
    }

    /** Schedules the restart of a node whose process has ended. */
    void onDown(SimNode<R> node) {
        final boolean atOnce = calm || random.nextDouble() < strikes.instant();
        world.schedule().after(atOnce ? 1 : 1 + random.nextLong(strikes.maxDownNs()), node::start);
    }

    /** Schedules the replacement of a damaged disk on which the node has refused to start. */
    void onCorrupt(SimNode<R> node) {
        world.schedule().after(calm ? 1 : 1 + random.nextLong(strikes.maxDownNs()), () -> {
            if (node.disk().isDamaged()) {
                world.mark(node.id(), Note.FAULT, "gets an empty disk");
                empty(node);
                node.start();
            }
        });
    }

    /** Stops injecting faults, and undoes the partitions, full disks, pauses and crashes. */
    void calm() {
        calm = true;
        world.network().heal();
        for (final SimNode<R> node : world.nodes()) {
            node.disk().setFull(false);
            node.process().ifPresent(SimProcess::resume);
            node.start();
        }
    }

    /** Stops injecting faults, and leaves the network as it is. */
    void stop() {
        calm = true;
    }

    boolean isCalm() {
        return calm;
    }

    long struck() {
        return struck;
    }

    private void hunt(SimNode<R> leader) {
        struck++;
        if (random.nextDouble() < strikes.blackout()) {
            world.nodes().forEach(node -> crash(node, "loses power, as all do"));
        }
        if (random.nextDouble() < strikes.isolate()) {
            isolate(leader);
            return;
        }
        switch (random.nextInt(3)) {
            case 0 -> crash(leader, "crashes");
            case 1 -> pause(leader);
            default -> leader.process().ifPresent(process -> process.killWithin(1 + random.nextInt(20)));
        }
    }

    private void strike() {
        final int[] weights = {strikes.crash(), strikes.killInside(), strikes.cleanStop(), strikes.pause(),
            strikes.partition(), strikes.oneWayCut(), strikes.bridge(), strikes.heal(), strikes.diskFull(),
            strikes.newDisk(), strikes.damage(), strikes.clockJump()};
        int sum = 0;
        for (final int weight : weights) {
            sum += weight;
        }
        int kind = 0;
        for (int left = random.nextInt(sum); left >= weights[kind]; kind++) {
            left -= weights[kind];
        }
        final SimNode<R> node = cluster.draw(random, strikes.onLeader());
        struck++;
        switch (kind) {
            case 0 -> crash(node, "crashes");
            case 1 -> node.process().ifPresent(process -> process.killWithin(1 + random.nextInt(50)));
            case 2 -> node.stop("stops in good order");
            case 3 -> pause(node);
            case 4 -> partition();
            case 5 -> oneWayCut(node);
            case 6 -> bridge(node);
            case 7 -> heal(++cuts);
            case 8 -> fillDisk(node);
            case 9 -> loseDisk(node);
            case 10 -> damageDisk(node);
            default -> node.jumpAhead(1 + random.nextLong(strikes.maxPauseNs()));
        }
    }

    private void pause(SimNode<R> node) {
        world.mark(node.id(), Note.FAULT, "pauses");
        node.process().ifPresent(process -> process.pause(1 + random.nextLong(strikes.maxPauseNs())));
    }

    private void partition() {
        final int sides = random.nextInt();
        cutWhere((from, to) -> ((sides >>> from ^ sides >>> to) & 1) != 0, "partition around "
            + world.nodes().stream().filter(node -> (sides >>> node.id() & 1) != 0).map(node -> "n" + node.id())
                .toList());
    }

    /** Partitions these nodes from the others for a random time. */
    void cutOff(Set<Integer> ids) {
        struck++;
        cutWhere((from, to) -> ids.contains(from) != ids.contains(to), "partition around " + new TreeSet<>(ids));
    }

    private void isolate(SimNode<R> node) {
        cutWhere((from, to) -> from == node.id() || to == node.id(), "n" + node.id() + " is isolated");
    }

    /** Drops the node's outgoing frames, its incoming frames, or its frames to one peer. */
    private void oneWayCut(SimNode<R> node) {
        final int peer = random.nextInt(world.nodes().size());
        switch (random.nextInt(3)) {
            case 0 -> cutWhere((from, to) -> from == node.id(), "n" + node.id() + " is not heard");
            case 1 -> cutWhere((from, to) -> to == node.id(), "n" + node.id() + " hears nothing");
            default -> cutWhere((from, to) -> from == node.id() && to == peer, "n" + node.id() + " cut to " + peer);
        }
    }

    /** Splits the group into two halves that both reach {@code middle}. */
    private void bridge(SimNode<R> middle) {
        final int half = world.nodes().size() / 2;
        cutWhere((from, to) -> from != middle.id() && to != middle.id() && from < half != to < half,
            "bridge over n" + middle.id());
    }

    private void cutWhere(Wires wires, String what) {
        world.mark(Recording.NONE, Note.FAULT, what);
        world.network().heal();
        for (final SimNode<R> from : world.nodes()) {
            for (final SimNode<R> to : world.nodes()) {
                if (from != to && wires.contain(from.id(), to.id())) {
                    world.network().cut(from.id(), to.id());
                }
            }
        }
        final long cut = ++cuts;
        world.schedule().after(random.nextLong(strikes.maxCutNs()), () -> heal(cut));
    }

    /** Heals unless another cut has replaced this one. */
    private void heal(long cut) {
        if (cut == cuts && !calm) {
            world.mark(Recording.NONE, Note.ACTION, "network heals");
            world.network().heal();
        }
    }

    private void fillDisk(SimNode<R> node) {
        world.mark(node.id(), Note.FAULT, "disk is full");
        node.disk().setFull(true);
        world.schedule().after(random.nextLong(strikes.maxPauseNs()), () -> node.disk().setFull(false));
    }

    private void loseDisk(SimNode<R> node) {
        if (mayLose(node) && !node.disk().isDamaged()) {
            node.crash("loses its disk and gets an empty one");
            empty(node);
        }
    }

    /** Crashes the node and applies {@code loss} to its disk, unless that would endanger a majority. */
    void replaceDisk(SimNode<R> node, String how, Consumer<SimDisk> loss) {
        if (!isCalm() && node.isUp() && mayLose(node) && !node.disk().isDamaged()) {
            node.crash(how);
            loss.accept(node.disk());
        }
    }

    /** Empties the disk of a node that is down, unless that would endanger a majority. */
    void emptyIfSafe(SimNode<R> node) {
        final boolean isOut = !cluster.members().isEmpty() && !cluster.members().contains(node);
        if (isOut || !node.disk().isVoter() || mayLose(node)) {
            world.mark(node.id(), Note.ACTION, "gets an empty disk");
            node.disk().rebuild(true);
        }
    }

    /** Empties the disk for a plain start or for a rebuild. A rebuild may keep or lose the term and vote. */
    private void empty(SimNode<R> node) {
        final int way = random.nextInt(6);
        if (way == 0) {
            node.disk().replace();
        } else {
            node.disk().rebuild(way > 3);
        }
    }

    private void damageDisk(SimNode<R> node) {
        if (mayLose(node) && !node.disk().isDamaged()) {
            if (cluster.hasStateOnDisk() && random.nextInt(4) != 0) {
                node.crash("crashes, and its state on disk is wiped");
                node.disk().wipeState();
                if (cluster.releases().filter(all -> all.fitting(node, all.highest()).isEmpty()).isPresent()) {
                    node.disk().damage(); // its log spans more versions than any release knows
                }
            } else {
                node.crash("crashes, and a bit of its disk flips");
                node.disk().damage();
            }
        }
    }

    private void crash(SimNode<R> node, String how) {
        if (mayDie(node)) {
            node.crash(how);
        }
    }

    /** Under {@code MEMORY_QUORUM} a crash loses acknowledged entries, so it counts as the loss of a disk. */
    boolean mayDie(SimNode<R> node) {
        return !node.disk().countsInMemory() || mayLose(node);
    }

    /**
     * Returns whether the node may lose its disk, and if so counts that disk as lost. A committed entry must survive on
     * some disk, so only a minority of each set of voters may lack its disks at one time.
     */
    private boolean mayLose(SimNode<R> node) {
        if (cluster.hosting().filter(hosts -> !hosts.mayLoseDisk(node.id())).isPresent()) {
            return false;
        }
        lostDisks.removeIf(id -> world.nodes().get(id).disk().isVoter() && !world.nodes().get(id).disk().isDamaged()
            && !world.nodes().get(id).disk().hasFailed());
        if (!lostDisks.contains(node.id()) && !cluster.isAsking()
            && cluster.activeVoterSets().allMatch(set -> !set.contains(node.id())
                || lostDisks.stream().filter(set::contains).count() < (set.size() - 1) / 2)) {
            lostDisks.add(node.id());
        }
        return lostDisks.contains(node.id());
    }

    /** Returns whether a majority of {@code voters} still has its disks. */
    boolean keepsMajority(Set<Integer> voters) {
        return lostDisks.stream().filter(voters::contains).count() <= (voters.size() - 1) / 2;
    }

    /** Selects the directed links to cut. */
    @FunctionalInterface
    private interface Wires {
        boolean contain(int from, int to);
    }
}
