package io.balsa.aeron.shared;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.Profile;
import io.balsa.aeron.SealStatus;
import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.TransportThreads;
import io.balsa.aeron.internal.address.AddressLookup;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.SocketBuffers;
import io.balsa.aeron.internal.driver.ConnectionCap;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.internal.driver.NetworkStart;
import io.balsa.aeron.internal.link.KeyWatch;
import io.balsa.aeron.internal.link.LinkDirectory;
import io.balsa.aeron.internal.link.LinkLimits;
import io.balsa.aeron.internal.link.LinkLoop;
import io.balsa.aeron.internal.link.LinkRole;
import io.balsa.aeron.internal.link.PendingAnswer;
import io.balsa.raft.spi.TransportException;
import org.jspecify.annotations.NullMarked;

/**
 * Carries requests and answers over Aeron UDP outside Raft, such as those between workers and a service. Each link has
 * an address, a media driver and one platform thread of its own; it may ask any other link, and answers if it was given
 * a handler. An answer returns to the address that its question came from, so an asker may be behind a firewall or NAT.
 *
 * <p>A question may be lost, and so may its answer; then the asker's time runs out, and it may ask again: handlers must
 * tolerate duplicates. The link itself delivers a question once at most. Questions of one link to another keep their
 * order while the connection lasts. A link without a {@link ClusterKey} trusts every host that reaches its port.
 *
 * <p>{@link #openForClients} and {@link #openAsClient} connect processes that do not share the cluster's key: each
 * client has a {@link ClientKey}, and the port's handler learns what that key allows.
 *
 * <p>A link keeps its buffers in a private folder in its {@code base}. If that is
 * {@link AeronConfig#defaultDirectoryBase()}, buffers that find no room there go to a private folder in
 * {@code java.io.tmpdir}. Any other base is the link's only place.
 */
@NullMarked
public final class RequestLink implements AutoCloseable {
    /** The longest question or answer in bytes. */
    public static final int MAX_MESSAGE = LinkLimits.MAX_MESSAGE;
    /** The port number that makes {@link #open} choose any free port. */
    public static final int ANY_PORT = 0;
    /**
     * The host for a link that only asks. Answers return to the sockets of its questions, from any host. The JDK
     * chooses it, since a machine may have IPv6 alone.
     */
    public static final String LOOPBACK = InetAddress.getLoopbackAddress().getHostAddress();
    /** The bytes that the buffers of all clients may take at a port, unless it is given another bound. */
    public static final long DEFAULT_BUFFER_BYTES = LinkLimits.DEFAULT_BUFFER_BYTES;

    private final LinkLoop loop;

    private RequestLink(LinkLoop loop) {
        this.loop = loop;
    }

    /**
     * Opens a link without a cluster key and starts its thread.
     *
     * @param host      an address of this host to receive on
     * @param port      a UDP port, or {@link #ANY_PORT}
     * @param base      a directory in memory that will hold the driver's folder, see
     *                  {@link AeronConfig#defaultDirectoryBase()}
     * @param handler   answers requests; {@link RequestHandler#NONE} for a link that only asks
     * @throws TransportException when the port is in use, or the buffers find no room
     */
    public static RequestLink open(String host, int port, Path base, RequestHandler handler) {
        return open(host, port, base, Optional.empty(), handler);
    }

    /** Opens a link as {@link #open(String, int, Path, RequestHandler)} does; a key encrypts its datagrams. */
    public static RequestLink open(String host, int port, Path base, Optional<ClusterKey> key, RequestHandler handler) {
        return open(host, port, base, key, InetAddress::getByName, handler);
    }

    public static RequestLink open(String host, int port, Path base, Optional<ClusterKey> key,
                                   AddressLookup.NameService names, RequestHandler handler) {
        return open(host, port, base, key, names, EmbeddedAeron.Tuning.NONE, handler);
    }

    public static RequestLink open(String host, int port, Path base, Optional<ClusterKey> key,
                                   AddressLookup.NameService names, EmbeddedAeron.Tuning tuning,
                                   RequestHandler handler) {
        return open(host, port, base, LinkRole.inCluster(key, handler), names, tuning);
    }

