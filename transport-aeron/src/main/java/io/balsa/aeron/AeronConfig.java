package io.balsa.aeron;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

import io.balsa.aeron.internal.Endpoints;
import org.jspecify.annotations.NullMarked;

/**
 * Holds the addresses of a node and its peers, and the location of its buffers. The constructor checks every bound.
 * {@link AeronTransport#open} checks what depends on the host: free ports, memory and socket buffers.
 *
 * @param clusterId     tells the buffers of different clusters on one host apart. With a cluster key, a node also
 *                      refuses to send to a port of another cluster
 * @param nodeId        this node, 0 to 65535
 * @param bind          where this node receives, on this port and, for snapshots, the next; may differ from what peers
 *                      are told, {@code 0.0.0.0} for instance
 * @param peers         all other members by node id, at the addresses they advertise; each also uses the next port.
 *                      There are 0 to 62. More may be added while the node runs
 * @param directoryBase a directory in memory that will hold the driver's folder, see {@link #defaultDirectoryBase()}
 * @param dataDirectory the node's own directory on disk: buffers go there when {@code directoryBase} lacks room,
 *                      at the start or later
 * @param profile       how much memory to use; empty to choose at start by what the host grants
 * @param faults        lets tests lose frames; empty in production
 * @param advertised    where new peers are told to find this node; empty where that is {@code bind}. A node that
 *                      listens on all of its host and says nothing here is found at the address from which it speaks to
 *                      the others
 * @param clusterKey    encrypts every datagram; if empty, {@code bind} must be on loopback or {@code insecure} be set
 * @param insecure      whether a node without a key may bind beyond loopback, and trust every host that reaches it
 * @param mtu           the longest IP packet that this node sends to another host, 576 to 65535; longer ones cost less
 *                      processor time, up to about 8 KiB. Every path to a peer must carry it
 * @param udpOffload    whether one system call may send or read a run of datagrams between hosts, by Linux's
 *                      {@code UDP_SEGMENT} and {@code UDP_GRO}; the packets on the network are the same
 */
