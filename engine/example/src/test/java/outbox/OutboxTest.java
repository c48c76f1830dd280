package outbox;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.balsa.node.BalsaNode;
import io.balsa.node.LocalGroup;
import io.balsa.node.Restore;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Events.Cursor;
import io.balsa.raft.Feed;
import io.balsa.raft.LookOutcome;
import io.balsa.raft.Reading;
import io.balsa.raft.testkit.FreePorts;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import outbox.Tickets.Command;
import outbox.Tickets.Confirm;
import outbox.Tickets.Sell;

/** Runs the outbox over a change of leader and a restore. */
@Timeout(300)
class OutboxTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Printer printer = new Printer();

    private record Office(TypedNode<Command, Boolean> node, Tickets tickets) implements AutoCloseable {
        static Office start(BalsaNode member, Courier.Receiver receiver) {
            Tickets tickets = new Tickets();
            TypedNode<Command, Boolean> node = TypedNode.start(member, tickets);
            node.raft().addLeaderListener(new Courier(node, tickets, receiver));
            return new Office(node, tickets);
        }

        void sell(String buyer) { assertTrue(node.submit(new Sell(buyer), TIMEOUT).orElseThrow()); }

        /** Uses the feed only to wait for the next command. */
        void awaitDelivery() {
            node.enableFeed(TIMEOUT).orElseThrow();
            while (node.look(this::isDelivered, Reading.ANYWHERE, TIMEOUT) instanceof LookOutcome.Seen<Boolean> seen
                && !seen.value()) {
                node.feed(Feed.Position.after(seen.index()), 1 << 10, TIMEOUT);
            }
            assertTrue(node.read(this::isDelivered, TIMEOUT));
        }

        private boolean isDelivered() { return tickets.outbox.size() == 0; }

        @Override public void close() { node.close(); }
    }

    @Test
    void theNextLeaderRepeatsATicketAndTheReceiverDropsIt(@TempDir Path dir) throws InterruptedException {
        final AtomicBoolean losesAnswers = new AtomicBoolean(true);
        final CountDownLatch lost = new CountDownLatch(2);
        final List<String> answered = new CopyOnWriteArrayList<>();
        final Courier.Receiver receiver = (clusterId, number, buyer) -> {
            printer.receive(clusterId, number, buyer);
            if (losesAnswers.get()) {
                lost.countDown();
                throw new IOException("the answer is lost");
            }
            answered.add(buyer);
        };
        try (LocalGroup<Office> group = LocalGroup.start(3, dir, member -> Office.start(member, receiver))) {
            group.leader().sell("ada");
            group.leader().sell("bob");
            lost.await();
            group.stop(group.leaderId());
            assertEquals(List.of("ada"), printer.printed());

            losesAnswers.set(false);
            group.leader().sell("cy");
            group.leader().awaitDelivery();
            assertTrue(answered.contains("ada"), "the printed ticket came again");
            assertEquals(List.of("ada", "bob", "cy"), printer.printed());
        }
    }

    @Test
    void aLateCallOfAnOldCourierPrintsNothing(@TempDir Path dir) throws InterruptedException {
        final CountDownLatch sent = new CountDownLatch(1);
        final CompletableFuture<Boolean> overtaken = new CompletableFuture<>();
        final CountDownLatch arrived = new CountDownLatch(1);
        final Courier.Receiver late = (clusterId, number, buyer) -> {
            sent.countDown();
            overtaken.join();
            printer.receive(clusterId, number, buyer);
            arrived.countDown();
        };
        try (Office office = Office.start(BalsaNode.development(dir), late)) {
            office.sell("ada");
            sent.await();
            office.node.raft().addLeaderListener(new Courier(office.node, office.tickets, printer));
            office.sell("bob");
            office.awaitDelivery();

            overtaken.complete(true);
            arrived.await();
            office.sell("cy");
            office.awaitDelivery();
            assertEquals(List.of("ada", "bob", "cy"), printer.printed());
        }
    }

    @Test
    void aCourierStopsWithItsTermAlsoIfTheReceiverSwallowsTheInterrupt(@TempDir Path dir) throws InterruptedException {
        final CompletableFuture<Thread> worker = new CompletableFuture<>();
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        final Courier.Receiver deaf = (clusterId, number, buyer) -> {
            worker.complete(Thread.currentThread());
            ended.join();
            Thread.interrupted();
            printer.receive(clusterId, number, buyer);
        };
        final Tickets tickets = new Tickets();
        try (Office office = new Office(TypedNode.start(BalsaNode.development(dir), tickets), tickets)) {
            List.of("ada", "bob").forEach(office::sell);
            final Courier courier = new Courier(office.node, tickets, deaf);
            courier.onReady(1);
            worker.join();
            courier.onEnded(1);
            ended.complete(true);
            worker.join().join();
            assertEquals(List.of("ada"), printer.printed());
        }
    }

    @Test
    void aNumberThatARestoredGroupIssuesAgainIsPrinted(@TempDir Path dir) {
        final Path backup = dir.resolve("backup");
        try (Office office = Office.start(BalsaNode.development(dir.resolve("old")), printer)) {
            office.sell("ada");
            office.awaitDelivery();
            office.node.backup(backup, TIMEOUT);
            office.sell("bob");
            office.awaitDelivery();
        }
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:" + FreePorts.neighbours(2));
        final long clusterId = Restore.of(backup, members).into(Map.of(0, dir.resolve("new"))).clusterId();
        final BalsaNode member = BalsaNode.of(0, members, dir.resolve("new")).cluster("tickets").clusterId(clusterId);
        try (Office office = Office.start(member, printer)) {
            office.sell("cy");
            office.awaitDelivery();
            assertEquals(2, office.node.read(office.tickets.outbox::lastCursor, TIMEOUT).number(), "as bob had");
            assertEquals(List.of("ada", "bob", "cy"), printer.printed());
        }
    }

    @Test
    void theTicketsBeforeAFailureAreConfirmed(@TempDir Path dir) {
        final AtomicBoolean isOpen = new AtomicBoolean();
        final AtomicInteger calls = new AtomicInteger();
        final Courier.Receiver receiver = (clusterId, number, buyer) -> {
            if (!isOpen.get() || calls.incrementAndGet() % 2 == 0) {
                throw new IOException("the receiver is busy");
            }
            printer.receive(clusterId, number, buyer);
        };
        try (Office office = Office.start(BalsaNode.development(dir), receiver)) {
            List.of("ada", "bob", "cy").forEach(office::sell);
            isOpen.set(true);
            office.awaitDelivery();
            assertEquals(List.of("ada", "bob", "cy"), printer.printed());
        }
    }

    @Test
    void deliveryGoesOnAtVersionZeroAndAfterTheRaise(@TempDir Path dir) {
        final BalsaNode member = BalsaNode.development(dir).raft(raft -> raft.foundingVersion(0));
        try (Office office = Office.start(member, printer)) {
            office.sell("ada");
            office.awaitDelivery();
            assertEquals(0, office.node.read(() -> office.tickets.version, TIMEOUT));
            office.sell("bob");
            assertInstanceOf(ChangeOutcome.Done.class, office.node.raft().raiseVersion(1, TIMEOUT));
            office.sell("cy");
            office.awaitDelivery();
            assertEquals(List.of("ada", "bob", "cy"), printer.printed());
        }
    }

    @Test
    void aFullOutboxRefusesSalesUntilADelivery() {
        final Tickets tickets = new Tickets();
        assertTrue(tickets.apply(new Sell("ada")));
        final Cursor first = tickets.outbox.lastCursor();
        for (int i = 1; i < Tickets.MAX_UNDELIVERED; i++) {
            assertTrue(tickets.apply(new Sell("ada")));
        }
        assertFalse(tickets.apply(new Sell("bob")));
        assertTrue(tickets.apply(new Confirm(first)));
        assertTrue(tickets.apply(new Sell("bob")));
        assertEquals(first, tickets.outbox.oldestCursor());
    }
}
