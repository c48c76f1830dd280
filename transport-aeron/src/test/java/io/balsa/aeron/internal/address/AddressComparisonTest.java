package io.balsa.aeron.internal.address;

import static io.balsa.aeron.internal.address.AddressComparison.KEEP_NS;
import static io.balsa.aeron.internal.address.AddressComparison.MAX_NAMES;
import static io.balsa.aeron.internal.address.AddressComparison.PATIENCE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.spi.Transport.AddressMatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares addresses with a name service that answers only when the test lets it. */
final class AddressComparisonTest {
    private final List<Runnable> lookups = new ArrayList<>();
    private final AddressComparison comparison = new AddressComparison(this::addressOf, lookups::add);
    private String knownIsAt = "127.0.0.1";

    private InetAddress addressOf(String host) throws UnknownHostException {
        if (host.startsWith("unknown")) {
            throw new UnknownHostException(host);
        }
        return InetAddress.getAllByName(host.equals("known") ? knownIsAt : host)[0];
    }

    private AddressMatch afterLookups(String wanted, String listed, long nowNs) {
        assertEquals(AddressMatch.PENDING, comparison.compare(wanted, listed, nowNs));
        lookups.forEach(Runnable::run);
        return comparison.compare(wanted, listed, nowNs);
    }

    @ParameterizedTest
    @CsvSource({"a:10, A:010, SAME", "[::1]:10, [0:0:0:0:0:0:0:1]:10, SAME", "a:10, a:11, OVERLAPPING",
        "a:10, a:9, OVERLAPPING", "a:10, b:12, DISTINCT", "127.0.0.1:10, 127.0.0.2:10, DISTINCT", "a:10, '', DISTINCT",
        "a:10, nonsense, DISTINCT"})
    void textDecidesWhereItCan(String wanted, String listed, AddressMatch expected) {
        assertEquals(expected, comparison.compare(wanted, listed, 0));
        assertEquals(List.of(), lookups);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "nonsense", "a:0", "a:65535", "0.0.0.0:10", "[::]:10", " a:10", "3=a:10", "/a:10"})
    void aMalformedAddressIsRefused(String wanted) {
        assertThrows(IllegalArgumentException.class, () -> comparison.compare(wanted, "", 0));
    }

    @Test
    void aNameEqualsItsAddressUntilItMoves() {
        assertEquals(AddressMatch.SAME, afterLookups("known:10", "127.0.0.1:10", 0));
        knownIsAt = "127.0.0.2";
        assertEquals(AddressMatch.DISTINCT, afterLookups("known:10", "127.0.0.1:10", KEEP_NS));
    }

    @Test
    void unknownNamesDiffer() {
        assertEquals(AddressMatch.DISTINCT, afterLookups("unknown-1:10", "unknown-2:10", 0));
    }

    @Test
    void aSilentNameServiceCostsBoundedTimeAndThreads() {
        for (int name = 0; name < 2 * MAX_NAMES; name++) {
            comparison.compare("unknown-" + name + ":10", "known:10", 0);
        }
        assertEquals(AddressMatch.DISTINCT, comparison.compare("known:10", "127.0.0.1:10", PATIENCE_NS));
        assertEquals(AddressMatch.DISTINCT, comparison.compare("known:10", "127.0.0.1:10", KEEP_NS));
        assertEquals(MAX_NAMES, lookups.size());
    }
}
