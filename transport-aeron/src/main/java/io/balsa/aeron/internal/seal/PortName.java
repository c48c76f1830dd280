package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;

/** Identifies a listening port in a handshake, independently of the address at which it is reached. */
public record PortName(long clusterId, int nodeId, int lane) {
    public static final int RAFT = 1;
    public static final int SNAPSHOTS = 2;
    /** Links have no identity but their key. */
    static final PortName LINK = new PortName(0, 0, 3);
    static final PortName CLIENT_PORT = new PortName(0, 0, 4);
    static final PortName CLIENT = new PortName(0, 0, 5);
    static final PortName UNKNOWN = new PortName(0, 0, 0);

    /** Knows which port belongs at an address. */
    public interface Directory {
        Directory OF_LINKS = between(LINK, LINK);
        Directory OF_CLIENT_PORTS = between(CLIENT_PORT, CLIENT);
        Directory OF_CLIENTS = between(CLIENT, CLIENT_PORT);

        private static Directory between(PortName here, PortName there) {
            return new Directory() {
                @Override
                public PortName own(InetSocketAddress bound) {
                    return here;
                }

                @Override
                public boolean expects(PortName name, InetSocketAddress address) {
                    return name.equals(there);
                }
            };
        }

        /** Names a port of this process. */
        PortName own(InetSocketAddress bound);

        /** Tells whether datagrams to this address are meant for this port. */
        boolean expects(PortName name, InetSocketAddress address);

        /** Tells whether any port is still expected at this address. */
        default boolean uses(InetSocketAddress address) {
            return true;
        }
    }
}
