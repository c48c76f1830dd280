package exchange;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;

import exchange.OrderBook.Order;
import exchange.OrderBook.Receipt;
import exchange.OrderBook.Side;
import io.balsa.node.LocalGroup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ExchangeTest {
    private static final HttpClient CLIENT = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build();

    @Test
    void ordersSurviveTheLeader(@TempDir Path dir) throws IOException, InterruptedException {
        try (LocalGroup<Exchange> group = LocalGroup.start(3, dir, member -> Exchange.start(member, 0))) {
            final int leader = group.leaderId();
            final Exchange follower = group.member((leader + 1) % 3);
            assertEquals("200 " + new Receipt(1, 0, false), call(follower, "POST", "/orders/SELL/100/5"));
            group.stop(leader);
            assertEquals("200 " + new Receipt(2, 3, false), call(follower, "POST", "/orders/BUY/101/3"));
            group.restart(leader);
            assertEquals("200 [" + new Order(1, Side.SELL, 100, 2) + "]", call(group.member(leader), "GET", "/orders"));
            assertEquals("200 " + new Receipt(1, 0, true), call(follower, "DELETE", "/orders/1"));
            assertTrue(call(follower, "POST", "/orders/BUY/100/-1").startsWith("400 "));
            assertTrue(call(follower, "GET", "/orders", "Origin", "http://page.example").startsWith("400 "));
        }
    }

    private static String call(Exchange exchange, String method, String path, String... header)
        throws IOException, InterruptedException {
        final URI uri = URI.create("http://127.0.0.1:" + exchange.http().getAddress().getPort() + path);
        final HttpRequest.Builder request = HttpRequest.newBuilder(uri);
        if (header.length > 0) {
            request.headers(header);
        }
        final HttpResponse<String> response = CLIENT.send(
            request.method(method, HttpRequest.BodyPublishers.noBody()).build(),
            HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }
}
