package exchange;

import static exchange.Trader.TIMEOUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import exchange.OrderBook.Command;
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

/** A remote client trades while the leader's process is killed, and each order is applied once, in its place. */
@Timeout(300)
class ShowcaseTest {
    private static final int ORDERS = 10_000;

    @Test
    void ordersKeepTheirOrderWhileTheLeaderIsKilled(@TempDir Path dir) throws IOException, InterruptedException {
        final Random random = new Random(1);
        final List<Command> orders = Stream.<Command>generate(() -> new OrderBook.Place(
            random.nextBoolean() ? Side.BUY : Side.SELL, random.nextInt(95, 106), random.nextInt(1, 10)))
            .limit(ORDERS).toList();
        try (Members members = new Members(dir);
             BalsaClient client = Trader.connect(members.firstPort);
             CommandStream<Command, Receipt> stream = client.stream(RecordCodec.ofMachine(OrderBook.class), TIMEOUT)) {
            System.out.printf("three members run as processes; a client sends them %d orders%n", ORDERS);
            final List<CompletableFuture<SubmitOutcome<Receipt>>> receipts = new ArrayList<>();
            orders.subList(0, ORDERS / 4).forEach(order -> receipts.add(stream.submitAsync(order, TIMEOUT)));
            final int leader = client.admin().leaderStatus(TIMEOUT).nodeId();
            orders.subList(ORDERS / 4, ORDERS / 2).forEach(order -> receipts.add(stream.submitAsync(order, TIMEOUT)));

            members.kill(leader);
            System.out.printf("kill -9 member %d, the leader: %d orders are sent, %d of them unanswered%n", leader,
                receipts.size(), receipts.stream().filter(receipt -> !receipt.isDone()).count());
            orders.subList(ORDERS / 2, ORDERS).forEach(order -> receipts.add(stream.submitAsync(order, TIMEOUT)));
            System.out.printf("member %d leads; the client went on by itself%n",
                client.admin().leaderStatus(TIMEOUT).nodeId());

            // The book numbers the orders as it applies them, so a lost, repeated or overtaken one changes a receipt.
            final OrderBook expected = new OrderBook();
            for (int i = 0; i < ORDERS; i++) {
                assertEquals(expected.apply(orders.get(i)), receipts.get(i).join().orElseThrow());
            }
            System.out.printf("all %d receipts equal those of one local book: each order once, in order%n", ORDERS);

            members.start(leader);
            final String address = Exchange.address(members.firstPort + leader);
            final long lastIndex = assertInstanceOf(SubmitOutcome.Applied.class, receipts.getLast().join()).index();
            while (client.admin().status(address, TIMEOUT).appliedIndex() < lastIndex) {
                Thread.sleep(10);
            }
            // A new client knows only this member, which answers a stale read from its own book.
            try (BalsaClient direct = BalsaClient.of(List.of(address)).cluster("exchange").open()) {
                assertEquals(expected.snapshot(), direct.query(Exchange.BOOK, "", Reading.STALE, TIMEOUT));
            }
            System.out.printf("member %d is back, and answers with the same %d open orders%n", leader,
                expected.snapshot().orders().size());
        }
    }
}
