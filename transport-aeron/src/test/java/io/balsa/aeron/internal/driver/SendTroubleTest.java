package io.balsa.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.aeron.driver.media.UdpChannelTransport;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class SendTroubleTest {
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private final List<String> told = new ArrayList<>();
    private final SendTrouble trouble = new SendTrouble(told::add);

    @Test
    @DisplayName("a datagram that the system refuses is told with its reason, once for each outage")
    void aRefusedDatagramIsToldOnceForEachOutage() {
        for (int second = 0; second < 3_600; second++) {
            refuse("10.0.0.2", 9_000 + second, second);
        }
        assertEquals(List.of("this machine does not send to /10.0.0.2:9000, cause: java.io.IOException: Operation not "
            + "permitted; the peer there hears nothing. Check routes and firewall"), told);
        refuse("10.0.0.2", 9_000, 3_660);
        assertEquals(2, told.size());
    }

    @Test
    @DisplayName("each host is named, up to a bound")
    void eachHostIsNamedUpToABound() {
        for (int host = 1; host < 200; host++) {
            refuse("fd00::" + host, 9_000, 0);
        }
        assertEquals(SendTrouble.MAX_HOSTS, told.size());
    }

    private void refuse(String host, int port, int second) {
        UdpChannelTransport.onSendError(new IOException("Operation not permitted"), new InetSocketAddress(host, port),
            trouble::onError);
        trouble.look(second * SECOND_NS);
    }

    @Test
    @DisplayName("other errors are not told")
    void otherErrorsAreNotTold() {
        trouble.onError(new IllegalStateException());
        trouble.look(0);
        assertEquals(List.of(), told);
    }
}
