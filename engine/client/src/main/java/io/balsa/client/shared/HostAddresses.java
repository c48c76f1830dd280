package io.balsa.client.shared;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

import io.balsa.aeron.Endpoint;

/** Keeps all addresses of the hosts that clients ask. A name server may take seconds, so no caller waits for it. */
public final class HostAddresses {
    /** A name that is asked for is looked up again after this long. The JVM's own cache spares the name server. */
    public static final long FRESH_NS = 1_000_000_000;

    private static final int MAX_HOSTS = 1024;
    private static final int MAX_ADDRESSES = 128;

    private final NameService names;
    private final Executor threads;
    private final LongSupplier clock;
    private final SequencedMap<String, Host> hosts = new LinkedHashMap<>(16, 0.75f, true);

    /** As {@link InetAddress#getAllByName}. */
    @FunctionalInterface
    public interface NameService {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    private static final class Host {
        final CompletableFuture<Host> lookedUp = new CompletableFuture<>();
        volatile List<String> addresses;
        volatile long dueNs;
        volatile boolean isUnderWay;

        Host(String name, long nowNs) {
            addresses = List.of(name);
            dueNs = nowNs;
        }

        List<Endpoint> at(int port) {
            return addresses.stream().map(address -> new Endpoint(address, port)).toList();
        }
    }

    public HostAddresses(NameService names, Executor threads, LongSupplier clock) {
        this.names = names;
        this.threads = threads;
        this.clock = clock;
    }

    /** Returns the port at each address of its host, or the port itself while none is known. */
    public List<Endpoint> of(Endpoint port) {
        return isNumeric(port) ? List.of(port) : hostOf(port).at(port.port());
    }

    /** Returns the result of {@link #of} once the first look-up of the host has ended, with or without success. */
    public CompletableFuture<List<Endpoint>> resolve(Endpoint port) {
        return isNumeric(port) ? CompletableFuture.completedFuture(List.of(port))
            : hostOf(port).lookedUp.thenApply(host -> host.at(port.port()));
    }

    private static boolean isNumeric(Endpoint port) {
        return port.host().chars().allMatch(letter -> letter == '.' || Character.isDigit(letter));
    }

    private synchronized Host hostOf(Endpoint port) {
        final long nowNs = clock.getAsLong();
        final Host host = hosts.computeIfAbsent(port.host(), name -> new Host(name, nowNs));
        if (hosts.size() > MAX_HOSTS) {
            hosts.pollFirstEntry();
        }
        if (!host.isUnderWay && nowNs - host.dueNs >= 0) {
            host.isUnderWay = true;
            try {
                threads.execute(() -> lookUp(port.host(), host));
            } catch (OutOfMemoryError e) {
                host.isUnderWay = false; // or the name would never be looked up again
                throw e;
            }
        }
        return host;
    }

    private void lookUp(String name, Host host) {
        try {
            final List<String> found =
                Arrays.stream(names.addressesOf(name)).limit(MAX_ADDRESSES).map(InetAddress::getHostAddress).toList();
            // A server that rotates its answers would make a client's round pass over some addresses.
            if (!Set.copyOf(found).equals(Set.copyOf(host.addresses))) {
                host.addresses = found;
            }
        } catch (UnknownHostException | RuntimeException e) {
            // the members may outlast their name server, so the last addresses stay
        } finally {
            host.dueNs = clock.getAsLong() + FRESH_NS;
            host.isUnderWay = false;
            host.lookedUp.complete(host);
        }
    }
}
