package io.balsa.raft.testkit.internal;

import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import io.balsa.raft.RaftAgent;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.shared.StateContents;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.StateMachine;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.testkit.checks.Violation;

/**
 * Runs, under a server's id, a directory that must stay out of the group: a replaced one, or one that founds the group
 * again. The world's checks count only the server's own disk, so they fail if the group relies on this one.
 */
final class Outsider<R> {
    private final SimWorld<R> world;
    private final SimNode<R> node;
    private final SimDisk disk;
    private final Supplier<Transport> plug;
    private final RandomGenerator random;
    private Transport transport;
    private RaftAgent<R> agent;
    private boolean hasProof;
    private boolean mayCampaign = true;
    private boolean gone;

    /** Starts the outsider. {@code plug} supplies the transport for each of its processes. */
    Outsider(SimWorld<R> world, SimNode<R> node, SimDisk disk, Supplier<Transport> plug) {
        this.world = world;
        this.node = node;
        this.disk = disk;
        this.plug = plug;
        random = world.newRandom();
        start();
        world.schedule().after(1, this::tick);
    }

    private void start() {
        transport = plug.get();
        world.story().beforeStart(node, disk);
        agent = new RaftAgent<>(disk.startOptions(node.config()), disk.open(), transport,
            world.story().wrap(newMachine()),
            disk.isFounding() ? task -> {} : Runnable::run, random, node.clock());
    }

    /** No {@link SimProcess} stands before this machine to keep it out of the rounds of a run that plays none. */
    private StateMachine<R> newMachine() {
        final StateMachine<R> machine = world.newMachine(disk, new KillSwitch());
        return StateContents.of(machine).isPresent() && world.story().contentsOf(node, machine).isEmpty()
            ? RecodedReplies.unchanged(machine) : machine;
    }

    int id() {
        return node.id();
    }

    long storeId() {
        return disk.storeId();
    }

    /** Makes it a violation if this empty founder campaigns, since some other founder holds the group. */
    void forbidCampaigns() {
        mayCampaign = false;
    }

    /** Returns whether the outsider has ended, or has learnt that it is out of the group. */
    boolean hasStoppedServing() {
        return gone || agent.status().removed();
    }

    private void tick() {
        if (gone) {
            return;
        }
        world.schedule().after(world.drawTick(), this::tick);
        try {
            agent.doWork(node.clock());
        } catch (RaftException stopped) {
            world.note(node.id(), "stops as an outsider: ", stopped.getMessage());
            end();
            return;
        }
        final RaftStatus status = agent.status();
        if (!mayCampaign && status.role() != Role.FOLLOWER && status.lastIndex() == 0) {
            throw new Violation("Who is out: the wiped founder n" + node.id() + " campaigns without having heard that"
                + " all founders are empty");
        }
        if (world.setup().founders() == 1 && node.outsider().isPresent() && disk.isFounding() && status.term() > 1) {
            throw new Violation("Who is out: the second founding of n" + node.id() + " takes part in term "
                + status.term() + " of the first");
        }
        if (hasProof && (status.role() == Role.LEADER || !status.removed())) {
            throw new Violation("Who is out: the second founding of n" + node.id() + " serves again after a restart");
        }
        if (!hasProof && status.quorumTrouble().filter(words -> words.contains("existed already")).isPresent()) {
            hasProof = true;
            world.note(node.id(), "knows that it is a second founding, and is restarted");
            transport.close();
            disk.crash();
            start();
        }
    }

    /** Ends the outsider, and restarts the server if the outsider ran in its place. */
    void end() {
        if (!gone) {
            gone = true;
            transport.close();
            if (node.outsider().isPresent()) {
                node.lendTo(null);
                node.start();
            }
        }
    }
}