    /**
     * Opens a client port, which answers links from {@link #openAsClient} and asks none. It serves 256 clients at once,
     * and further ones get no answer. It drops the answers for a client that is 12 MiB behind, and long messages while
     * all clients together hold 64 MiB.
     *
     * @param keys the accepted keys; without them the host must be a loopback address, and every client may do all
     * @throws IllegalArgumentException when other hosts could reach a port without keys
     * @throws TransportException       when the port is in use, or the buffers find no room
     */
    public static RequestLink openForClients(String host, int port, Path base, Optional<ClientKeys> keys,
                                             ClientHandler handler) {
        return openForClients(host, port, base, DEFAULT_BUFFER_BYTES, keys, handler);
    }

    /**
     * Opens a client port whose clients' buffers take at most {@code maxBufferBytes} in {@code base}. The buffers also
     * leave half of the space that is free there now, up to 128 MiB. A client gets no answer if it would exceed these
     * bounds, or if no directory has room for it.
     *
     * @throws IllegalArgumentException when {@code maxBufferBytes} is too small for one client
     * @see #openForClients(String, int, Path, Optional, ClientHandler)
     */
    public static RequestLink openForClients(String host, int port, Path base, long maxBufferBytes,
                                             Optional<ClientKeys> keys, ClientHandler handler) {
        final LinkLimits limits = LinkLimits.OF_CLIENTS.withBufferBytes(maxBufferBytes);
        final Optional<KeyWatch> watch = keys.map(list -> list.watch(TransportThreads.UNNAMED::warn));
        return open(host, port, base, LinkRole.port(watch, limits, handler), InetAddress::getByName,
            EmbeddedAeron.Tuning.NONE);
    }

    /**
     * Opens a link that asks client ports, on any host. A port that lacks the key gives no answer.
     *
     * @param host where the link listens, on any free port; {@link #LOOPBACK} serves for all ports
     * @param key  empty for ports without keys
     * @throws TransportException when the buffers find no room
     */
    public static RequestLink openAsClient(String host, Path base, Optional<ClientKey> key) {
        return openAsClient(host, base, key, EmbeddedAeron.Tuning.NONE);
    }

    /** Opens a client's link, whose term buffers grow no larger than a client port accepts. */
    public static RequestLink openAsClient(String host, Path base, Optional<ClientKey> key,
                                           EmbeddedAeron.Tuning tuning) {
        final LinkRole role = LinkRole.client(key.map(ClientKey::text).map(ClientSecret::ofText));
        final RequestLink link = open(host, ANY_PORT, base, role, InetAddress::getByName, tuning);
        link.loop.limitTermLength(ConnectionCap.MAX_TERM_LENGTH);
        return link;
    }

    /**
     * Resolves {@code host}, claims a folder in {@code base}, and opens a link with {@code role} there. It refuses a
     * client port without keys unless {@code host} is a loopback address.
     */
    public static RequestLink open(String host, int port, Path base, LinkRole role, AddressLookup.NameService names,
                                   EmbeddedAeron.Tuning tuning) {
        LibraryVersions.require();
        return NetworkStart.run(port == ANY_PORT ? host : host + ":" + port,
            () -> bind(host, port, base, role, names, tuning));
    }

    private static RequestLink bind(String host, int port, Path base, LinkRole role, AddressLookup.NameService names,
                                    EmbeddedAeron.Tuning tuning) {
        final Endpoint bind = port == ANY_PORT ? SocketBuffers.freePort(host) : new Endpoint(host, port);
        final InetAddress address = AddressLookup.ask(bind, names)
            .orElseThrow(() -> new TransportException(
                "cannot listen on UDP " + bind + ": the name is unknown; bind a numeric address of "
                    + "this host"))
            .getAddress();
        if (role.isPort() && role.keys().isEmpty() && !address.isLoopbackAddress()) {
            throw new IllegalArgumentException("the client port at " + host + " has no keys, so every host that "
                + "reaches it could do all; give it client keys, or bind 127.0.0.1");
        }
        // With port 0 the driver's socket chooses the port. Another process could take one that was chosen here.
        final InetSocketAddress own = new InetSocketAddress(address, port);
        final SocketBuffers granted = SocketBuffers.granted(bind, own, SocketBuffers.WANTED);
        final boolean loopback = tuning.isOnThisHost(address);
        final BufferPlan plan =
            role.isPort() ? BufferPlan.of(Profile.SMALL, 0, granted, loopback) : BufferPlan.ofAsker(granted, loopback);
        final LinkDirectory directory = LinkDirectory.claim(base);
        try {
            return new RequestLink(LinkLoop.start(directory, role, plan, own, names, tuning));
        } catch (RuntimeException | Error e) {
            directory.close();
            throw e;
        }
    }

