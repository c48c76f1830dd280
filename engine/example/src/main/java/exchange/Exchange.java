package exchange;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import exchange.OrderBook.Command;
import exchange.OrderBook.Receipt;
import io.balsa.node.BalsaNode;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedNode;

/** Serves the order book over HTTP. Every member takes every request. */
record Exchange(OrderBook book, TypedNode<Command, Receipt> node, HttpServer http) implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Arguments: the member's id (0 to 2), its directory, and {@code new} at the first start of the group. */
    public static void main(String[] args) throws IOException {
        final int id = Integer.parseInt(args[0]);
        final Map<Integer, String> members = Map.of(0, "127.0.0.1:9100", 1, "127.0.0.1:9110", 2, "127.0.0.1:9120");
        final BalsaNode member = BalsaNode.of(id, members, Path.of(args[1])).cluster("exchange");
        try (Exchange exchange = start(member.bootstrap(args.length > 2 && args[2].equals("new")), 8080 + id)) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> exchange.node.raft().stop(TIMEOUT)));
            exchange.node.raft().ended().join().ifPresent(failure -> System.exit(1));
        }
    }

    static Exchange start(BalsaNode member, int port) throws IOException {
        final HttpServer http = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        final OrderBook book = new OrderBook();
        final Exchange exchange = new Exchange(book, TypedNode.start(member, book), http);
        http.setExecutor(Thread::startVirtualThread);
        http.createContext("/", exchange::serve);
        http.start();
        return exchange;
    }

    private void serve(HttpExchange call) throws IOException {
        final String[] path = call.getRequestURI().getPath().split("/");
        try {
            answer(call, 200, switch (call.getRequestMethod() + " " + path[1]) {
                case "GET orders" -> node.read(book::snapshot, TIMEOUT).orders();
                case "POST orders" -> submit(new OrderBook.Place(OrderBook.Side.valueOf(path[2]),
                    Long.parseLong(path[3]), Long.parseLong(path[4])));
                case "DELETE orders" -> submit(new OrderBook.Cancel(Long.parseLong(path[2])));
                default -> throw new IllegalArgumentException();
            });
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            answer(call, 400, "use GET /orders, POST /orders/BUY|SELL/price/quantity or DELETE /orders/id");
        } catch (RaftException e) {
            answer(call, 503, e.getMessage()); // it says whether the command may have been applied
        }
    }

    private Receipt submit(Command command) {
        return node.submit(command, TIMEOUT).orElseThrow();
    }

    private static void answer(HttpExchange call, int status, Object body) throws IOException {
        try (call) {
            call.sendResponseHeaders(status, 0);
            call.getResponseBody().write((body + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    @Override
    public void close() {
        node.close();
        http.stop(0);
    }
}
