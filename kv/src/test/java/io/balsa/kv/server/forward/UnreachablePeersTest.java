package io.balsa.kv.server.forward;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.resp.HostPort;
import org.junit.jupiter.api.Test;

class UnreachablePeersTest {
    private static final HostPort ADDRESS = new HostPort("b.example", 7400);

    private final List<String> log = new ArrayList<>();
    private final UnreachablePeers peers =
        new UnreachablePeers("requests fail", Duration.ofSeconds(3), (level, line) -> log.add(line));

    @Test
    void eachOutageAndItsEndAreLoggedOnce() {
        for (int outage = 0; outage < 2; outage++) {
            for (int second = 0; second < 200; second++) {
                refusedAt(200 * outage + second);
            }
            final String text = refusedAt(200 * outage + 200);
            peers.reached(2, ADDRESS);
            peers.reached(2, ADDRESS);
            assertTrue(text.matches("node 2 .* b.example:7400 .Connection refused.*firewall that rejects.*"), text);
            assertEquals(List.of(text + "; requests fail", "node 2 is reached again at TCP b.example:7400"), log);
            log.clear();
        }
    }

    @Test
    void aLeaderThatStopsNowAndThenIsNotLogged() {
        List.of(0, 2, 100, 102).forEach(this::refusedAt);
        peers.reached(2, ADDRESS);
        assertEquals(List.of(), log);
    }

    @Test
    void theLastAttemptThatHadTimeGivesTheCause() {
        assertEquals(refusedAt(0), peers.failed(2, ADDRESS, new SocketTimeoutException("timed out"), true, 0));
        assertTrue(peers.failed(2, ADDRESS, new SocketTimeoutException("timed out"), false, 0).contains("drops"));
        assertTrue(peers.failed(2, ADDRESS, new UnknownHostException("b.example"), true, 0).contains("DNS"));
    }

    private String refusedAt(int second) {
        return peers.failed(2, ADDRESS, new ConnectException("Connection refused"), false, SECONDS.toNanos(second));
    }
}
