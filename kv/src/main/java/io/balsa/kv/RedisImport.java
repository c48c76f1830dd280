package io.balsa.kv;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

import io.balsa.kv.client.CallException;
import io.balsa.kv.client.ClientCalls;
import io.balsa.kv.client.RedisConnection;
import io.balsa.kv.client.RedisCopy;
import io.balsa.kv.resp.HostPort;
import io.balsa.raft.shared.Causes;
import org.jspecify.annotations.NullMarked;

/**
 * Copies one database of a running Redis or Valkey into a cluster, with the time that each key has left. It only reads
 * from the source, one key after the other: stop the writers first. A key arrives whole or not at all, so an import
 * that was interrupted can be run again.
 */
@NullMarked
public final class RedisImport {
    /**
     * Counts the keys of an import.
     *
     * @param kept    those that the cluster had already
     * @param refused those that the cluster cannot take
     */
    public record Counts(long copied, long kept, long refused) {
    }

    private final HostPort address;
    private final int database;
    private final Credentials access;
    private final AtomicLong copied = new AtomicLong();
    private final AtomicLong kept = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private volatile Optional<SortedMap<Integer, Long>> leftBehind = Optional.empty();

    /**
     * Names the source.
     *
     * @throws IllegalArgumentException when the address cannot be understood
     */
    public RedisImport(String hostPort, int database, Credentials access) {
        this.address = HostPort.parse(hostPort);
        this.database = database;
        this.access = access;
    }

    /**
     * Copies all keys of the database.
     *
     * @param timeout  for each call of the source or the cluster
     * @param replace  whether a key of the source replaces one that the cluster has
     * @param refusals gets each key that the cluster cannot take, with the reason
     * @throws KvException when the source or the cluster fails; the keys copied until then stay
     */
    public Counts copyTo(List<String> cluster, Duration timeout, Credentials credentials, boolean replace,
                         BiConsumer<byte[], String> refusals) {
        final List<HostPort> nodes = cluster.stream().map(HostPort::parse).toList();
        try (ClientCalls target = new ClientCalls(nodes, timeout, credentials.connector());
             RedisConnection source = new RedisConnection(address, database, access.connector(), timeout)) {
            leftBehind = source.databases().map(all -> {
                all.remove(database);
                return Collections.unmodifiableSortedMap(all);
            });
            new RedisCopy(source, target, replace, "balsa:import:" + UUID.randomUUID(), (key, fate) -> {
                switch (fate) {
                    case RedisCopy.Fate.Copied() -> copied.incrementAndGet();
                    case RedisCopy.Fate.Kept() -> kept.incrementAndGet();
                    case RedisCopy.Fate.Refused(String reason) -> {
                        refused.incrementAndGet();
                        refusals.accept(key, reason);
                    }
                }
            }).run();
            return counts();
        } catch (IOException e) {
            throw KvException.of(new CallException(CallException.Fate.UNAVAILABLE, "cannot read from " + address + " ("
                + Causes.of(e) + ") after " + copied
                + " keys; check its address and TLS, and import again"));
        } catch (CallException e) {
            throw KvException.of(new CallException(e.fate(), "stopped after " + copied + " keys: " + e.getMessage()));
        }
    }

    /**
     * Returns the number of keys in each other database of the source that has some, as {@link #copyTo} found them. It
     * is absent before that, and where the source refuses INFO.
     */
    public Optional<SortedMap<Integer, Long>> leftBehind() {
        return leftBehind;
    }

    /** Returns how far the import is. Any thread. */
    public Counts counts() {
        return new Counts(copied.get(), kept.get(), refused.get());
    }
}
