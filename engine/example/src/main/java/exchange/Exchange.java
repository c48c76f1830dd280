package exchange;

import java.nio.file.Path;
import java.util.Map;

import io.balsa.client.ClientPort;
import io.balsa.client.Query;
import io.balsa.node.BalsaNode;
import io.balsa.raft.spi.Codec;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;

/** Runs one member of the exchange. Every member serves clients. */
final class Exchange {
    static final Query<String, OrderBook.State> BOOK =
        new Query<>("book", Codec.STRING, RecordCodec.of(OrderBook.State.class).exact());

    /** Arguments: the id (0 to 2), its directory, the first of nine ports, and {@code new} at the group's founding. */
    public static void main(String[] args) {
        final int id = Integer.parseInt(args[0]);
        final int first = Integer.parseInt(args[2]); // three for clients, then two for each member's peers
        final Map<Integer, String> peers = Map.of(0, address(first + 3), 1, address(first + 5), 2, address(first + 7));
        final BalsaNode member = BalsaNode.of(id, peers, Path.of(args[1])).cluster("exchange")
            .bootstrap(args.length > 3 && args[3].equals("new")).raft(config -> config.advertise(address(first + id)));
        final OrderBook book = new OrderBook();
        try (TypedNode<OrderBook.Command, OrderBook.Receipt> node = TypedNode.start(member, book);
             ClientPort port = ClientPort.on(address(first + id)).serve(node)
                 .answer(node, BOOK, any -> book.snapshot()).start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            node.raft().ended().join().ifPresent(failure -> System.exit(1));
        }
    }

    static String address(int port) { return "127.0.0.1:" + port; }
}
