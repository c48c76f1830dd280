package io.balsa.raft.internal.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

class WindowTest {
    private final Window window = new Window(100);

    @Test
    @DisplayName("one message always goes, however long")
    void oneMessageAlwaysGoes() {
        assertTrue(window.hasRoom());
        window.sent(1, 5_000);
        assertFalse(window.hasRoom());
    }

    @Test
    @DisplayName("what the follower holds durably makes room, and only that")
    void whatTheFollowerHoldsMakesRoom() {
        window.sent(3, 60);
        window.sent(5, 60);
        window.advance(2, 5);
        assertFalse(window.hasRoom(), "the first message is not wholly durable over there");
        window.advance(3, 5);
        assertTrue(window.hasRoom());
    }

    @Test
    @DisplayName("an empty message after the last one leaves the window as it is")
    void anEmptyMessageLeavesTheWindowAsItIs() {
        window.sent(3, 100);
        window.advance(0, 3);
        assertFalse(window.hasRoom());
    }

    @Test
    @DisplayName("going back to send again empties it")
    void goingBackEmptiesIt() {
        window.sent(3, 60);
        window.sent(5, 60);
        window.advance(0, 4);
        assertTrue(window.hasRoom());
    }

    @Test
    @DisplayName("a cleared window has room")
    void aClearedWindowHasRoom() {
        window.sent(3, 100);
        window.clear();
        assertTrue(window.hasRoom());
    }

    @Test
    @DisplayName("what the transport still holds is left out, up to a bound")
    void whatTheTransportHoldsIsLeftOut() {
        window.sent(1, 1_000);
        assertFalse(window.hasRoom(900));
        assertTrue(window.hasRoom(901));
        window.sent(2, Window.MAX_UNDELIVERED);
        assertFalse(window.hasRoom(Long.MAX_VALUE));
    }

    @Test
    @DisplayName("it takes any number of messages, and keeps their order when it grows")
    void itGrowsWithTheMessages() {
        final Window wide = new Window(1 << 30);
        for (int i = 1; i <= 10_000; i++) {
            assertTrue(wide.hasRoom());
            wide.sent(i, i);
            assertEquals(i % 3 == 0 ? i / 3 : 0, wide.advance(i / 3, i));
        }
    }
}
