package io.balsa.raft.testkit.internal;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.Leadership;
import io.balsa.raft.internal.host.GroupTransport;
import io.balsa.raft.internal.host.HostedMember;
import io.balsa.raft.internal.host.Visits;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Transport;
import io.balsa.raft.testkit.checks.Violation;
import org.agrona.DirectBuffer;

/**
 * Runs the visits of one simulated process, as {@code PooledNodeRunner} does with threads. The cycle runs at the start
 * of its visit, which then stays under way for the time of a vote's force, a slow call or a hung completion.
 */
final class SimMember implements HostedMember {
    /** The interval of the host's watcher, which acts on what it finds twice. */
    private static final long WATCH_NS = 8_000_000;

    final SimNode<Long> node;
    final SimGroup group;

    private final HostRun run;
    private final SimHost host;
    private final Visits visits;
    private final FrameView frame = new FrameView();
    private final GroupTransport transport;
    /** The length of the slow call that this visit has begun, or 0. */
    private long callNs;
    /** When the call that is away returns; 0 once a cycle has its result. */
    private long backNs;

    SimMember(HostRun run, SimGroup group, SimNode<Long> node, long clusterId) {
        this.run = run;
        this.group = group;
        this.node = node;
        host = run.hosts.get(node.id());
        visits = host.loop.newVisits();
        transport = host.loop.newTransport(group.name, clusterId, visits);
    }

    /** Adds the member to its host, and returns the transport for its agent. */
    Transport join(KillSwitch killSwitch, SimNetwork.Observer wire) {
        host.loop.add(this);
        if (run.plan.hasTurnover()) {
            host.loop.groupIds().add(group.founding.id(), this);
        }
        return new WatchedTransport.Shared(transport) {
            @Override
            public int offer(int to, int stream, DirectBuffer buffer, int offset, int length) {
                killSwitch.onCall();
                final int answer = super.offer(to, stream, buffer, offset, length);
                if (answer == ACCEPTED) {
                    wire.onSend(node.id(), to, buffer, offset, length);
                    requireSameFounding(to, buffer, offset);
                }
                run.count(HostEvent.FULL_QUEUE, answer == BACK_PRESSURED ? 1 : 0);
                return answer;
            }

            @Override
            public void close() {
                leave();
            }
        };
    }

    /** A host that never ran this founding gets only handshakes, whatever it runs under the same name. */
    private void requireSameFounding(int to, DirectBuffer buffer, int offset) {
        if (group.nodes().get(to).lives() == 0) {
            frame.wrap(buffer, offset);
            group.cluster.world().guarded(() -> {
                if (frame.kind() != FrameView.Kind.HELLO) {
                    throw new Violation("Foundings: n" + node.id() + " of " + group.founding + " sends "
                        + frame.describe() + " to host " + to + ", which never ran that founding");
                }
            });
        }
    }

    void leave() {
        transport.close();
        host.loop.remove(this);
    }

    void onCall(long ns) {
        callNs = ns;
    }

    /** Runs the visit that has begun, and returns whether its thread is still the loop. */
    boolean visit() {
        final SimProcess<Long> process = process();
        final long begunNs = host.nowNs();
        final boolean mayCall = backNs == 0;
        backNs = backNs < run.schedule.now() ? 0 : backNs;
        final boolean isBeside = visits.isSlow() && backNs == 0;
        callNs = 0;
        final long restNs = process.visit();
        if (!node.isUp()) {
            return isBeside; // the visit stays under way
        }
        final boolean forces = process.busyNs() > 0 && !process.isPaused();
        final long workNs = group.drawVisitNs(restNs == 0);
        final long tookNs = workNs + process.busyNs() + waitForCall();
        run.count(HostEvent.VISIT_BESIDE_LOOP, isBeside ? 1 : 0);
        run.count(HostEvent.VOTE_FORCE, forces ? 1 : 0);
        run.count(HostEvent.HUNG_VISIT, process.isPaused() ? 1 : 0);
        if (mayCall) {
            visits.took(tookNs);
        }
        final long onLoopNs = isBeside ? 0 : forces ? workNs : Math.min(tookNs, untilFoundTwice());
        host.spend(onLoopNs);
        if (onLoopNs == tookNs) {
            visits.end(begunNs, restNs);
            return true;
        }
        run.schedule.after(tookNs, () -> {
            visits.end(begunNs, restNs);
            host.wake();
        });
        return isBeside;
    }

    private long untilFoundTwice() {
        return 2 * WATCH_NS - host.nowNs() % WATCH_NS;
    }

    /** Returns how long the visit stays in its call: until that returns, or the watcher takes the member from it. */
    private long waitForCall() {
        if (callNs == 0) {
            return 0;
        }
        backNs = run.schedule.now() + callNs;
        final long takenNs = node.config().heartbeatInterval().toNanos() / 2 + untilFoundTwice();
        run.count(HostEvent.TAKEN_FROM_CALL, takenNs < callNs ? 1 : 0);
        return Math.min(callNs, takenNs);
    }

    private SimProcess<Long> process() {
        return node.process().orElseThrow();
    }

    @Override
    public Visits visits() {
        return visits;
    }

    @Override
    public GroupTransport transport() {
        return transport;
    }

    @Override
    public Leadership leadership() {
        return process().agent().leadership();
    }

    @Override
    public Membership membership() {
        return process().status().members().membership();
    }

    @Override
    public CompletableFuture<Optional<String>> handOver(int to) {
        if (SimGroup.hasPriorities(membership())) {
            throw new Violation("Spread: host " + node.id() + " moves " + group.name + ", which has priorities");
        }
        group.onSpread(node.id(), to);
        final CompletableFuture<Optional<String>> refusal = process().agent().handOver(to);
        visits.wake();
        return refusal;
    }
}
