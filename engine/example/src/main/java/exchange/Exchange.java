package exchange;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import exchange.OrderBook.Cancel;
import io.balsa.node.BalsaNode;
import io.balsa.raft.spi.RaftException;
import io.balsa.typed.TypedNode;

/** Serves the order book over HTTP. Every member takes every request. */
record Exchange(OrderBook book, TypedNode<OrderBook.Command, ?> node, HttpServer http) implements AutoCloseable {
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
        final OrderBook book = new OrderBook();
        final Exchange exchange = new Exchange(book, TypedNode.start(member, book), HttpServer.create());
        try {
            exchange.http.bind(new InetSocketAddress("127.0.0.1", port), 0);
        } catch (IOException e) {
            exchange.close();
            throw e;
        }
        exchange.http.setExecutor(Thread::startVirtualThread);
        exchange.http.createContext("/", exchange::serve);
        exchange.http.start();
        return exchange;
    }

    private void serve(HttpExchange call) throws IOException {
        final String[] path = call.getRequestURI().getPath().split("/");
        try {
            if (call.getRequestHeaders().containsKey("Origin") // web pages must not reach a port without a login
                || !String.valueOf(call.getRequestHeaders().getFirst("Host")).matches("(localhost|[0-9.]+):[0-9]+")) {
                throw new IllegalArgumentException();
            }
            answer(call, 200, switch (call.getRequestMethod() + " " + path[1]) {
                case "GET orders" -> node.read(book::snapshot, TIMEOUT).orders();
                case "POST orders" -> node.submit(new OrderBook.Place(OrderBook.Side.valueOf(path[2]),
                    Long.parseLong(path[3]), Long.parseLong(path[4])), TIMEOUT).orElseThrow();
                case "DELETE orders" -> node.submit(new Cancel(Long.parseLong(path[2])), TIMEOUT).orElseThrow();
                default -> throw new IllegalArgumentException();
            });
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            answer(call, 400, "use GET /orders, POST /orders/BUY|SELL/price/quantity or DELETE /orders/id");
        } catch (RaftException e) {
            answer(call, 503, e.getMessage()); // it says whether the command may have been applied
        }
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
