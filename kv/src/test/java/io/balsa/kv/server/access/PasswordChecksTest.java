package io.balsa.kv.server.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.TimeoutException;

import io.balsa.kv.ManualClock;
import io.balsa.kv.server.GuardedNodes;
import io.balsa.kv.store.Passwords;
import org.junit.jupiter.api.Test;

/** Keeps stored passwords valid. */
class PasswordChecksTest {
    @Test
    void theHashIsThatOfOtherImplementations() throws TimeoutException {
        final PasswordChecks checks = new PasswordChecks(GuardedNodes.CHEAP, new SecureRandom());
        // Python: hashlib.pbkdf2_hmac('sha256', 'pässword'.encode(), b'\x01' * 16, 1000)
        assertEquals("7f58c2590d259aecc7ae1b8d8271cb1b3c7d2b9c6ffaee7f9bec66225bae3e4d",
            checks.hash(new Passwords(1_000, "01".repeat(16), List.of()), "pässword",
                ManualClock.patientDeadlineNs()));
        assertNotEquals(checks.salted(Passwords.NONE).salt(), checks.salted(Passwords.NONE).salt());
    }
}
