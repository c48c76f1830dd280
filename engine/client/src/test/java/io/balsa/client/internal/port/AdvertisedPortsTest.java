package io.balsa.client.internal.port;

import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;

import io.balsa.client.internal.message.PortList;
import io.balsa.client.internal.message.Result;
import org.junit.jupiter.api.Test;

class AdvertisedPortsTest {
    @Test
    void anOlderClientAndAFullAnswerGetNoList() {
        final AdvertisedPorts advertised = new AdvertisedPorts(() -> List.of("a:1"));
        assertFalse(advertised.newsFor(PortList.NONE, true, Result.done(0, new byte[0])).isPresent());
        assertFalse(advertised.newsFor(PortList.UNKNOWN, true, Result.done(0, new byte[Result.MAX_BODY])).isPresent());
    }
}
