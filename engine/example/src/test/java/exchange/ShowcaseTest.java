package exchange;

import static exchange.Trader.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import exchange.Fills.Fill;
import exchange.OrderBook.Command;
import exchange.OrderBook.Place;
import exchange.OrderBook.Receipt;
import exchange.OrderBook.Side;
import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.typed.RecordCodec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import processes.Members;

/** Two clients trade while the leader's process is killed. Each order and each fill counts once, in its place. */
@Timeout(300)
class ShowcaseTest {
    private static final int ORDERS = 10_000;

    private final OrderBook expected = new OrderBook();

    @Test
    void ordersAndFillsKeepTheirOrderWhileTheLeaderIsKilled(@TempDir Path dir) throws Exception {
        // Ann's offer rests in the book, and Bob's orders trade with it and with each other.
        final Command offer = new Place("ann", Side.SELL, 100, 10L * ORDERS);
        final Random random = new Random(1);
        final List<Command> orders = Stream.<Command>generate(() -> new Place("bob",
            random.nextBoolean() ? Side.BUY : Side.SELL, random.nextInt(95, 106), random.nextInt(1, 10)))
            .limit(ORDERS).toList();
        expected.apply(offer);
        final List<Receipt> expectedReceipts = orders.stream().map(expected::apply).toList();

        try (Members members = startMembers(dir);
             BalsaClient operator = members.connect("operator");
             BalsaClient ann = members.connect("ann");
             BalsaClient bob = members.connect("bob");
             CommandStream<Command, Receipt> offers = ann.stream(RecordCodec.ofMachine(OrderBook.class), TIMEOUT);
             CommandStream<Command, Receipt> stream = bob.stream(RecordCodec.ofMachine(OrderBook.class), TIMEOUT)) {
            System.out.printf("three members run as processes; ann places an offer, and bob sends %d orders%n", ORDERS);
            offers.submitAsync(offer, TIMEOUT).join().orElseThrow();
            final CountDownLatch firstFills = new CountDownLatch(2);
            final Future<List<Fill>> annSaw = follow(ann, "ann", firstFills);
            final Future<List<Fill>> bobSaw = follow(bob, "bob", firstFills);
            final List<CompletableFuture<SubmitOutcome<Receipt>>> receipts = new ArrayList<>();
            orders.subList(0, ORDERS / 4).forEach(order -> receipts.add(stream.submitAsync(order, TIMEOUT)));
            firstFills.await();
            final int leader = operator.admin().leaderStatus(TIMEOUT).nodeId();
            orders.subList(ORDERS / 4, ORDERS / 2).forEach(order -> receipts.add(stream.submitAsync(order, TIMEOUT)));

            members.kill(leader);
            assertFalse(annSaw.isDone() || bobSaw.isDone(), "both traders wait for more fills");
            System.out.printf("kill -9 member %d, the leader: %d orders are sent, %d of them unanswered%n", leader,
                receipts.size(), receipts.stream().filter(receipt -> !receipt.isDone()).count());
            orders.subList(ORDERS / 2, ORDERS).forEach(order -> receipts.add(stream.submitAsync(order, TIMEOUT)));
            System.out.printf("member %d leads; the clients went on by themselves%n",
                operator.admin().leaderStatus(TIMEOUT).nodeId());

            // The book numbers the orders as it applies them, so a lost, repeated or overtaken one changes a receipt.
            assertIterableEquals(expectedReceipts, receipts.stream().map(one -> one.join().orElseThrow()).toList());
            System.out.printf("all %d receipts equal those of one local book: each order once, in order%n", ORDERS);
            assertIterableEquals(fillsOf("ann"), annSaw.get());
            assertIterableEquals(fillsOf("bob"), bobSaw.get());
            System.out.printf("ann saw her %d fills and bob his %d: each once, in order%n", annSaw.get().size(),
                bobSaw.get().size());

            members.start(leader);
            final String address = members.address(leader);
            final long lastIndex = assertInstanceOf(SubmitOutcome.Applied.class, receipts.getLast().join()).index();
            while (operator.admin().status(address, TIMEOUT).appliedIndex() < lastIndex) {
                Thread.sleep(10);
            }
            // A new client knows only this member, which answers a stale read from its own book.
            try (BalsaClient direct = members.connect("bob", List.of(address))) {
                assertIterableEquals(new Exchange.View("bob", expected.snapshot().orders()).anonymized().orders(),
                    direct.query(Exchange.BOOK, "", Reading.STALE, TIMEOUT).orders());
            }
            System.out.printf("member %d is back, and answers with the same %d open orders%n", leader,
                expected.snapshot().orders().size());
        }
    }

    static Members startMembers(Path dir) throws IOException {
        return new Members(dir, Exchange.class, "exchange",
            Map.of("ann", "query,submit", "bob", "query,submit", "operator", "query,admin"), "new");
    }

    private List<Fill> fillsOf(String trader) {
        return expected.snapshot().fills().kept().stream().filter(fill -> fill.trader().equals(trader)).toList();
    }

    /** Collects what a trader sees until its last fill, and counts {@code first} down at its first. */
    private Future<List<Fill>> follow(BalsaClient client, String trader, CountDownLatch first) {
        return CompletableFuture.supplyAsync(() -> {
            final List<Fill> seen = new ArrayList<>();
            Trader.follow(client, fillsOf(trader).getLast().number(), fill -> {
                seen.add(fill);
                if (seen.size() == 1) {
                    first.countDown();
                }
            });
            return seen;
        }, Thread::startVirtualThread);
    }
}
