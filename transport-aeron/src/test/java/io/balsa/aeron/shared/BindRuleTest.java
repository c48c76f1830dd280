package io.balsa.aeron.shared;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Map;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BindRuleTest {
    private static final String KEY = "A".repeat(43) + "=";

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.1.1", "::1", "::ffff:127.0.0.1", "localhost"})
    void loopbackNeedsNothing(String host) {
        assertDoesNotThrow(() -> BindRule.check(bound(host).build()));
    }

    /** The JDK calls {@code ::x} unknown without asking a name server. */
    @ParameterizedTest
    @CsvSource({"0.0.0.0, is beyond loopback", "::, is beyond loopback", "0:0:0:0:0:0:0:0, is beyond loopback",
        "192.0.2.1, is beyond loopback", "2001:db8::1, is beyond loopback", "::x, the name is unknown"})
    void anyOtherAddressNeedsAKeyOrTheOptOut(String host, String reason) {
        final String message =
            assertThrows(IllegalArgumentException.class, () -> BindRule.check(bound(host).build())).getMessage();
        assertTrue(message.contains(reason) && message.matches(".*keygen.*insecure\\(true\\).*"), message);

        BindRule.check(bound(host).insecure(true).build());
        BindRule.check(bound(host).clusterKey(ClusterKey.parse(KEY)).build());
        BindRule.check(bound(host).clusterKey(ClusterKey.parse("none," + KEY)).build());
    }

    /** The peers and the advertised address are beyond loopback, and must not count. */
    private static AeronConfig.Builder bound(String host) {
        final Map<Integer, Endpoint> members =
            Map.of(0, new Endpoint("192.0.2.8", 9_000), 1, new Endpoint("192.0.2.9", 9_000));
        return AeronConfig.builder(1, 0, members, Path.of("unused")).bind(new Endpoint(host, 9_000));
    }
}
