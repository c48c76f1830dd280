package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import io.balsa.aeron.Endpoint;
import io.balsa.client.shared.HostAddresses;
import org.junit.jupiter.api.Test;

final class KnownCoordinatorsTest {
    private final HostAddresses hosts = new HostAddresses(KnownCoordinatorsTest::lookUp, Runnable::run, () -> 0);

    @Test
    void aNameStandsForAllItsAddresses() {
        final KnownCoordinators known = new KnownCoordinators(at("all", "unknown", "127.0.0.2"), hosts);
        assertEquals(at("127.0.0.1", "127.0.0.2", "unknown"), known.candidates(0));
        assertEquals(known.candidates(0), known.awaitAddresses(known.given(), Duration.ZERO).usual());
    }

    @Test
    void aNameWhoseLookUpIsLostStandsForItself() {
        final KnownCoordinators known =
            new KnownCoordinators(at("all"), new HostAddresses(KnownCoordinatorsTest::lookUp, lost -> {}, () -> 0));
        assertEquals(at("all"), known.awaitAddresses(known.given(), Duration.ZERO).usual());
    }

    @Test
    void aLookUpThatGotNoThreadIsRepeated() {
        final AtomicBoolean isFull = new AtomicBoolean(true);
        final HostAddresses crowded = new HostAddresses(KnownCoordinatorsTest::lookUp, task -> {
            if (isFull.getAndSet(false)) {
                throw new OutOfMemoryError("Java heap space");
            }
            task.run();
        }, () -> 0);
        final Endpoint name = at("all").getFirst();
        assertThrows(OutOfMemoryError.class, () -> crowded.of(name));
        assertEquals(at("127.0.0.1", "127.0.0.2"), crowded.of(name));
    }

    @Test
    void theOtherIpVersionJoinsAfterSilence() {
        final KnownCoordinators known = new KnownCoordinators(at("dual"), hosts);
        assertEquals(at("dual"), known.candidates(0));
        assertEquals(at("dual", "0:0:0:0:0:0:0:1"), known.candidates(1));
    }

    @Test
    void theFurtherAddressesOfAHintJoinAfterSilence() {
        final KnownCoordinators known = new KnownCoordinators(at("127.0.0.3"), hosts);
        known.onHint(new Endpoint("all", 7600));
        assertEquals(at("127.0.0.3"), known.candidates(0));
        assertEquals(at("127.0.0.3", "127.0.0.2"), known.candidates(1));
    }

    private static InetAddress[] lookUp(String name) throws UnknownHostException {
        return new InetAddress[] {InetAddress.getByName("127.0.0.1"), InetAddress.getByName(switch (name) {
            case "all" -> "127.0.0.2";
            case "dual" -> "::1";
            default -> throw new UnknownHostException(name);
        })};
    }

    private static List<Endpoint> at(String... names) {
        return Stream.of(names).map(name -> new Endpoint(name, 7600)).toList();
    }
}
