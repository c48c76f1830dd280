package io.balsa.kv;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.balsa.kv.client.CallException;
import io.balsa.kv.client.ClientCalls;
import io.balsa.kv.client.RedisConnection;
import io.balsa.kv.client.RedisCopy;
import io.balsa.kv.client.SourceCheck;
import io.balsa.kv.client.SourceException;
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
     * @param refused those that the cluster cannot take, or the source does not give
     */
    public record Counts(long copied, long kept, long refused) {
    }

    private final HostPort address;
    private final OptionalInt database;
    private final boolean isShard;
    private final Credentials access;
    private final AtomicLong copied = new AtomicLong();
    private final AtomicLong kept = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();

    /**
     * Names the source.
     *
     * @param database may be absent if only database 0 has keys
     * @param isShard  whether the source may be a part of a Redis Cluster
     * @throws IllegalArgumentException when the address cannot be understood
     */
    public RedisImport(String hostPort, OptionalInt database, boolean isShard, Credentials access) {
        this.address = HostPort.parse(hostPort);
        this.database = database;
        this.isShard = isShard;
        this.access = access;
    }

    /**
     * Copies all keys of the database, once the source has loaded them.
     *
     * @param timeout  for each call of the source or the cluster
     * @param replace  whether a key of the source replaces one that the cluster has
     * @param refusals gets each key that is not copied, with the reason
     * @param notices  gets lines about the source
     * @return why the copy may differ from the source, apart from the refusals
     * @throws KvException when the source or the cluster fails; the keys copied until then stay
     */
    public Optional<String> copyTo(List<String> cluster, Duration timeout, Credentials credentials, boolean replace,
                                   BiConsumer<byte[], String> refusals, Consumer<String> notices) {
        final List<HostPort> nodes = cluster.stream().map(HostPort::parse).toList();
        try (ClientCalls target = new ClientCalls(nodes, timeout, credentials.connector());
             RedisConnection source = new RedisConnection(address, database.orElse(0), access.connector(), timeout)) {
            final SourceCheck check = new SourceCheck(source);
            check.awaitCurrent(timeout, notices);
            check.requireWhole(database.isPresent(), isShard);
            check.otherDatabases(database.orElse(0))
                .forEach(other -> notices.accept("the source also has " + other + ", which this import leaves behind"));
            new RedisCopy(source, target, replace, "balsa:import:" + UUID.randomUUID(), (key, fate) -> {
                switch (fate) {
                    case RedisCopy.Fate.Copied() -> copied.incrementAndGet();
                    case RedisCopy.Fate.Kept() -> kept.incrementAndGet();
                    case RedisCopy.Fate.Refused(String reason) -> {
                        refused.incrementAndGet();
                        refusals.accept(key, reason);
                    }
                }
            }).run(check);
            return check.doubt();
        } catch (SourceException e) {
            throw KvException.of(new CallException(CallException.Fate.REFUSED,
                (copied.get() == 0 ? "" : "stopped after " + copied + " keys: ") + "the source " + address + " "
                    + e.getMessage()));
        } catch (IOException e) {
            throw KvException.of(new CallException(CallException.Fate.UNAVAILABLE, "cannot read from " + address + " ("
                + Causes.of(e) + ") after " + copied
                + " keys; check its address and TLS, and import again"));
        } catch (CallException e) {
            throw KvException.of(new CallException(e.fate(), "stopped after " + copied + " keys: " + e.getMessage()));
        }
    }

    /** Returns how far the import is. Any thread. */
    public Counts counts() {
        return new Counts(copied.get(), kept.get(), refused.get());
    }
}
