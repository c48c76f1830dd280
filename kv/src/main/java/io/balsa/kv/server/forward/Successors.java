package io.balsa.kv.server.forward;

import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.Replica;
import io.balsa.raft.Leadership;
import io.balsa.raft.RaftStatus;

/**
 * Connects to the other members once the leader's port refuses or breaks connections. The handshake with the next
 * leader then overlaps its election. For any thread.
 */
final class Successors {
    /** Bounds the wait for an election, since a leader behind a rejecting firewall stays. */
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(5);

    private final Replica replica;
    private final Upstreams upstreams;
    private final Executor threads;
    private final AtomicLong lostTerm = new AtomicLong();

    Successors(Replica replica, Upstreams upstreams, Executor threads) {
        this.replica = replica;
        this.upstreams = upstreams;
        this.threads = threads;
    }

    /** Starts to connect, unless the last call was for the same term. Does not block. */
    void connect(Leadership lost) {
        if (lostTerm.getAndSet(lost.term()) == lost.term()) {
            return;
        }
        threads.execute(() -> {
            for (final RaftStatus.Peer peer : replica.status().peers()) {
                if (peer.nodeId() != lost.leaderId() && !peer.advertised().isEmpty()) {
                    threads.execute(() -> keepIfElected(peer.nodeId(), HostPort.parse(peer.advertised()), lost));
                }
            }
        });
    }

    /** Pools a connection to {@code peer}, and closes it unless that peer wins: unused, it could die unnoticed. */
    private void keepIfElected(int peer, HostPort address, Leadership lost) {
        final long deadlineNs = System.nanoTime() + MAX_WAIT_NS;
        try {
            upstreams.openIdle(address, deadlineNs);
        } catch (IOException e) {
            return; // If that peer is elected, the first request for it reports the fault.
        }
        Leadership known = replica.leadership();
        while ((!known.hasLeader() || known.leaderId() == lost.leaderId()) && deadlineNs - System.nanoTime() > 0) {
            LockSupport.parkNanos(Upstreams.POLL_NS);
            known = replica.leadership();
        }
        if (known.leaderId() != peer) {
            upstreams.forget(address);
        }
    }
}
