package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

import io.balsa.aeron.internal.Endpoints;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AeronConfigTest {
    private static final Path DATA = Path.of("data");
    private static final Endpoint FIRST = Endpoint.parse("127.0.0.1:9000");
    private static final Endpoint SECOND = Endpoint.parse("127.0.0.1:9010");

    @Test
    void aNodeBindsWhereItsMembersSayThatItIs() {
        final AeronConfig config = AeronConfig.of(7, 1, Map.of(0, FIRST, 1, SECOND), DATA);
        assertEquals(SECOND, config.bind());
        assertEquals(Map.of(0, FIRST), config.peers());
        assertEquals(Endpoint.parse("0.0.0.0:9010"), config.withBind(Endpoint.parse("0.0.0.0:9010")).bind());
    }

    @Test
    void aCopyDiffersInWhatWasSetAlone() {
        final AeronConfig all = AeronConfig.builder(7, 1, Map.of(0, FIRST, 1, SECOND), DATA)
            .directoryBase(Path.of("base")).profile(Profile.SMALL).faults(new LinkFaults(1)).insecure(true).build();
        assertEquals(all, all.toBuilder().build());
        final Endpoint elsewhere = Endpoint.parse("0.0.0.0:9010");
        assertEquals(new AeronConfig(7, 1, elsewhere, all.peers(), Path.of("base"), DATA, Optional.of(Profile.SMALL),
            all.faults(), all.advertised(), Optional.empty(), true, AeronConfig.DEFAULT_MTU, true),
            all.withBind(elsewhere));
        assertEquals(all, all.withBind(elsewhere).withBind(SECOND).withDirectoryBase(Path.of("base"))
            .withProfile(Profile.SMALL).withFaults(all.faults().orElseThrow()));
    }

    @Test
    void udpOffloadIsOnUntilItIsTurnedOff() {
        final AeronConfig config = AeronConfig.of(7, 1, Map.of(0, FIRST, 1, SECOND), DATA);
        assertTrue(config.udpOffload());
        assertFalse(config.toBuilder().udpOffload(false).build().withProfile(Profile.SMALL).udpOffload());
    }

    @Test
    void peersAreToldWhereTheMembersSayThatANodeIs() {
        final Endpoint everywhere = Endpoint.parse("0.0.0.0:9010");
        final AeronConfig.Builder builder = AeronConfig.builder(7, 1, Map.of(0, FIRST, 1, SECOND), DATA);
        assertEquals(Optional.empty(), builder.build().advertised(), "where it listens");
        assertEquals(Optional.of(SECOND), builder.bind(everywhere).build().advertised());
        final Endpoint name = Endpoint.parse("node-1.test:9010");
        assertEquals(Optional.of(name), builder.advertised(name).build().toBuilder().build().advertised());
        assertRefused("advertised: peers cannot reach a node at 0.0.0.0:9010",
            () -> builder.bind(SECOND).advertised(everywhere).build());
        assertRefused("advertised: 127.0.0.1:65535 leaves no next",
            () -> builder.advertised(Endpoint.parse("127.0.0.1:65535")).build());
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.1", "255.255.255.255", "::1", "fe80::1"})
    void anAddressIsNumeric(String host) {
        assertTrue(Endpoints.isNumeric(new Endpoint(host, 9_000)));
    }

    /** Of each of these the JDK asks a name server. */
    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.256", "1.2.3.4.5", "10.0.0.1.", "node-1", "beef"})
    void whatANameServerMustKnowIsNot(String host) {
        assertFalse(Endpoints.isNumeric(new Endpoint(host, 9_000)));
    }

    @Test
    void aNodeThatIsNotAMemberIsRefused() {
        assertRefused("node 2 is not among", () -> AeronConfig.of(7, 2, Map.of(0, FIRST, 1, SECOND), DATA));
    }

    @Test
    void twoNodesAtOneAddressAreRefused() {
        assertRefused("already", () -> AeronConfig.of(7, 0, Map.of(0, FIRST, 1, FIRST), DATA));
    }

    @Test
    void aNodeAtTheSecondPortOfAnotherIsRefused() {
        final Endpoint next = Endpoint.parse("127.0.0.1:9001");
        assertRefused("each node takes two", () -> AeronConfig.of(7, 0, Map.of(0, FIRST, 1, next), DATA));
        assertRefused("each node takes two", () -> AeronConfig.of(7, 1, Map.of(0, FIRST, 1, next), DATA));
        assertRefused("each node takes two", () -> AeronConfig.of(7, 2, Map.of(0, FIRST, 1, next, 2, SECOND), DATA));
    }

    @Test
    void aPortWithoutANextOneIsRefused() {
        final Endpoint last = Endpoint.parse("127.0.0.1:65535");
        assertRefused("bind: 127.0.0.1:65535 leaves no next", () -> AeronConfig.of(7, 0, Map.of(0, last), DATA));
        assertRefused("peers: 127.0.0.1:65535 leaves no next",
            () -> AeronConfig.of(7, 0, Map.of(0, FIRST, 1, last), DATA));
        AeronConfig.of(7, 0, Map.of(0, Endpoint.parse("127.0.0.1:65534")), DATA);
    }

    @Test
    void nodeIdsThatNoFrameCanCarryAreRefused() {
        assertRefused("65536", () -> AeronConfig.of(7, 0, Map.of(0, FIRST, 65_536, SECOND), DATA));
        assertRefused("-1", () -> AeronConfig.of(7, -1, Map.of(0, FIRST, -1, SECOND), DATA));
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:9000", "node-0.cluster.local:9000", "[::1]:9000"})
    void endpointsReadBackAsTheyWereWritten(String text) {
        assertEquals(text, Endpoint.parse(text).toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "9000", ":9000", "host", "host:", "host:x", "host:0", "host:65536", "::1:9000",
        "host|mtu=64:9000"})
    void whatIsNoEndpointIsRefused(String text) {
        assertThrows(IllegalArgumentException.class, () -> Endpoint.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a:1,b:2", "a:1, b:2", "a:1 b:2", "a:1;b:2", "[::1]:1,[::1]:2"})
    void aListInOneStringIsCalledAList(String text) {
        assertEquals("address: one host:port, not the list '" + text + "'; give each address as a string of its own",
            assertThrows(IllegalArgumentException.class, () -> Endpoint.parse(text)).getMessage());
    }

    private static void assertRefused(String why, Runnable construction) {
        final String message = assertThrows(IllegalArgumentException.class, construction::run).getMessage();
        assertTrue(message.contains(why), message);
    }
}
