package io.balsa.kv.server.connection;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

import io.balsa.kv.server.net.Origin;

/**
 * Keeps the connections of a node, and keeps strangers from filling its places. A stranger has yet to finish the TLS
 * handshake or to authenticate. For any thread.
 */
public final class OpenConnections {
    /** Evicted connections may still wait for a hash; this many times the places bounds them. */
    private static final int EVICTED_PER_PLACE = 2;
    /** A connection that was used more recently keeps its place, and the new client is refused. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(1);

    private final int places;
    /** When each was accepted, or last seen authenticated. */
    private final Map<Client, Long> open = new ConcurrentHashMap<>();
    private final AtomicInteger alive = new AtomicInteger();
    private final AtomicLong refused = new AtomicLong();

    public OpenConnections(int places) {
        this.places = places;
    }

    public int size() {
        return open.size();
    }

    int places() {
        return places;
    }

    long refused() {
        return refused.get();
    }

    Set<Client> all() {
        return open.keySet();
    }

    public void add(Client connection, long nowNs) {
        alive.incrementAndGet();
        open.put(connection, nowNs);
    }

    public void ended(Client connection) {
        open.remove(connection);
        alive.decrementAndGet();
    }

    /**
     * Tells whether a new client has a place. Where all are taken, the address with the most strangers loses its oldest
     * one. That address cannot use up the evictions of the others. Without strangers, the longest idle connection
     * gives way, since its client may have vanished.
     */
    public boolean makeRoom(Origin newcomer, long nowNs) {
        if (open.size() < places) {
            return true;
        }
        final Optional<Client> victim = open.entrySet().stream().filter(one -> one.getKey().isStranger())
            .collect(Collectors.groupingBy(one -> one.getKey().origin())).values().stream()
            .max(Comparator.comparingInt(List::size))
            .map(crowd -> Collections.min(crowd, Map.Entry.comparingByValue()).getKey())
            .or(() -> longestIdle(nowNs))
            .filter(oldest -> alive.get() - places < (long) places
                * (oldest.origin().equals(newcomer) ? 1 : EVICTED_PER_PLACE));
        victim.ifPresentOrElse(this::evict, refused::incrementAndGet);
        return victim.isPresent();
    }

    private Optional<Client> longestIdle(long nowNs) {
        return all().stream().filter(one -> !one.subscriber().isSubscribed() && one.idleNs(nowNs) >= IDLE_NS)
            .max(Comparator.comparingLong(one -> one.idleNs(nowNs)));
    }

    /** Closes the connections that have been strangers for too long. */
    public void closeStrangers(long nowNs, long loginTimeNs) {
        open.forEach((connection, sinceNs) -> {
            if (!connection.isStranger()) {
                open.replace(connection, nowNs);
            } else if (nowNs - sinceNs >= loginTimeNs) {
                evict(connection);
            }
        });
    }

    void evict(Client connection) {
        open.remove(connection);
        connection.evict();
    }

    public void closeAll() {
        open.keySet().forEach(Client::closeSocket);
    }
}
