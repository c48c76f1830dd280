package io.balsa.raft.shared;

import java.util.Map;
import java.util.Optional;

import io.balsa.raft.spi.Transport;

/**
 * Marks the transport of a hosted member, whose addresses other groups use too. A wrapper of such a transport must
 * implement this interface as well.
 *
 * <p>On any other transport, the engine briefly points a peer's id at the address of a removed or replaced member, to
 * tell it that it is out of the group. On a shared transport it never does.
 */
public interface SharedTransport extends Transport {
    /** Returns the member's access to its host's memory budget, or empty if there is no budget. */
    Optional<MemoryShares.Source> hostMemory();

    /**
     * Returns whether the member that starts with these stored addresses makes a {@link JointMove}, as its host judges
     * it. If so, the member reaches only the hosts that the program has registered, and those that it locates itself.
     */
    boolean beginJointMove(Map<Integer, String> stored);

    /** Returns the {@link #hostMemory} of a shared transport, and empty for any other. */
    static Optional<MemoryShares.Source> hostMemoryOf(Transport transport) {
        return transport instanceof SharedTransport shared ? shared.hostMemory() : Optional.empty();
    }
}
