package io.balsa.aeron.internal.link;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.aeron.exceptions.RegistrationException;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.driver.EmbeddedAeron;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.raft.spi.TransportException;

/**
 * Holds the streams on the socket of one link: its own, and one for each client key in force. Only the link's thread
 * and the borrower of its {@code DriverLoan} use it.
 */
public final class LinkStreams {
    private static final long OPEN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final EmbeddedAeron aeron;
    private final LinkStream.Listener listener;
    private final String endpoint;
    /** Keeps the socket open, also at a port that has no key at the moment and admits nothing to this stream. */
    private final LinkStream own;
    private final List<LinkStream> all = new ArrayList<>();
    private final Map<ClientSecret, LinkStream> ofKeys = new HashMap<>();

    public LinkStreams(EmbeddedAeron aeron, InetSocketAddress bind, int stream, LinkStream.Listener listener) {
        this.aeron = aeron;
        this.listener = listener;
        final String host = bind.getAddress().getHostAddress();
        endpoint = (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + bind.getPort();
        own = subscribe(stream, ClientGrant.WITHOUT_KEYS);
    }

    /** Runs the driver until the socket is open, and returns its address. */
    public Endpoint awaitSocket() {
        final long deadlineNs = System.nanoTime() + OPEN_TIMEOUT_NS;
        while (true) {
            aeron.invoke(false);
            try {
                final Optional<Endpoint> address = own.address();
                if (address.isPresent()) {
                    return address.get();
                }
            } catch (RegistrationException e) {
                throw new TransportException("cannot listen on UDP " + endpoint + ": " + e.getMessage()
                    + "; stop the process that has the port or choose another one", e);
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new TransportException("the media driver of " + endpoint + " did not answer within 10 s; is this "
                    + "machine overloaded?");
            }
        }
    }

    /** Returns the stream on which this link asks. */
    public LinkStream own() {
        return own;
    }

    /**
     * Makes {@code grants} the only keys in force: revokes each other key and closes its stream, and opens a stream for
     * each new key. Holders of a key that stays keep their sessions, and get its new rights.
     */
    public void admitOnly(Map<ClientSecret, ClientGrant> grants) {
        for (final ClientSecret key : List.copyOf(ofKeys.keySet())) {
            if (!grants.containsKey(key)) {
                aeron.sockets().gates.revoke(key.stream());
                final LinkStream removed = ofKeys.remove(key);
                all.remove(removed);
                removed.close();
            }
        }
        grants.forEach((key, grant) -> {
            if (ofKeys.containsKey(key)) {
                ofKeys.get(key).grant(grant);
            } else {
                aeron.sockets().gates.admit(key.stream(), key.sealSecret());
                ofKeys.put(key, subscribe(key.stream(), grant));
            }
        });
    }

    /** Polls all streams, which pass their whole messages to the listener, and returns the work count. */
    public int poll() {
        int work = 0;
        for (int i = 0; i < all.size(); i++) {
            work += all.get(i).poll();
        }
        return work;
    }

    /** Returns the bytes of all incomplete messages. */
    public long heldBytes() {
        return all.stream().mapToLong(LinkStream::heldBytes).sum();
    }

    /**
     * Creates the stream {@code id}, and adds it to {@code all}. The channel's tag makes the streams share one socket
     * even where the system chooses its port.
     */
    private LinkStream subscribe(int id, ClientGrant grant) {
        final LinkStream stream =
            new LinkStream(aeron, "aeron:udp?endpoint=" + endpoint + "|tags=1", id, grant, listener);
        all.add(stream);
        return stream;
    }
}
