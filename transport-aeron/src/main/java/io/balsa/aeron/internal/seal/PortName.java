package io.balsa.aeron.internal.seal;

import java.net.InetSocketAddress;

/**
 * Identifies a listening port in a handshake, independently of the address at which it is reached.
 *
 * @param lane the kind of port: {@link #RAFT}, {@link #SNAPSHOTS}, or the number of a kind of link
 */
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

        /** Returns a directory that names each own port {@code here}, and expects {@code there} at every address. */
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

        /** Returns the name of this process's port that listens at {@code bound}. */
        PortName own(InetSocketAddress bound);

        /** Returns whether {@code name} is the port that this process expects to answer at {@code address}. */
        boolean expects(PortName name, InetSocketAddress address);

        /** Returns whether any port is still expected at {@code address}. The default is true. */
        default boolean uses(InetSocketAddress address) {
            return true;
        }
    }
}