    /** Returns the address at which this link receives requests. */
    public Endpoint address() {
        return loop.address();
    }

    /** Returns the key's fingerprints and the counts of dropped datagrams. Any thread may call this. */
    public SealStatus sealStatus() {
        return loop.sealStatus();
    }

    /** Returns how many links this one has lately sent to, or 0 once it has stopped. Any thread may call this. */
    public int peerCount() {
        return loop.peerCount();
    }

    /** Returns the bytes held by messages that wait to be sent. Any thread may call this. */
    public long queuedBytes() {
        return loop.queuedBytes();
    }

    /** Returns a one-line reason if an error has stopped this link, and otherwise empty. */
    public Optional<String> failure() {
        return loop.failure();
    }

    /**
     * Sends a request to the link at {@code whom}. The bytes of {@code question} must not change before the answer
     * arrives. The link drops the unsent part of a question that is cancelled or times out, and drops new questions
     * while 256 MiB are queued for {@code whom}. Any thread may call this.
     *
     * @return a future of the answer, which the caller may cancel. It completes on the link's thread, so dependent
     *     actions must be short. It fails with a {@link TransportException} when this link is closed, or with a
     *     {@link TimeoutException}, after which the receiver may still handle the question
     * @throws IllegalArgumentException when {@code question} is longer than {@link #MAX_MESSAGE}
     * @throws IllegalStateException when this link is a client port
     */
    public CompletableFuture<byte[]> ask(Endpoint whom, byte[] question, Duration timeout) {
        return loop.ask(whom, question, timeout);
    }

    /**
     * Returns why the answers of {@code whom} cannot arrive and what to do, or empty if no cause is known. The one
     * known cause is a missing route. Any thread may call this.
     */
    public Optional<String> obstacle(Endpoint whom) {
        return loop.obstacle(whom);
    }

    /**
     * Sets the action that learns when a connected port seems to have closed, as after a crash. This is only a hint,
     * which rests on ICMP: the port's questions stay open, may have run, and may still be answered.
     *
     * @param action takes the address as it was given to {@link #ask}, once for each outage. It runs on the link's
     *               thread, and must neither block nor throw
     */
    public void whenPortCloses(Consumer<Endpoint> action) {
        loop.whenPortCloses(action);
    }

    /**
     * Returns whether a long message, one that travels in several parts, has made progress from or to this link within
     * the last 500 ms. An answer may then be late because the path is narrow, and asking again would delay it further.
     * Any thread may call this.
     */
    public boolean isTransferring() {
        return loop.isTransferring();
    }

    /** Returns whether a long question to {@code whom}, or a long answer from it, is on its way. */
    public boolean isTransferring(Endpoint whom) {
        return loop.isTransferring(whom);
    }

    /**
     * Returns whether a question is queued or, if long, on its way, or its answer is arriving. Asking again would then
     * only send a copy behind it on the same path. It returns false once {@code answer} is done. Any thread may call
     * this.
     *
     * @param answer the future that {@link #ask} returned
     */
    public boolean isInTransit(CompletableFuture<byte[]> answer) {
        return answer instanceof PendingAnswer pending && pending.isInTransit(System.nanoTime());
    }

    /**
     * Stops the link and waits for its thread to end, unless that thread is the caller. Pending questions fail with a
     * {@link TransportException}.
     */
    @Override
    public void close() {
        loop.close();
    }
}
