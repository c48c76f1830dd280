package io.balsa.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;

final class AddressProofsTest {
    private static final InetSocketAddress ONE = address(1);
    private static final InetSocketAddress OTHER = address(2);

    private final AddressProofs proofs = new AddressProofs(new SplittableRandom(1));

    @Test
    void anUnprovedAddressGetsThreeTimesItsBytes() {
        proofs.onReceived(ONE, 40, 0);
        assertFalse(proofs.spend(OTHER, 1));
        assertTrue(proofs.spend(ONE, 100));
        assertFalse(proofs.spend(ONE, 21));
        assertTrue(proofs.spend(ONE, 20));
    }

    @Test
    void aTokenProvesOnlyTheAddressThatGotIt() {
        proofs.onReceived(OTHER, 40, 0);
        proofs.onToken(OTHER, prove(ONE));
        assertTrue(proofs.spend(ONE, 1 << 20));
        assertFalse(proofs.spend(OTHER, 1 << 20));
    }

    @Test
    void anAddressNeedsAnotherTokenAfterASilence() {
        final long token = prove(ONE);
        proofs.onReceived(ONE, 40, AddressProofs.IDLE_NS + 1);
        proofs.onToken(ONE, token);
        assertFalse(proofs.spend(ONE, 1 << 20));
    }

    @Test
    void theAddressThatWasUsedLongestAgoIsForgotten() {
        prove(ONE);
        prove(OTHER);
        for (int port = 3; port <= AddressProofs.MAX_ADDRESSES + 1; port++) {
            proofs.onReceived(address(port), 40, 0);
            assertTrue(proofs.spend(ONE, 1_000));
        }
        assertFalse(proofs.spend(OTHER, 1));
    }

    private long prove(InetSocketAddress address) {
        proofs.onReceived(address, 40, 0);
        final long token = proofs.dueChallenge(address, 0).orElseThrow();
        proofs.onToken(address, token);
        return token;
    }

    private static InetSocketAddress address(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