@NullMarked
public record AeronConfig(long clusterId, int nodeId, Endpoint bind, SortedMap<Integer, Endpoint> peers,
                          Path directoryBase, Path dataDirectory, Optional<Profile> profile,
                          Optional<LinkFaults> faults, Optional<Endpoint> advertised,
                          Optional<ClusterKey> clusterKey, boolean insecure, int mtu, boolean udpOffload) {
    /** The default MTU in bytes: the minimum that IPv6 guarantees, which tunnels and overlays also carry. */
    public static final int DEFAULT_MTU = 1280;
    private static final int MIN_MTU = 576;
    private static final int MAX_MTU = 65_535;
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final int MAX_NODE_ID = 0xFFFF;
    private static final int MAX_PEERS = 62;
    private static final int LAST_PORT = 65_535;

    public AeronConfig {
        peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        require(nodeId >= 0 && nodeId <= MAX_NODE_ID, "nodeId: 0 to 65535, not " + nodeId);
        require(peers.size() <= MAX_PEERS, "peers: at most " + MAX_PEERS + ", not " + peers.size());
        require(!peers.containsKey(nodeId), "peers: node " + nodeId + " is this node, name only the others");
        require(peers.isEmpty() || (peers.firstKey() >= 0 && peers.lastKey() <= MAX_NODE_ID),
            "peers: node ids are 0 to 65535, not " + peers.keySet());
        require(mtu >= MIN_MTU && mtu <= MAX_MTU, "mtu: 576 to 65535 bytes, not " + mtu);
        requireTwoPorts("bind", bind);
        advertised.ifPresent(AeronConfig::requireReachable);
        final Set<Endpoint> taken = new HashSet<>(Set.of(bind, Endpoints.forSnapshots(bind)));
        for (Map.Entry<Integer, Endpoint> peer : peers.entrySet()) {
            final Endpoint first = peer.getValue();
            requireTwoPorts("peers", first);
            require(taken.add(first) && taken.add(Endpoints.forSnapshots(first)),
                "peers: node " + peer.getKey() + " is at "
                    + first + ", and another node has that port or the next one already; each node takes two");
        }
    }

    /**
     * Returns the default configuration for node {@code nodeId} of {@code members}. The node binds the address that it
     * advertises.
     *
     * @param members all nodes of the cluster, this one among them
     */
    public static AeronConfig of(long clusterId, int nodeId, Map<Integer, Endpoint> members, Path dataDirectory) {
        return builder(clusterId, nodeId, members, dataDirectory).build();
    }

    /**
     * Returns a builder that holds the defaults for node {@code nodeId} of {@code members}.
     *
     * @param members all nodes of the cluster, this one among them
     */
    public static Builder builder(long clusterId, int nodeId, Map<Integer, Endpoint> members, Path dataDirectory) {
        final SortedMap<Integer, Endpoint> peers = new TreeMap<>(members);
        final Endpoint own = peers.remove(nodeId);
        if (own == null) {
            throw new IllegalArgumentException("members: node " + nodeId + " is not among " + members.keySet());
        }
        final Builder builder = new Builder(clusterId, nodeId, peers, dataDirectory, own, defaultDirectoryBase());
        return Endpoints.isWildcard(own) ? builder : builder.advertised(own);
    }

    /** Returns a builder that holds this configuration. */
    public Builder toBuilder() {
        final Builder builder = new Builder(clusterId, nodeId, peers, dataDirectory, bind, directoryBase);
        profile.ifPresent(builder::profile);
        faults.ifPresent(builder::faults);
        advertised.ifPresent(builder::advertised);
        clusterKey.ifPresent(builder::clusterKey);
        return builder.insecure(insecure).mtu(mtu).udpOffload(udpOffload);
    }

    /** Returns {@code /dev/shm} if it is writable, and otherwise the directory for temporary files. */
    public static Path defaultDirectoryBase() {
        return Files.isWritable(SHARED_MEMORY) ? SHARED_MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    }

    /** Returns this configuration with another address to receive on. */
    public AeronConfig withBind(Endpoint bind) {
        return toBuilder().bind(bind).build();
    }

    /** Returns this configuration with another place for the buffers. */
    public AeronConfig withDirectoryBase(Path directoryBase) {
        return toBuilder().directoryBase(directoryBase).build();
    }

    /** Returns this configuration with a fixed profile of memory. */
    public AeronConfig withProfile(Profile profile) {
        return toBuilder().profile(profile).build();
    }

    /** Returns this configuration with faults for a test. */
    public AeronConfig withFaults(LinkFaults faults) {
        return toBuilder().faults(faults).build();
    }

    /**
     * Parses and validates the address of peer {@code id}, which need not be among {@link #peers}.
     *
     * @throws IllegalArgumentException when the address is invalid, or {@code id} is out of range or this node's own
     */
    Endpoint peerAt(int id, String address) {
        require(id >= 0 && id <= MAX_NODE_ID && id != nodeId, "node " + id + " is no peer of node " + nodeId);
        final Endpoint first = Endpoint.parse(address);
        requireTwoPorts("node " + id, first);
        return first;
    }

    /** Rejects a wildcard address, and a port that leaves no next port. It does not probe the network. */
    private static void requireReachable(Endpoint advertised) {
        requireTwoPorts("advertised", advertised);
        require(!Endpoints.isWildcard(advertised), "advertised: peers cannot reach a node at " + advertised
            + ", give an address of this host");
    }

    /** Rejects the port 65535, which leaves no next port for snapshots. The message begins with {@code what}. */
    private static void requireTwoPorts(String what, Endpoint first) {
        require(first.port() < LAST_PORT,
            what + ": " + first + " leaves no next port for snapshots, choose a lower one");
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /**
     * Builds a configuration for the node and the peers that it was made for. Each setter sets the component of its
     * name; {@link AeronConfig} describes them all.
     */
    public static final class Builder {
        private final long clusterId;
        private final int nodeId;
        private final SortedMap<Integer, Endpoint> peers;
        private final Path dataDirectory;
        private Endpoint bind;
        private Path directoryBase;
        private Optional<Profile> profile = Optional.empty();
        private Optional<LinkFaults> faults = Optional.empty();
        private Optional<Endpoint> advertised = Optional.empty();
        private Optional<ClusterKey> clusterKey = Optional.empty();
        private boolean insecure;
        private int mtu = DEFAULT_MTU;
        private boolean udpOffload = true;

        private Builder(long clusterId, int nodeId, SortedMap<Integer, Endpoint> peers, Path dataDirectory,
                        Endpoint bind, Path directoryBase) {
            this.clusterId = clusterId;
            this.nodeId = nodeId;
            this.peers = peers;
            this.dataDirectory = dataDirectory;
            this.bind = bind;
            this.directoryBase = directoryBase;
        }

        /** Sets where this node receives, if that differs from what its peers are told. */
        public Builder bind(Endpoint bind) {
            this.bind = bind;
            return this;
        }

        /** Sets the directory, normally in shared memory, in which the media driver creates its own folder. */
        public Builder directoryBase(Path directoryBase) {
            this.directoryBase = directoryBase;
            return this;
        }

        /** Sets how much memory the buffers may take; by default the start chooses by what the host grants. */
        public Builder profile(Profile profile) {
            this.profile = Optional.of(profile);
            return this;
        }

        /** Lets a test lose frames. */
        public Builder faults(LinkFaults faults) {
            this.faults = Optional.of(faults);
            return this;
        }

        /** Sets the key that encrypts and authenticates datagrams. A node needs it to bind beyond loopback. */
        public Builder clusterKey(ClusterKey clusterKey) {
            this.clusterKey = Optional.of(clusterKey);
            return this;
        }

        /** Sets whether a node without a key may bind beyond loopback. It then trusts every host that reaches it. */
        public Builder insecure(boolean insecure) {
            this.insecure = insecure;
            return this;
        }

        /** Sets the length of the longest IP packet that this node sends to another host, 576 to 65,535. */
        public Builder mtu(int mtu) {
            this.mtu = mtu;
            return this;
        }

        /** Sets whether one system call may send or read a run of datagrams between hosts; by default it may. */
        public Builder udpOffload(boolean udpOffload) {
            this.udpOffload = udpOffload;
            return this;
        }

        /** Sets the address that new peers are given for this node. The default is its address among the members. */
        public Builder advertised(Endpoint advertised) {
            this.advertised = Optional.of(advertised);
            return this;
        }

        /**
         * Returns the configuration.
         *
         * @throws IllegalArgumentException when a value is out of its bounds or does not fit another
         */
        public AeronConfig build() {
            return new AeronConfig(clusterId, nodeId, bind, peers, directoryBase, dataDirectory, profile, faults,
                advertised.filter(address -> !address.equals(bind)), clusterKey, insecure, mtu, udpOffload);
        }
    }
}
