package io.balsa.aeron.internal.seal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DropsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cluster | UNSEALED  | a remote client must call a client port instead
        cluster | WRONG_KEY | a remote client must call a client port instead
        client  | UNSEALED  | give it the key
        client  | WRONG_KEY | list the client's key at the port
        """)
    void theRemedyForAClientFitsThePortThatItCalled(String kind, DropReason reason, String remedy) {
        final List<String> log = new ArrayList<>();

        new Drops(kind, "test", log::add).add(reason, new InetSocketAddress(InetAddress.getLoopbackAddress(), 9000));

        assertEquals(1, log.size());
        assertTrue(log.getFirst().endsWith(remedy), log::toString);
    }
}
