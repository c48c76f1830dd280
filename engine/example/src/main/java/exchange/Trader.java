package exchange;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import exchange.OrderBook.Command;
import io.balsa.client.BalsaClient;
import io.balsa.raft.CommandStream;
import io.balsa.raft.Reading;
import io.balsa.typed.RecordCodec;

/** Trades at the exchange from a process that is no member. */
final class Trader {
    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** Arguments: the exchange's first port, then commands such as {@code SELL/100/5} or {@code CANCEL/1}. */
    public static void main(String[] args) {
        final List<Command> commands = Stream.of(args).skip(1).map(word -> parse(word.split("/"))).toList();
        try (BalsaClient client = connect(Integer.parseInt(args[0]));
             CommandStream<Command, OrderBook.Receipt> stream =
                 client.stream(RecordCodec.ofMachine(OrderBook.class), TIMEOUT)) {
            commands.stream().map(command -> stream.submitAsync(command, TIMEOUT)).toList() // all under way at once
                .forEach(receipt -> System.out.println(receipt.join().orElseThrow()));
            System.out.println(client.query(Exchange.BOOK, "", Reading.ANYWHERE, TIMEOUT).orders());
        }
    }

    static BalsaClient connect(int firstPort) {
        final List<String> ports = IntStream.range(firstPort, firstPort + 3).mapToObj(Exchange::address).toList();
        return BalsaClient.of(ports).cluster("exchange").open();
    }

    private static Command parse(String[] parts) {
        if (parts.length == 2 && parts[0].equals("CANCEL")) {
            return new OrderBook.Cancel(Long.parseLong(parts[1]));
        } else if (parts.length != 3 || !parts[0].matches("BUY|SELL")) {
            throw new IllegalArgumentException("use BUY/price/quantity, SELL/price/quantity or CANCEL/order");
        }
        return new OrderBook.Place(OrderBook.Side.valueOf(parts[0]), Long.valueOf(parts[1]), Long.valueOf(parts[2]));
    }
}
