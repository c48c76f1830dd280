package io.balsa.kv.resp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.balsa.aeron.Endpoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the store and the transport read an address alike. */
class HostPortTest {
    @ParameterizedTest
    @CsvSource({"127.0.0.1:7400, 127.0.0.1, 7400", "node_0.balsa.svc.:1, node_0.balsa.svc., 1",
        "[::1]:65535, ::1, 65535", "[fe80::1%eth0]:7400, fe80::1%eth0, 7400", "[h]:007400, h, 7400"})
    void anAddressGivesItsHostAndPort(String text, String host, int port) {
        assertEquals(new HostPort(host, port), HostPort.parse(text));
        assertEquals(new Endpoint(host, port), Endpoint.parse(text));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"fe80::1 | write IPv6 as [address]:port", "a:1,b:2 | not the list",
        "[::1]:1,[::2]:2 | not the list", "[::1] | is not host:port", "[]:1 | is not host:port", "h:65536 | 1 to 65535",
        "h:99999999999 | 1 to 65535", "redis://ann:secret@h:7400 | no URL", "ann:secret@h:7400 | no URL",
        "redis://secret@h | no URL", "redis://h:1/?password=secret | no URL", "a:1,redis://:secret@h:2 | no URL"})
    void otherTextIsRefusedWithoutItsPassword(String text, String advice) {
        final String message = assertThrows(IllegalArgumentException.class, () -> HostPort.parse(text)).getMessage();
        assertEquals(message, assertThrows(IllegalArgumentException.class, () -> Endpoint.parse(text)).getMessage());
        assertTrue(message.contains(advice), message);
        assertFalse(message.contains("secret"), message);
    }

    @Test
    void theAddressOfAHostThatWasGivenInBracketsIsReadBack() {
        final HostPort address = new HostPort("[::1]", 7400);
        assertEquals(address, HostPort.parse(address.toString()));
        final Endpoint endpoint = new Endpoint("[::1]", 7400);
        assertEquals(endpoint, Endpoint.parse(endpoint.toString()));
    }

    @Test
    void aLoginIsRefusedByTheStoreAndStaysReadableInAStoredMembership() {
        assertFalse(assertThrows(IllegalArgumentException.class, () -> HostPort.parse("secret@h:7400")).getMessage()
            .contains("secret"));
        assertEquals(new Endpoint("root@h", 7400), Endpoint.parse("root@h:7400"));
    }
}
