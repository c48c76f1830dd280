package io.balsa.client.internal.caller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.Result;
import org.junit.jupiter.api.Test;

class KnownPortsTest {
    private static final Endpoint FIRST = new Endpoint("n", 1);
    private static final Endpoint SECOND = new Endpoint("n", 2);

    @Test
    void aPortThatFallsSilentIsNotAwakeUntilItAnswersAgain() {
        final KnownPorts ports =
            new KnownPorts(new PortAddresses(List.of(FIRST, SECOND), List::of), new SharedPorts(() -> 0));
        ports.onHeard(FIRST, 1);
        assertTrue(ports.isAwake(FIRST, 2));

        ports.onLeft(FIRST, 2, SECOND, 3);
        assertFalse(ports.isAwake(FIRST, 4));

        ports.onHeard(FIRST, 5);
        assertTrue(ports.isAwake(FIRST, 6));
    }

    @Test
    void aHintToALeaderThatHasJustBeenSilentIsNotFollowed() {
        final KnownPorts ports =
            new KnownPorts(new PortAddresses(List.of(FIRST, SECOND), List::of), new SharedPorts(() -> 0));
        final PortAnswer hint = new PortAnswer(Result.elsewhere("it follows"), 1, 300, PortAnswer.Role.FOLLOWS, "n:1");
        ports.onLeft(FIRST, 1, SECOND, 2);
        assertEquals(Optional.empty(), ports.onMember(SECOND, hint, 3));
        assertEquals(Optional.of(FIRST), ports.onMember(SECOND, hint, 3 + 2 * ports.electionTimeoutNs()));
    }
}
