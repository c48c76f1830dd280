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
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import io.balsa.kv.server.net.Origin;
import io.balsa.kv.server.net.RareWarning;

/**
 * Tracks the client connections of a node, and limits their number to {@code places}. It keeps strangers from taking
 * all places; a stranger is a client that has yet to finish the TLS handshake or to authenticate. An evicted connection
 * frees its place at once, and ends later. The class is thread-safe.
 */
public final class OpenConnections {
    /**
     * Bounds the evicted connections that have not ended, as a multiple of {@code places}. They may still wait for the
     * hash of a password.
     */
    private static final int EVICTED_PER_PLACE = 2;
    /** A connection that was used more recently keeps its place, and the new client is refused. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final int places;
    /** The connections that hold a place, each with the time when it was accepted or last seen authenticated. */
    private final Map<Client, Long> open = new ConcurrentHashMap<>();
    /** The number of connections that were added and have not ended, including evicted ones. */
    private final AtomicInteger alive = new AtomicInteger();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong replaced = new AtomicLong();
    private final RareWarning refusals = new RareWarning();
    private final RareWarning replacements = new RareWarning();

    public OpenConnections(int places) {
        this.places = places;
    }

    /** Returns the number of connections that hold a place, which excludes evicted ones. */
    public int size() {
        return open.size();
    }

    int places() {
        return places;
    }

    /** Returns how often {@code makeRoom} has returned false. */
    long refused() {
        return refused.get();
    }

    /** Returns how many connections {@code makeRoom} has evicted. */
    long replaced() {
        return replaced.get();
    }

    /** Returns a live view of the connections that hold a place. */
    Set<Client> all() {
        return open.keySet();
    }

    /** Gives {@code connection} a place without checking the limit; call {@link #makeRoom} first. */
    public void add(Client connection, long nowNs) {
        alive.incrementAndGet();
        open.put(connection, nowNs);
    }

    /** Forgets a connection that has ended. Call it once for each added connection, even an evicted one. */
    public void ended(Client connection) {
        open.remove(connection);
        alive.decrementAndGet();
    }

    /**
     * Evicts a connection if all places are taken, and tells whether a new client from {@code newcomer} has a place.
     * The victim is the oldest stranger of the origin with the most strangers. Without strangers it is the result of
     * {@code longestIdle}, since that client may have vanished.
     *
     * <p>The new client is refused if there is no victim, or if too many evicted connections have not ended. That bound
     * is {@code places} if the victim is from {@code newcomer}, and otherwise {@code EVICTED_PER_PLACE} times as many,
     * so that one origin cannot use up the evictions of the others.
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
        if (victim.isEmpty()) {
            refused.incrementAndGet();
            refusals.log(nowNs, full("a new client is refused"));
            return false;
        }
        replaced.incrementAndGet();
        replacements.log(nowNs, full("a new client replaces "
            + (victim.get().isStranger() ? "one that has yet to log in" : "the longest idle one")));
        evict(victim.get());
        return true;
    }

    private String full(String consequence) {
        return "all " + places + " client connections are taken: " + consequence
            + "; shrink the clients' pools, or raise --max-connections and the limit of open files";
    }

    /** Returns the longest idle connection among those without a subscription, if it was idle for {@code IDLE_NS}. */
    private Optional<Client> longestIdle(long nowNs) {
        return all().stream().filter(one -> !one.subscriber().isSubscribed() && one.idleNs(nowNs) >= IDLE_NS)
            .max(Comparator.comparingLong(one -> one.idleNs(nowNs)));
    }

    /**
     * Evicts each stranger that was accepted, or last seen authenticated, at least {@code loginTimeNs} ago. Call it
     * periodically, since it also records that the other connections were authenticated at {@code nowNs}.
     */
    public void closeStrangers(long nowNs, long loginTimeNs) {
        open.forEach((connection, sinceNs) -> {
            if (!connection.isStranger()) {
                open.replace(connection, nowNs);
            } else if (nowNs - sinceNs >= loginTimeNs) {
                evict(connection);
            }
        });
    }

    /** Frees the place of {@code connection} at once, and asks it to end. Does not wait for that. */
    void evict(Client connection) {
        open.remove(connection);
        connection.evict();
    }

    /**
     * Has each connection {@linkplain Client#finish finish}, and waits until all have ended, {@code deadlineNs} has
     * passed or the thread is interrupted. Returns how many are left.
     */
    public int finishAll(long deadlineNs) {
        open.keySet().forEach(Client::finish);
        while (!open.isEmpty() && System.nanoTime() - deadlineNs < 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NS);
        }
        return open.size();
    }

    /** Closes the socket of each connection that holds a place. The places stay taken until {@link #ended}. */
    public void closeAll() {
        open.keySet().forEach(Client::closeSocket);
    }
}
