package exchange;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import exchange.OrderBook.Command;
import exchange.OrderBook.Receipt;
import exchange.OrderBook.Side;
import io.balsa.aeron.ClientKey;
import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome.Applied;
import io.balsa.typed.RecordCodec;

/** Trades at the exchange from a process that is no member. */
final class Trader {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Arguments: the exchange's first port, a name, its key file, then commands. Without commands it prints fills. */
    public static void main(String[] args) {
        final List<Command> commands = Stream.of(args).skip(3).map(word -> parse(args[1], word.split("/"))).toList();
        try (BalsaClient client = connect(Integer.parseInt(args[0]), Path.of(args[2]))) {
            if (commands.isEmpty()) {
                follow(client, Long.MAX_VALUE, System.out::println);
            } else {
                trade(client, commands);
            }
        }
    }

    private static void trade(BalsaClient client, List<Command> commands) {
        try (CommandStream<Command, Receipt> stream = client.stream(RecordCodec.ofMachine(OrderBook.class), TIMEOUT)) {
            commands.stream().map(command -> stream.submitAsync(command, TIMEOUT)).toList() // all under way at once
                .forEach(receipt -> System.out.println(receipt.join() instanceof Applied<Receipt> applied
                    ? applied.reply() : receipt.join()));
            stream.failureCause().ifPresent(failure -> { throw failure; }); // such as a name that is not the key's
            System.out.println(client.query(Exchange.BOOK, "", Reading.ANYWHERE, TIMEOUT).orders());
        }
    }

    /** Passes on each of this trader's fills once, in order, until it has reached the number {@code last}. */
    static void follow(BalsaClient client, long last, Consumer<Fills.Fill> listener) {
        for (long cursor = 0; cursor < last;) {
            final Fills.Page page = client.poll(Exchange.FILLS, cursor, Reading.STALE, TIMEOUT);
            if (page != null) { // null at the timeout
                page.fills().forEach(listener);
                cursor = page.fills().getLast().number();
            }
        }
    }

    private static BalsaClient connect(int firstPort, Path key) {
        final List<String> ports = IntStream.range(firstPort, firstPort + 3).mapToObj(Exchange::address).toList();
        return BalsaClient.of(ports).cluster("exchange").key(ClientKey.read(key)).open();
    }

    private static Command parse(String trader, String[] parts) {
        final long[] numbers = Stream.of(parts).skip(1).mapToLong(Long::parseLong).toArray();
        return switch (parts[0] + "/n".repeat(numbers.length)) {
            case "BUY/n/n", "SELL/n/n" -> new OrderBook.Place(trader, Side.valueOf(parts[0]), numbers[0], numbers[1]);
            case "CANCEL/n" -> new OrderBook.Cancel(trader, numbers[0]);
            case "CONFIRM/n" -> new OrderBook.Confirm(trader, numbers[0]);
            default -> throw new IllegalArgumentException(
                "use BUY/price/quantity, SELL/price/quantity, CANCEL/order or CONFIRM/fill");
        };
    }
}
