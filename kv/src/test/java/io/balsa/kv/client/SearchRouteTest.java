package io.balsa.kv.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

import io.balsa.kv.resp.HostPort;
import org.junit.jupiter.api.Test;

final class SearchRouteTest {
    private static final HostPort NAME = new HostPort("store", 7400);
    private static final HostPort FIRST = new HostPort("127.0.0.1", 7400);
    private static final HostPort SECOND = new HostPort("127.0.0.2", 7400);
    private static final HostPort IPV6 = new HostPort("::1", 7400);
    private static final HostPort INNER = new HostPort("127.0.0.9", 7400);

    @Test
    void aSilentHintTakesNoGivenAddressesTurn() {
        for (final SearchRoute route : List.of(route(FIRST, SECOND), route(NAME))) {
            assertEquals(FIRST.resolved(), route.address());
            assertTrue(route.tryFollow(INNER));
            assertTurns(route, INNER);
            assertEquals(SECOND.resolved(), route.address());
            assertFalse(route.tryFollow(INNER));
            route.onServed();
            assertTrue(route.tryFollow(INNER));
        }
    }

    @Test
    void everyAddressIsAskedUnderItsName() {
        final SearchRoute route = route(NAME, INNER);
        assertTurns(route, FIRST, SECOND, IPV6, INNER, FIRST);
        assertEquals(NAME, route.node());
    }

    @Test
    void theOtherIpVersionIsLeftOutFromAnAnswerUntilATimeout() {
        final SearchRoute route = route(NAME);
        assertEquals(FIRST.resolved(), route.address());
        route.onReached();
        assertTurns(route, FIRST, SECOND, FIRST, SECOND);
        route.onTimedOut();
        assertTurns(route, FIRST, SECOND, IPV6);
    }

    @Test
    void aQuestionToOneNodeSharesItsTimeAmongTheAddresses() throws IOException {
        assertEquals(SECOND.resolved(), AnyAddress.open(lookUp(NAME), Duration.ofSeconds(3), (address, share) -> {
            assertEquals(Duration.ofSeconds(1), share);
            if (address.equals(FIRST.resolved())) {
                throw new IOException("down");
            }
            return address;
        }));
    }

    private static void assertTurns(SearchRoute route, HostPort... expected) {
        for (final HostPort each : expected) {
            assertEquals(each.resolved(), route.address());
            route.advance(true);
        }
    }

    private static SearchRoute route(HostPort... given) {
        return new SearchRoute(new KnownNodes(List.of(given)), SearchRouteTest::lookUp);
    }

    private static List<InetSocketAddress> lookUp(HostPort node) {
        return node.equals(NAME) ? List.of(FIRST.resolved(), SECOND.resolved(), IPV6.resolved()) : node.allResolved();
    }
}
