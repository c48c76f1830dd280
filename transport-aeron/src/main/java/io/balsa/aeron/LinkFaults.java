package io.balsa.aeron;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;

import org.jspecify.annotations.NullMarked;

/**
 * Loses datagrams on their way out, per peer and at run time, beneath Aeron's own repair: for tests of what a bad
 * network does to a real node. To cut a link in both directions, both ends lose what they send to each other.
 *
 * <p>Rates may be set from any thread and act from the next datagram on.
 */
@NullMarked
public final class LinkFaults {
    private final Map<Integer, Double> lossByPeer = new ConcurrentHashMap<>();
    private final Map<InetSocketAddress, Integer> peerByAddress = new ConcurrentHashMap<>();
    private final SplittableRandom random;

    /**
     * Creates faults that drop nothing until {@link #loseTo} is called.
     *
     * @param seed the random seed; which datagrams are dropped also depends on the network's timing
     */
    public LinkFaults(long seed) {
        random = new SplittableRandom(seed);
    }

    /**
     * Sets the loss rate of datagrams to one peer.
     *
     * @param peer  a node id
     * @param share the fraction that is dropped: 0 heals the link, 1 cuts it
     */
    public void loseTo(int peer, double share) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("share: 0 to 1, not " + share);
        }
        lossByPeer.put(peer, share);
    }

    /** Makes the loss rate of {@code peer} apply to {@code addresses}, besides its former addresses. */
    void locate(int peer, List<InetSocketAddress> addresses) {
        addresses.forEach(address -> peerByAddress.put(address, peer));
    }

    /** Decides at random whether to drop the next datagram to {@code address}. Only the loop thread may call this. */
    boolean losesNext(InetSocketAddress address) {
        final Integer peer = peerByAddress.get(address);
        final double share = peer == null ? 0 : lossByPeer.getOrDefault(peer, 0.0);
        return share > 0 && random.nextDouble() < share;
    }
}
