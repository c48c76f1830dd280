package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.raft.spi.Membership;
import org.junit.jupiter.api.Test;

class StatusTextTest {
    @Test
    void clientsSeeOnlyTheBeginningOfAStoreId() {
        assertEquals("012345", StatusText.shortened(0x0123_4567_89AB_CDEFL));
        assertEquals("", StatusText.shortened(Membership.ANY_STORE));
    }
}
