package io.balsa.kv.server.forward;

import static io.balsa.kv.server.forward.ConnectPace.INTERVAL_NS;
import static io.balsa.kv.server.forward.ConnectPace.MAX_TURN_NS;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.net.SocketTimeoutException;

import io.balsa.kv.resp.HostPort;
import org.junit.jupiter.api.Test;

final class ConnectPaceTest {
    private static final HostPort LEADER = HostPort.parse("127.0.0.1:7400");

    private final IOException timeout = new IOException(new SocketTimeoutException());
    private final ConnectPace pace = new ConnectPace();

    @Test
    void oneAttemptRunsAtATimeUntilItHangsOrSucceeds() throws IOException {
        final ConnectPace.Attempt earlier = begin(0);
        pace.failed(begin(0), timeout, INTERVAL_NS);
        begin(INTERVAL_NS);
        pace.failed(earlier, timeout, 2 * INTERVAL_NS);
        final long hungNs = INTERVAL_NS + MAX_TURN_NS;
        assertThrows(IOException.class, () -> begin(hungNs - 1));
        begin(hungNs);
        assertThrows(IOException.class, () -> begin(hungNs));
        pace.reached(LEADER);
        assertDoesNotThrow(() -> begin(hungNs));
    }

    @Test
    void aCallerThatRanOutOfTimeDelaysNoOther() throws IOException {
        pace.failed(begin(0), timeout, 1);
        assertDoesNotThrow(() -> begin(1));
    }

    private ConnectPace.Attempt begin(long nowNs) throws IOException {
        return pace.begin(LEADER, 1, nowNs);
    }
}
