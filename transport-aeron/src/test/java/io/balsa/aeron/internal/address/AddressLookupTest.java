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
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.balsa.aeron.Endpoint;
import org.junit.jupiter.api.Test;

/** Names that are looked up while the loop runs. */
class AddressLookupTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final AtomicInteger asked = new AtomicInteger();

    @Test
    void aNameServiceThatBreaksIsAskedAgain() {
        final AddressLookup lookup =
            new AddressLookup(new Endpoint("peer", 9_000), this::breakOnce, Optional.empty(), 0);
        final long deadline = System.nanoTime() + 30 * SECOND_NS;
        Optional<InetSocketAddress> address = Optional.empty();
        for (long nowNs = SECOND_NS; address.isEmpty(); nowNs += SECOND_NS) {
            assertTrue(System.nanoTime() - deadline < 0, "never asked again, asked " + asked + " times");
            address = lookup.poll(nowNs);
            LockSupport.parkNanos(10_000);
        }
        assertEquals(new InetSocketAddress(InetAddress.getLoopbackAddress(), 9_000), address.get());
        assertEquals(2, asked.get());
    }

    /** Polls each quarter of a second of virtual time until it is {@code untilNs}; returns the addresses that came. */
    private static List<String> poll(AddressLookup lookup, boolean silent, long fromNs, long untilNs) {
        final List<String> found = new ArrayList<>();
        for (long nowNs = fromNs; nowNs < untilNs; nowNs += SECOND_NS / 4) {
            if (silent) {
                lookup.again(nowNs);
            }
            while (lookup.isUnderWay()) { // a look-up takes real time, on a thread of its own
                lookup.poll(nowNs).ifPresent(address -> found.add(address.getAddress().getHostAddress()));
                Thread.onSpinWait();
            }
            lookup.poll(nowNs).ifPresent(address -> found.add(address.getAddress().getHostAddress()));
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
        assertTrue(asked.get() >= 8 && asked.get() <= 10, "after 0.5, 1, 2 ... 30 s, asked " + asked + " times");
        means.set(InetAddress.getByName("10.0.0.7"));
        assertEquals(List.of("10.0.0.7"), poll(lookup, true, 220 * SECOND_NS, 300 * SECOND_NS));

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
