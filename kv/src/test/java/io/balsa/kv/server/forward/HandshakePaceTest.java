package io.balsa.kv.server.forward;

import static io.balsa.kv.server.GuardedNodes.CHEAP;
import static io.balsa.kv.server.GuardedNodes.FOLLOWER;
import static io.balsa.kv.server.GuardedNodes.LEADER;
import static io.balsa.kv.server.GuardedNodes.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;

import io.balsa.harness.Poll;
import io.balsa.kv.ManualClock;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.server.CuttingProxy;
import io.balsa.kv.server.GuardedNodes;
import io.balsa.kv.server.forward.Forwarder.LastRound;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a crowd of rounds makes few TLS handshakes. */
@Tag("system")
class HandshakePaceTest {
    @ParameterizedTest
    @EnumSource(LastRound.class)
    void aRoundBeyondTheTurnsTakesAFreedConnectionOrGivesUpInANewTerm(LastRound last) throws Exception {
        final CompletableFuture<Void> answers = new CompletableFuture<>();
        try (GuardedNodes nodes = new GuardedNodes(GuardedNodes.keyed(CHEAP).withUsersIndex(0));
             CuttingProxy wire = new CuttingProxy(nodes.port(LEADER));
             Upstreams upstreams = new Upstreams(
                 new PeerPorts(nodes.cluster.member(FOLLOWER), GuardedNodes.keyed(CHEAP).connector()),
                 new ManualClock())) {
            nodes.cluster.level = Levels.KEYED_LINKS;
            final HostPort address = HostPort.parse(wire.address());
            final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
            final Callable<Upstream> borrow = () -> last == LastRound.FINE
                ? upstreams.borrow(LEADER, address, () -> true, deadlineNs, deadlineNs)
                : upstreams.borrowWhileLeading(LEADER, address, () -> true, last != LastRound.LOST, deadlineNs);
            final Upstream first = borrow.call();
            wire.onBytes = text -> answers.join();
            final List<FutureTask<Upstream>> connecting = new ArrayList<>();
            for (int i = 0; i < HandshakePace.MAX_RUNNING; i++) {
                connecting.add(new FutureTask<>(borrow));
                Thread.startVirtualThread(connecting.getLast());
            }
            wire.accepted.acquire(1 + HandshakePace.MAX_RUNNING);

            final FutureTask<Upstream> served = startWaiting(borrow, upstreams);
            upstreams.giveBack(address, first);
            assertSame(first, served.get());
            final FutureTask<Upstream> overtaken = startWaiting(borrow, upstreams);
            nodes.cluster.term = Long.MAX_VALUE;
            assertTrue(assertThrows(ExecutionException.class, overtaken::get).getMessage().contains("no free"));

            answers.complete(null);
            for (final FutureTask<Upstream> task : connecting) {
                task.get().connection.close();
            }
            assertEquals(0, wire.accepted.availablePermits());
            borrow.call().connection.close(); // the turns are free again, although the clock stands
            first.connection.close();
        } finally {
            answers.complete(null);
        }
    }

    private static FutureTask<Upstream> startWaiting(Callable<Upstream> borrow, Upstreams upstreams) {
        final FutureTask<Upstream> task = new FutureTask<>(borrow);
        final Thread thread = Thread.startVirtualThread(task);
        Poll.await("the round waits for a turn", () -> upstreams.equals(LockSupport.getBlocker(thread)));
        return task;
    }

    @Test
    void hangingHandshakesHoldUpNeitherAnotherNodeNorTheirOwnForLong() {
        final HandshakePace pace = new HandshakePace();
        final HostPort silent = new HostPort("127.0.0.1", 1);
        for (int i = 0; i < HandshakePace.MAX_RUNNING; i++) {
            assertTrue(pace.tryBegin(idle(), silent, 0));
        }
        assertFalse(pace.tryBegin(idle(), silent, ConnectPace.MAX_TURN_NS - 1));
        assertTrue(pace.tryBegin(idle(), new HostPort("127.0.0.1", 2), 0));
        assertTrue(pace.tryBegin(idle(), silent, ConnectPace.MAX_TURN_NS));
    }

    private static Thread idle() {
        return Thread.ofVirtual().unstarted(() -> {});
    }
}
