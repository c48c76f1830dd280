package io.balsa.aeron.internal.address;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.Endpoint;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class OwnAddressTest {
    private static InetSocketAddress at(String address) {
        return new InetSocketAddress(address, 9_000);
    }

    private static Optional<String> warning(String host, String own, String... peers) {
        return OwnAddress.warning(new Endpoint(host, 9_000), at(own), List.of(peers).stream().map(OwnAddressTest::at)
            .toList());
    }

    @Test
    @Tag("system")
    void aNodeThatAnswersFromAnotherAddressThanItsOwnIsToldWhatToBind() {
        final InetSocketAddress peer = new InetSocketAddress("127.0.0.1", 9002);
        assertEquals(Optional.of("this node is known as UDP 127.0.0.2:9000 and answers the peer at 127.0.0.1:9002 from "
            + "127.0.0.1, so that peer drops the answers. Set AeronConfig.bind to 127.0.0.2"),
            OwnAddress.secondAddress(new InetSocketAddress("127.0.0.2", 9000), peer));
        assertEquals(Optional.empty(), OwnAddress.secondAddress(new InetSocketAddress("127.0.0.1", 9000), peer));
        assertEquals(Optional.empty(), OwnAddress.secondAddress(new InetSocketAddress("192.0.2.1", 9000), peer),
            "the address of a NAT");
    }

    @Test
    @DisplayName("a name that means this host alone is told with the address bound, a peer elsewhere and the way out")
    void aNameThatMeansThisHostAloneIsTold() {
        assertEquals(Optional.of("listening for peers on 127.0.1.1:9000, which is what alpha means on this machine: a "
            + "peer at 10.0.0.2:9000 cannot reach that. Give an address that the peers reach, or set AeronConfig.bind "
            + "to 0.0.0.0"), warning("alpha", "127.0.1.1", "127.0.0.1", "10.0.0.2"));
        assertEquals(
            Optional.of("listening for peers on 127.0.0.1:9000: a peer at 10.0.0.2:9000 cannot reach that. Give "
                + "an address that the peers reach, or set AeronConfig.bind to 0.0.0.0"),
            warning("127.0.0.1", "127.0.0.1", "10.0.0.2"));
        final String otherVersion = warning("alpha", "::1", "127.0.0.1").orElseThrow();
        assertTrue(otherVersion.startsWith("listening for peers on [::1]:9000, which is what alpha"), otherVersion);
    }

    @Test
    @DisplayName("a node that listens on all of its host is found at the address from which it speaks to a peer")
    @Tag("system")
    void aNodeIsFoundWhereItSpeaksToAPeer() {
        final Map<Integer, Endpoint> members =
            Map.of(0, new Endpoint("127.0.0.1", 9_000), 1, new Endpoint("127.0.0.1", 9_010));
        final AeronConfig config = AeronConfig.of(7, 0, members, Path.of("data"));
        assertEquals("127.0.0.1:9000", OwnAddress.of(config, List.of()));
        final Endpoint everywhere = new Endpoint("0.0.0.0", 9_000);
        assertEquals("127.0.0.1:9000", OwnAddress.of(config.withBind(everywhere), List.of(at("127.0.0.1"))));
        assertEquals("", OwnAddress.of(config.withBind(everywhere), List.of()), "nobody knows");
        final Endpoint name = new Endpoint("node-0.test", 9_000);
        assertEquals("node-0.test:9000",
            OwnAddress.of(config.toBuilder().bind(everywhere).advertised(name).build(), List.of(at("127.0.0.1"))));
    }

    @Test
    @DisplayName("nothing is told where the peers are on this host, unknown, or reach the address")
    void nothingIsToldWhereThePeersReachIt() {
        assertEquals(Optional.empty(), warning("alpha", "127.0.1.1", "127.0.0.1", "127.0.0.2"));
        assertEquals(Optional.empty(), warning("alpha", "127.0.1.1"));
        assertEquals(Optional.empty(), warning("alpha", "10.0.0.1", "10.0.0.2"));
        assertEquals(Optional.empty(), warning("0.0.0.0", "0.0.0.0", "10.0.0.2"));
    }
}
