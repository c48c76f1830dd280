package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;

import io.balsa.harness.Poll;
import io.balsa.node.BackupFile;
import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.node.Rescue;
import io.balsa.node.Restore;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.CommandId;
import io.balsa.raft.LeaderListener;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Timed;
import io.balsa.raft.testkit.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a service does with its members beside commands and reads: it deploys, backs up, rescues and leads. */
@Tag("system")
final class ServiceTest {
    private final Duration timeout = Poll.PATIENCE;

    @TempDir
    private Path root;

    record Add(long amount) {
    }

    record Receipt(long index, long sum) {
    }

    record State(long sum, long now) {
    }

    private static final class Tally implements TypedMachine<Add, Receipt, State>, Timed {
        private volatile long sum;
        private long now;
        private final CompletableFuture<Void> mayRestore;

        Tally() {
            this(CompletableFuture.completedFuture(null));
        }

        Tally(CompletableFuture<Void> mayRestore) {
            this.mayRestore = mayRestore;
        }

        @Override
        public Receipt apply(Add add) {
            return apply(0, add);
        }

        @Override
        public Receipt apply(long index, Add add) {
            final long before = sum;
            sum = before + add.amount();
            return new Receipt(index, sum);
        }

        @Override
        public State snapshot() {
            return new State(sum, now);
        }

        @Override
        public void restore(State state) {
            mayRestore.join();
            sum = state.sum();
            now = state.now();
        }

        @Override
        public void onTime(long index, long millis) {
            now = millis;
        }

        @Override
        public long now() {
            return now;
        }
    }

    @Test
    void aDeploymentLeavesNoOutcomeUnknown() {
        final Map<Integer, Tally> tallies = new HashMap<>();
        try (LocalGroup<TypedNode<Add, Receipt>> group = SteadyLeader.start(root, member -> {
            final Tally tally = new Tally();
            final TypedNode<Add, Receipt> node = TypedNode.start(member, tally);
            tallies.put(node.raft().leadership().nodeId(), tally);
            return node;
        })) {
            final int leader = group.leaderId();
            for (final int id : List.of((leader + 1) % 3, leader)) {
                final TypedNode<Add, Receipt> node = group.member(id);
                final List<CompletableFuture<SubmitOutcome<Receipt>>> calls = new ArrayList<>();
                for (int i = 0; i < 200; i++) {
                    calls.add(node.submitAsync(new Add(1), timeout));
                }
                node.stop(timeout);
                for (final CompletableFuture<SubmitOutcome<Receipt>> call : calls) {
                    assertTrue(call.join() instanceof SubmitOutcome.Applied<Receipt> applied
                        && applied.index() == applied.reply().index(), call.join().toString());
                }
                assertEquals(new SubmitOutcome.Rejected<>(SubmitOutcome.Reason.STOPPED),
                    node.submit(new Add(1), timeout));
                group.restart(id);
            }
            final int gone = (group.leaderId() + 1) % 3;
            final TypedNode<Add, Receipt> node = group.member(gone);
            assertEquals(400, node.read(() -> tallies.get(gone).sum, timeout));
            assertInstanceOf(ChangeOutcome.Done.class, node.raft().change(Change.remove(gone), timeout));
            assertEquals("the read was refused: this member was removed from its group; ask another",
                assertThrows(RaftException.class,
                    () -> Poll.await("the member hears of its removal", () -> node.read(() -> false, timeout)))
                    .getMessage());
        }
    }

    @Test
    void aStopWaitsForTheChangeThatItsNodePassedOn() {
        try (LocalGroup<TypedNode<Add, Receipt>> group =
            SteadyLeader.start(root, member -> TypedNode.start(member, new Tally()))) {
            final int leader = group.leaderId();
            final TypedNode<Add, Receipt> node = group.member((leader + 1) % 3);
            node.submit(new Add(1), timeout).orElseThrow();
            final CompletableFuture<ChangeOutcome> removal = node.raft().changeAsync(Change.remove((leader + 2) % 3));
            node.stop(timeout);
            assertInstanceOf(ChangeOutcome.Done.class, removal.join());
        }
    }

    @Test
    void sessionsAndTimeComeAlongWithABackupAndARescue() {
        final Path survivor = root.resolve("old");
        final Path file = root.resolve("backup");
        final Tally tally = new Tally();
        final CommandId id;
        final SubmitOutcome<Receipt> first;
        final long now;
        try (TypedNode<Add, Receipt> node = TypedNode.start(BalsaNode.development(survivor), tally)) {
            id = new CommandId(node.openSession(timeout).orElseThrow(), 1);
            first = node.submit(id, new Add(5), timeout);
            now = node.read(tally::now, timeout);
            BackupFile backup = node.backup(file, timeout); // at any member, while it serves
            assertEquals(backup, BackupFile.verify(file));
            node.submit(new Add(2), timeout).orElseThrow();
        }
        assertNotEquals(0, now);
        assertRestores(file, id, first, new State(5, now));
        final Path rescued = root.resolve("rescued");
        TypedNode.rescue(Rescue.of(survivor).oldMembersAreStopped(true), rescued, new Tally());
        assertRestores(rescued, id, first, new State(7, tally.now));
    }

    private void assertRestores(Path file, CommandId id, SubmitOutcome<Receipt> first, State state) {
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
        final Path dir = root.resolve("from-" + file.getFileName());
        Restore.Group group = Restore.of(file, members).into(Map.of(0, dir));
        BalsaNode member = BalsaNode.of(0, members, dir).cluster("tally").clusterId(group.clusterId());
        final Tally tally = new Tally();
        try (TypedNode<Add, Receipt> node = TypedNode.start(member, tally)) {
            assertEquals(state, node.read(tally::snapshot, timeout));
            assertEquals(first, node.submit(id, new Add(5), timeout));
            assertTrue(node.submit(new Add(1), timeout).orElseThrow().index() > group.index());
        }
    }

    @Test
    void aLeaderIsReadyOnlyOnceItHasRestoredAndAReadSaysSo() throws InterruptedException {
        try (TypedNode<Add, Receipt> node = TypedNode.start(BalsaNode.development(root), new Tally())) {
            node.submit(new Add(5), timeout).orElseThrow();
            node.raft().takeSnapshot().join();
            node.submit(new Add(2), timeout).orElseThrow();
        }
        final Tally tally = new Tally(new CompletableFuture<>());
        final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        final long leadsIn;
        try (TypedNode<Add, Receipt> node = TypedNode.start(BalsaNode.development(root), tally)) {
            node.raft().addLeaderListener(new LeaderListener() {
                @Override
                public void onReady(long term) {
                    heard.add("ready in " + term + " with " + tally.sum);
                }

                @Override
                public void onEnded(long term) {
                    heard.add("ended " + term);
                }
            });
            leadsIn = node.raft().leadership().term();
            final String why =
                assertThrows(RaftException.class, () -> node.read(() -> 1, Duration.ofMillis(20))).getMessage();
            tally.mayRestore.complete(null);
            assertTrue(why.contains("this member still restores its state"), why);
            assertEquals("ready in " + leadsIn + " with 7", heard.take());
            final BlockingQueue<Long> terms = new LinkedBlockingQueue<>();
            node.raft().addLeaderListener(term -> terms.add(term));
            assertEquals(leadsIn, terms.take());
        }
        assertEquals("ended " + leadsIn, heard.take());
    }
}
