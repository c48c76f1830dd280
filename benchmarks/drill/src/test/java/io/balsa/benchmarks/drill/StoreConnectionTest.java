package io.balsa.benchmarks.drill;

import static io.balsa.benchmarks.drill.StoreConnection.isRefusal;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import org.junit.jupiter.api.Test;

/** Which errors of the store the drill records as requests without effect. */
class StoreConnectionTest {
    @Test
    void aScriptThatRanOutOfTimeWasRefused() {
        assertTrue(isRefusal(List.of("-ERR the script or transaction has run for too long; nothing was changed")));
        assertTrue(isRefusal(List.of("-UNAVAILABLE no leader")));
    }

    @Test
    void otherErrorsAreNoRefusals() {
        assertFalse(isRefusal(List.of("-ERR syntax error")));
        assertFalse(isRefusal(List.of("-UNKNOWN the leader was lost")));
        assertFalse(isRefusal(List.of("-OOM no room", "OK")), "another command of the transaction has run");
    }
}
