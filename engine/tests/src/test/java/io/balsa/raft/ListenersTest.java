package io.balsa.raft;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.logging.Level;
import java.util.logging.Logger;

import io.balsa.raft.core.Role;
import io.balsa.raft.internal.status.Listeners;
import io.balsa.raft.internal.thread.NodeLog;
import io.balsa.raft.shared.GuardedLogger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Listeners on their threads: none of them harms the node or another listener. */
class ListenersTest {
    private final BlockingQueue<RaftEvent> events = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final Listeners listeners =
        new Listeners("test", new NodeLog(GuardedLogger.of(ListenersTest.class), "test"), InstantSource.system(),
            Optional.empty());

    private static NodeGroup oneLeader() {
        final NodeGroup group = new NodeGroup(1, Duration.ofMillis(150), Duration.ofMillis(30));
        group.leader();
        return group;
    }

    private <E> E next(Class<E> kind) throws InterruptedException {
        final RaftEvent event = events.take();
        return kind.isInstance(event) ? kind.cast(event) : next(kind);
    }

    @Test
    @Tag("system")
    void aLateListenerGetsTheRoleAndTheStopThoughListenersBlockAndThrow() throws InterruptedException {
        try (NodeGroup group = oneLeader()) {
            group.node(1).addListener((event, at) -> release.join());
            group.node(1).addListener((event, at) -> {
                events.add(event);
                Thread.currentThread().interrupt();
                if (event instanceof RaftEvent.MembersChanged) {
                    throw new AssertionError("planted");
                }
            });
            assertEquals(Role.LEADER, next(RaftEvent.RoleChanged.class).role());
            assertInstanceOf(Outcome.Committed.class, group.propose(1, 0));
            group.node(1).close();
            assertEquals(new RaftEvent.RoleChanged(Role.FOLLOWER, Role.LEADER, 1), next(RaftEvent.RoleChanged.class));
            assertEquals(new RaftEvent.Stopped(2, Optional.empty()), next(RaftEvent.Stopped.class));
        } finally {
            release.complete(null);
        }
    }

    @Test
    @Tag("system")
    void aListenerMayProposeAndClose() throws InterruptedException {
        try (NodeGroup group = oneLeader()) {
            group.node(1).addListener((event, at) -> {
                if (event instanceof RaftEvent.RoleChanged now && now.role() == Role.LEADER) {
                    group.propose(1, 0);
                    group.node(1).close();
                }
                events.add(event);
            });
            next(RaftEvent.Stopped.class);
            group.endsWith(1);
        }
    }

    @Test
    @Tag("system")
    void aNewLeaderIsLoggedAtInfoAndTheRoutineAtDebug() {
        final List<String> lines = new CopyOnWriteArrayList<>();
        final Logger logger = Logger.getLogger(RaftListener.class.getName());
        logger.setFilter(line -> !lines.add(line.getLevel() + " " + line.getMessage()));
        logger.setLevel(Level.FINE);
        try (NodeGroup group = oneLeader()) {
            group.until(() -> lines.contains("FINE balsa-1: is leader in term 1")
                && lines.stream().anyMatch(line -> line.startsWith("INFO balsa-1: node 1 leads term 1")),
                "the election is logged");
        } finally {
            logger.setLevel(null);
            logger.setFilter(null);
        }
    }

    @Test
    void aSlowListenerLearnsHowMuchItMissedAndThePresent() throws InterruptedException {
        listeners.add((event, at) -> {
            events.add(event);
            release.join();
        });
        listeners.publish(new RaftEvent.RoleChanged(Role.LEADER, Role.CANDIDATE, 1));
        events.take();
        final RaftEvent deposed = new RaftEvent.RoleChanged(Role.FOLLOWER, Role.LEADER, 2);
        final RaftEvent other = new RaftEvent.SnapshotInstalled(1, 1, 1);
        listeners.publish(deposed);
        Collections.nCopies(Listeners.MAX_QUEUED, other).forEach(listeners::publish);
        release.complete(null);
        listeners.end();
        listeners.awaitEnd(PATIENCE.toNanos());
        assertEquals(List.of(new RaftEvent.Missed(Listeners.MAX_QUEUED), deposed, other), List.copyOf(events));
    }

    @Test
    void aRemovedListenerReceivesNothingAndItsThreadEnds() throws InterruptedException {
        final CompletableFuture<Thread> thread = new CompletableFuture<>();
        final RaftListener listener = (event, at) -> {
            events.add(event);
            thread.complete(Thread.currentThread());
        };
        listeners.add(listener);
        listeners.publish(new RaftEvent.DiskChanged(true, 1, 1));
        events.take();
        listeners.remove(listener);
        listeners.publish(new RaftEvent.DiskChanged(false, 1, 1));
        thread.join().join();
        assertEquals(List.of(), List.copyOf(events));
    }
}
