package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import exchange.OrderBook.Order;
import exchange.OrderBook.Receipt;
import exchange.OrderBook.Side;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import processes.Members;

/** Uses both programs as the documentation does. */
@Timeout(300)
class ExchangeTest {
    @Test
    void aTraderPrintsItsReceiptsAndTheBookAndActsOnlyForItself(@TempDir Path dir) throws IOException {
        try (Members members = ShowcaseTest.startMembers(dir)) {
            assertEquals(lines(new Receipt(1, 0, false), new Receipt(2, 0, false), new Receipt(2, 0, true),
                List.of(new Order(1, "ann", Side.SELL, 100, 5))),
                trade(members, "ann", "ann", "SELL/100/5", "BUY/90/1", "CANCEL/2"));

            final RaftException refusal =
                assertThrows(RaftException.class, () -> trade(members, "ann", "bob", "CANCEL/1"));
            assertTrue(refusal.getMessage().contains("key bob"), refusal.getMessage());
            assertEquals(lines(new Receipt(1, 0, false), new Receipt(3, 3, false), new Receipt(0, 0, false),
                List.of(new Order(1, "", Side.SELL, 100, 2))),
                trade(members, "bob", "bob", "CANCEL/1", "BUY/101/3", "CONFIRM/2"));

            assertThrows(IllegalArgumentException.class, () -> trade(members, "bob", "bob", "BUY/100/-1"));
            assertThrows(IllegalArgumentException.class, () -> trade(members, "bob", "bob", "HOLD/100"));
        }
    }

    private static List<String> trade(Members members, String name, String key, String... commands) {
        final PrintStream console = System.out;
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try {
            System.setOut(new PrintStream(printed, true));
            Trader.main(Stream.concat(Stream.of(members.firstPort, name, members.key(key)), Stream.of(commands))
                .map(String::valueOf).toArray(String[]::new));
        } finally {
            System.setOut(console);
        }
        return printed.toString().lines().toList();
    }

    private static List<String> lines(Object... values) {
        return Stream.of(values).map(String::valueOf).toList();
    }
}
