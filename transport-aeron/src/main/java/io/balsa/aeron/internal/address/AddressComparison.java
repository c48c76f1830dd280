package io.balsa.aeron.internal.address;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.balsa.aeron.Endpoint;
import io.balsa.aeron.internal.Endpoints;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.spi.Transport.AddressMatch;

/**
 * Compares members' addresses by where they lead, without blocking. Text alone would not do: an operator may add a
 * member by its name, while the member announces its numeric address. A name without a timely answer equals only
 * itself, so a broken name server cannot prevent a change of members.
 */
public final class AddressComparison {
    static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(2);
    /** Outlasts the patience by far, so that a caller finds the answers for all members at one time. */
    static final long KEEP_NS = TimeUnit.SECONDS.toNanos(10);
    static final int MAX_NAMES = 256;
    private static final Pattern FOREIGN_CHARACTER = Pattern.compile("[\\s/=,@\\[\\]]");

    private final AddressLookup.NameService names;
    private final Executor threads;
    private final Map<String, CompletableFuture<Optional<InetAddress>>> lookups = new HashMap<>();
    /** When the latest lookup began. All lookups end their wait and expire together, or they could take turns. */
    private long askedNs;

    /** Takes as {@code threads} where to wait for the name service. */
    public AddressComparison(AddressLookup.NameService names, Executor threads) {
        this.names = names;
        this.threads = threads;
    }

    /** Implements {@link io.balsa.raft.spi.Transport#compareAddresses}. */
    public synchronized AddressMatch compare(String wanted, String listed, long nowNs) {
        final Endpoint one = parse(wanted);
        final Endpoint other;
        try {
            other = parse(listed);
        } catch (IllegalArgumentException noAddress) {
            return AddressMatch.DISTINCT;
        }
        final AddressMatch ports = switch (Math.abs(one.port() - other.port())) {
            case 0 -> AddressMatch.SAME;
            case 1 -> AddressMatch.OVERLAPPING;
            default -> AddressMatch.DISTINCT;
        };
        if (ports == AddressMatch.DISTINCT || one.host().equalsIgnoreCase(other.host())) {
            return ports;
        }
        if (nowNs - askedNs >= KEEP_NS) {
            lookups.values().removeIf(CompletableFuture::isDone);
        }
        final CompletableFuture<Optional<InetAddress>> first = lookUp(one, nowNs);
        final CompletableFuture<Optional<InetAddress>> second = lookUp(other, nowNs);
        if (!first.isDone() || !second.isDone()) {
            return nowNs - askedNs < PATIENCE_NS ? AddressMatch.PENDING : AddressMatch.DISTINCT;
        }
        return first.join().isPresent() && first.join().equals(second.join()) ? ports : AddressMatch.DISTINCT;
    }

    private static Endpoint parse(String address) {
        final Endpoint endpoint = Endpoint.parse(address);
        if (Endpoints.isWildcard(endpoint) || FOREIGN_CHARACTER.matcher(endpoint.host()).find()) {
            throw new IllegalArgumentException(
                "address: peers cannot reach a member at '" + address + "'; give the name or address of its host");
        }
        if (endpoint.port() == Character.MAX_VALUE) {
            throw new IllegalArgumentException(address + " leaves no next port for snapshots, choose a lower one");
        }
        return endpoint;
    }

    private CompletableFuture<Optional<InetAddress>> lookUp(Endpoint endpoint, long nowNs) {
        if (Endpoints.isNumeric(endpoint)) {
            return CompletableFuture.completedFuture(resolve(endpoint));
        }
        if (!lookups.containsKey(endpoint.host()) && lookups.size() < MAX_NAMES) {
            askedNs = nowNs;
            final CompletableFuture<Optional<InetAddress>> found = new CompletableFuture<>();
            threads.execute(ThreadGuard.ending(() -> found.complete(resolve(endpoint)),
                failure -> found.complete(Optional.empty())));
            lookups.put(endpoint.host(), found);
        }
        return lookups.getOrDefault(endpoint.host(), CompletableFuture.completedFuture(Optional.empty()));
    }

    private Optional<InetAddress> resolve(Endpoint endpoint) {
        return AddressLookup.ask(endpoint, names).map(InetSocketAddress::getAddress);
    }
}
