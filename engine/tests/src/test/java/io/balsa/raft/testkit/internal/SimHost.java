package io.balsa.raft.testkit.internal;

import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.balsa.raft.internal.host.HostLoop;
import io.balsa.raft.internal.host.HostMemory;
import io.balsa.raft.spi.Transport;
import org.agrona.DirectBuffer;

/**
 * Drives the real loop of one incarnation of a host in virtual time, as {@code HostRunner} does with threads. A turn is
 * one event. The time that its visits take shows on the loop's clock, and puts off the next turn.
 */
final class SimHost {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long MAX_WAKE_NS = 100_000;

    final HostLoop<SimMember> loop;
    final HostMemory memory;

    private final HostRun run;
    private final int id;
    private final Transport transport;
    private final long startedNs;
    private long busyUntilNs;
    private long turnNs = NEVER;
    private boolean isInTurn;
    private boolean isWoken;
    private boolean isUp = true;

    /** Starts a host whose program names {@link HostRun#named}. A group must introduce any other. */
    SimHost(HostRun run, int id) {
        this.run = run;
        this.id = id;
        startedNs = run.schedule.now();
        transport = new WatchedTransport(run.network.connect(id, new KillSwitch(), this::wake)) {
            @Override
            public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
                final int answer = super.offer(to, stream, buffer, offset, length);
                run.count(HostEvent.FULL_TRANSPORT, answer == BACK_PRESSURED ? 1 : 0);
                return answer;
            }

            @Override
            public boolean locate(int peer, String address) {
                run.locatedNs = run.schedule.now();
                return super.locate(peer, address);
            }
        };
        IntStream.range(0, run.plan.hosts()).filter(peer -> peer != id && !run.named.contains(peer))
            .forEach(transport::forget);
        final List<Integer> peers = run.named.stream().filter(peer -> peer != id).toList();
        memory = new HostMemory(run.plan.budgetBytes(), run.plan.budgetBytes());
        loop = new HostLoop<>(id, peers, transport, UnaryOperator.identity(), this::nowNs, this::wake, memory);
        run.tombstonesOf(id).forEach(loop.groupIds()::addDeleted);
        wake();
    }

    /** Returns the time of the loop's clock. */
    long nowNs() {
        return Math.max(run.schedule.now(), busyUntilNs) - startedNs;
    }

    long startedNs() {
        return startedNs;
    }

    /** Returns whether it looks for a founder's host at an address that the host has left. */
    boolean missesAMovedFounder() {
        return IntStream.range(0, HostPlan.FOUNDERS)
            .anyMatch(peer -> !transport.addressOf(peer).equals(run.network.addressOf(peer)));
    }

    boolean isUp() {
        return isUp;
    }

    /** Keeps the loop from going on for so long. */
    void spend(long ns) {
        busyUntilNs = Math.max(run.schedule.now(), busyUntilNs) + ns;
    }

    void wake() {
        isWoken = true;
        if (!isInTurn && turnNs > run.schedule.now() + MAX_WAKE_NS) {
            turnAfter(1 + run.random.nextLong(MAX_WAKE_NS));
        }
    }

    void crash() {
        isUp = false;
        run.network.disconnect(id);
        loop.members().forEach(member -> member.node.crash("crashes with its host"));
    }

    private void turnAfter(long ns) {
        final long dueNs = Math.max(run.schedule.now() + ns, busyUntilNs);
        if (dueNs < turnNs) {
            turnNs = dueNs;
            run.schedule.at(dueNs, () -> {
                if (isUp && turnNs == dueNs) {
                    turn();
                }
            });
        }
    }

    private void turn() {
        turnNs = NEVER;
        if (run.schedule.now() < busyUntilNs) {
            turnAfter(0);
            return;
        }
        isInTurn = true;
        isWoken = false;
        final int work = loop.turn(SimMember::visit);
        isInTurn = false;
        turnAfter(work != 0 || isWoken ? 1 : Math.max(1, loop.restNs()));
    }
}
