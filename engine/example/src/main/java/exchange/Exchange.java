package exchange;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Future;

import exchange.OrderBook.Order;
import io.balsa.aeron.ClientKeys;
import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaNode;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.pcollections.TreePSet;

/** Runs one member of the exchange. Every member serves clients, and the name of a key names its trader. */
final class Exchange {
    static final Query<String, View> BOOK = new Query<>("book", Codec.STRING, RecordCodec.of(View.class).exact());
    static final Query<Long, Fills.Page> FILLS =
        new Query<>("fills", Codec.LONG, RecordCodec.of(Fills.Page.class).exact());

    /** Holds the open orders for one trader. */
    record View(String trader, TreePSet<Order> orders) {
        /** Hides the names of the other traders. It walks the whole book, so it runs beside the commands. */
        View anonymized() {
            return new View(trader, TreePSet.from(orders.stream().map(order -> order.trader().equals(trader) ? order
                : new Order(order.id(), "", order.side(), order.price(), order.quantity())).toList()));
        }
    }

    /** Arguments: id (0 to 2), directory, the first of nine ports, the key list, and {@code new} at the founding. */
    public static void main(String[] args) throws InterruptedException {
        final int id = Integer.parseInt(args[0]);
        final int first = Integer.parseInt(args[2]); // three for clients, then two for each member's peers
        final Map<Integer, String> peers = Map.of(0, address(first + 3), 1, address(first + 5), 2, address(first + 7));
        final BalsaNode member = BalsaNode.of(id, peers, Path.of(args[1])).cluster("exchange")
            .bootstrap(args.length > 4 && args[4].equals("new")).raft(config -> config.advertise(address(first + id)));
        final OrderBook book = new OrderBook();
        final Codec<OrderBook.Command> commands = RecordCodec.ofMachine(OrderBook.class).commands();
        try (TypedNode<OrderBook.Command, OrderBook.Receipt> node = TypedNode.start(member, book);
             ClientPort port = ClientPort.on(address(first + id)).keys(ClientKeys.read(Path.of(args[3])))
                 .serve(node, commands, (caller, command) -> caller.equals(command.trader()))
                 .answer(node, BOOK, (caller, any) -> new View(caller, book.snapshot().orders()),
                     (view, any) -> view.anonymized())
                 .answerLater(node, FILLS, book.fills::after).start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                port.close(); // first, so that its clients move on at once
                node.close();
            }));
            final Future<?> ended = node.raft().ended();
            while (!ended.isDone() && port.failure().isEmpty()) { Thread.sleep(1000); }
            port.failure().or(node.raft().ended()::join).ifPresent(why -> { System.err.println(why); System.exit(1); });
        }
    }

    static String address(int port) { return "127.0.0.1:" + port; }
}
