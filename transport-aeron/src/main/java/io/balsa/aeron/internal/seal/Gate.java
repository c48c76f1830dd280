package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * Filters every datagram between one socket and Aeron's driver. With a key, it encrypts outgoing datagrams, and
 * authenticates and decrypts incoming ones. Only the driver's thread uses it.
 */
public interface Gate {
    /**
     * Sends the remaining bytes. They may be lost here as on a network, which Aeron repairs.
     *
     * @return their number, or 0 when the socket did not take them
     */
    int send(ByteBuffer datagram, InetSocketAddress to);

    /**
     * Checks a received datagram, which lies between 0 and the buffer's position, and decrypts it in place if needed.
     *
     * @return true if the buffer now holds a datagram for Aeron between 0 and its position; false if the gate has
     *     dropped or consumed it
     */
    boolean admit(ByteBuffer received, InetSocketAddress from);

    /**
     * Returns whether a handshake has shown that a holder of a key receives at this address. The default is false, for
     * gates that keep no such record.
     */
    default boolean hasProved(InetSocketAddress address) {
        return false;
    }

    /**
     * Returns whether the expected port has answered a handshake of this gate since the last call. The default is
     * false, for gates that begin none.
     */
    default boolean takeProgress() {
        return false;
    }

    /** Notes that datagrams now leave from another source port. */
    default void onNewSocket() {
    }

    /** Writes to the socket. */
    @FunctionalInterface
    interface Wire {
        /** Returns the number of bytes written: all that remain, or 0. */
        int write(ByteBuffer datagram, InetSocketAddress to);
    }

    /** Passes unencrypted datagrams unchanged. It drops and counts those of senders that use a key. */
    record Unsealed(Wire wire, Drops drops) implements Gate {
        @Override
        public int send(ByteBuffer datagram, InetSocketAddress to) {
            return wire.write(datagram, to);
        }

        @Override
        public boolean admit(ByteBuffer received, InetSocketAddress from) {
            if (Envelope.kind(received) == Envelope.UNSEALED) {
                return true;
            }
            drops.add(DropReason.WRONG_KEY, from);
            return false;
        }
    }
}
