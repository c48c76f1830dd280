package io.balsa.aeron.internal.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

import io.balsa.aeron.Endpoint;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Names that are looked up while the loop runs. */
@Tag("system")
class AddressLookupTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicInteger asked = new AtomicInteger();

    @Test
    void aNameServiceThatBreaksIsAskedAgain() {
        final AddressLookup lookup =
            new AddressLookup(new Endpoint("peer", 9_000), this::breakOnce, Optional.empty(), 0);
        final AtomicLong nowNs = new AtomicLong();
        final InetSocketAddress address =
            Poll.awaitValue("the name is asked again", () -> lookup.poll(nowNs.addAndGet(SECOND_NS)));
        assertEquals(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9_000), address);
        assertEquals(2, asked.get());
    }

    /** Polls each quarter of a second of virtual time until it is {@code untilNs}; returns the addresses that came. */
    private static List<String> poll(AddressLookup lookup, boolean silent, long fromNs, long untilNs) {
        final List<String> found = new ArrayList<>();
        for (long nowNs = fromNs; nowNs < untilNs; nowNs += SECOND_NS / 4) {
            if (silent) {
                lookup.again(nowNs);
            }
            final long atNs = nowNs;
            Poll.await("the look-up ends on its thread", () -> {
                lookup.poll(atNs).ifPresent(address -> found.add(address.getAddress().getHostAddress()));
                return !lookup.isUnderWay();
            });
        }
        return found;
    }

    @Test
    void aSilentPeersNameIsAskedLessAndLessOftenAndAnotherAddressIsTakenOnce() throws UnknownHostException {
        final AtomicReference<InetAddress> means = new AtomicReference<>(InetAddress.getByName("10.0.0.1"));
        final AddressLookup lookup = new AddressLookup(new Endpoint("peer", 9_000), host -> {
            asked.incrementAndGet();
            return means.get();
        }, Optional.of(new InetSocketAddress("10.0.0.1", 9_000)), 0);
        assertEquals(List.of(), poll(lookup, false, 0, 100 * SECOND_NS));
        assertEquals(0, asked.get(), "nobody misses it");

        assertEquals(List.of(), poll(lookup, true, 100 * SECOND_NS, 220 * SECOND_NS));
        assertTrue(asked.get() >= 26 && asked.get() <= 28, "after 0.5, 1, 2 ... 5 s, asked " + asked + " times");
        means.set(InetAddress.getByName("10.0.0.7"));
        assertEquals(List.of("10.0.0.7"), poll(lookup, true, 220 * SECOND_NS, 226 * SECOND_NS));
        assertEquals(List.of(), poll(lookup, true, 226 * SECOND_NS, 300 * SECOND_NS));

        means.set(InetAddress.getByName("10.0.0.8"));
        lookup.againSoon(301 * SECOND_NS);
        assertEquals(List.of("10.0.0.8"), poll(lookup, false, 301 * SECOND_NS, 303 * SECOND_NS),
            "it was there until now");
    }

    @Test
    void aNumericAddressIsNeverAskedFor() throws UnknownHostException {
        final AddressLookup lookup = new AddressLookup(new Endpoint("10.0.0.1", 9_000), InetAddress::getByName,
            Optional.empty(), 0);
        assertEquals(List.of("10.0.0.1"), poll(lookup, true, 0, 60 * SECOND_NS));
        assertFalse(lookup.isUnderWay());
    }

    private InetAddress breakOnce(String host) {
        assertEquals("peer", host);
        if (asked.incrementAndGet() == 1) {
            throw new IllegalStateException("planted");
        }
        return InetAddress.getLoopbackAddress();
    }
}
