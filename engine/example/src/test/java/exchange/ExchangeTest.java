package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import exchange.OrderBook.Order;
import exchange.OrderBook.Receipt;
import exchange.OrderBook.Side;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses both programs as the documentation does. */
@Timeout(300)
class ExchangeTest {
    @Test
    void aTraderPrintsItsReceiptsAndTheBook(@TempDir Path dir) throws IOException {
        final PrintStream console = System.out;
        final ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (Members members = new Members(dir)) {
            final String port = "" + members.firstPort;
            System.setOut(new PrintStream(printed, true));
            Trader.main(new String[] {port, "SELL/100/5", "BUY/101/3", "BUY/90/1", "CANCEL/3"});
            assertThrows(IllegalArgumentException.class, () -> Trader.main(new String[] {port, "BUY/100/-1"}));
            assertThrows(IllegalArgumentException.class, () -> Trader.main(new String[] {port, "HOLD/100"}));
        } finally {
            System.setOut(console);
        }
        assertEquals(Stream.of(new Receipt(1, 0, false), new Receipt(2, 3, false), new Receipt(3, 0, false),
            new Receipt(3, 0, true), List.of(new Order(1, Side.SELL, 100, 2))).map(String::valueOf).toList(),
            printed.toString().lines().toList());
    }
}
