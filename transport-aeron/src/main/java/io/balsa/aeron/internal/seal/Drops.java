package io.balsa.aeron.internal.seal;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import io.balsa.aeron.SealStatus;

/**
 * Counts dropped datagrams, and logs each reason but {@code STALE} once for each of the first {@code HOSTS_LOGGED}
 * hosts. One thread counts, and any thread may read the counts.
 */
final class Drops {
    /** The most hosts that are logged for one reason. Forged source addresses could otherwise flood the log. */
    static final int HOSTS_LOGGED = 16;

    /** The kind of key for messages: "cluster" or "client". */
    private final String kind;
    /** The public name of this process's keys, such as their fingerprints. It is no secret. */
    private final String key;
    private final Consumer<String> operator;
    private final Map<DropReason, AtomicLong> counts = new EnumMap<>(DropReason.class);
    private final Map<DropReason, Set<InetAddress>> logged = new EnumMap<>(DropReason.class);

    Drops(String kind, String key, Consumer<String> operator) {
        this.kind = kind;
        this.key = key;
        this.operator = operator;
        for (final DropReason reason : DropReason.values()) {
            counts.put(reason, new AtomicLong());
            logged.put(reason, new HashSet<>());
        }
    }

    /** Counts a datagram from {@code source} as dropped. It may warn {@code operator} of a host's first such drop. */
    void add(DropReason reason, InetSocketAddress source) {
        counts.get(reason).incrementAndGet();
        final Set<InetAddress> hosts = logged.get(reason);
        if (hosts.size() < HOSTS_LOGGED && hosts.add(source.getAddress())) {
            advice(reason).ifPresent(advice -> operator.accept("datagrams from " + source.getAddress().getHostAddress()
                + " port " + source.getPort() + " are dropped, and counted in the status: " + advice));
        }
    }

    SealStatus status() {
        return new SealStatus(key, count(DropReason.UNSEALED), count(DropReason.WRONG_KEY), count(DropReason.DAMAGED),
            count(DropReason.STALE), count(DropReason.MISDIRECTED));
    }

    private long count(DropReason reason) {
        return counts.get(reason).get();
    }

    /** Returns the cause and remedy to log for {@code reason}, or empty for {@code STALE}. */
    private Optional<String> advice(DropReason reason) {
        return switch (reason) {
            case UNSEALED -> Optional.of("the sender uses no " + kind + " key. " + remedy("give it the key"));
            case WRONG_KEY -> Optional.of("the sender uses a " + kind + " key that this process lacks (here: " + key
                + "). " + remedy("list the client's key at the port"));
            case DAMAGED -> Optional.of("they were cut, altered or forged. Check the network from that host");
            case MISDIRECTED -> Optional.of("another node or cluster than the expected one answers there. Check the "
                + "members' ids and addresses, and the cluster's name");
            case STALE -> Optional.empty(); // every restart causes some
        };
    }

    /** Returns what to do about a sender's key. A client that calls a member's port must not get the cluster key. */
    private String remedy(String forClientKey) {
        return kind.equals("client") ? "If it belongs here, " + forClientKey
            : "If it belongs to the cluster, give both the same key; a remote client must call a client port instead";
    }
}
