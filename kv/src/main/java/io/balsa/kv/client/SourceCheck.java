package io.balsa.kv.client;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;

import org.jspecify.annotations.NullMarked;

/** Finds out by INFO whether an import copies all of its source, and whether that source is current. */
@NullMarked
public final class SourceCheck {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String CHANGES = "rdb_changes_since_last_save";

    private final RedisConnection source;
    private Map<String, String> info = Map.of();
    private long writes;

    /** Prepares the checks of a source. */
    public SourceCheck(RedisConnection source) {
        this.source = source;
    }

    /**
     * Waits while the source loads its data, and then requires a replica to have its link.
     *
     * @param patience how long the loading may make no progress
     */
    public void awaitCurrent(Duration patience, Consumer<String> notices) throws IOException {
        info = source.info();
        if (has("loading", "1")) {
            notices.accept("the source is loading its data; waiting for it");
        }
        long deadlineNs = System.nanoTime() + patience.toNanos();
        while (has("loading", "1")) {
            final long loaded = number("loading_loaded_bytes");
            LockSupport.parkNanos(POLL.toNanos());
            info = source.info();
            if (number("loading_loaded_bytes") != loaded) {
                deadlineNs = System.nanoTime() + patience.toNanos();
            } else if (System.nanoTime() - deadlineNs > 0 || Thread.currentThread().isInterrupted()) {
                throw new SourceException(
                    "makes no progress in loading its data; import again when it has loaded them");
            }
        }
        requireLink();
    }

    /** Requires the user to have named what the import copies, if the source has more. */
    public void requireWhole(boolean namesDatabase, boolean namesShard) throws SourceException {
        if (has("cluster_enabled", "1") && !namesShard) {
            throw new SourceException("holds only its part of a Redis Cluster; import from each master in turn, with "
                + "--from-shard");
        }
        final List<String> others = otherDatabases(0);
        if (!others.isEmpty() && !namesDatabase) {
            throw new SourceException("has keys outside database 0 (" + String.join(", ", others) + "); name the "
                + "database to copy with --from-db, also if it is 0");
        }
    }

    /** Describes each database with keys other than {@code copied}, such as "db3:keys=17". */
    public List<String> otherDatabases(int copied) {
        return info.entrySet().stream()
            .filter(field -> field.getKey().matches("db\\d+") && !field.getKey().equals("db" + copied))
            .map(field -> field.getKey() + ":" + field.getValue().split(",", 2)[0])
            .filter(database -> !database.endsWith("=0")).toList();
    }

    /** Looks at the source again. Call it often, since each save of the source resets its count of writes. */
    void repeat() throws IOException {
        final long before = number(CHANGES);
        info = source.info();
        writes += Math.max(0, number(CHANGES) - before);
        requireLink();
    }

    /** Returns why the finished copy may differ from the source. */
    public Optional<String> doubt() {
        if (Stream.of("role", CHANGES).anyMatch(field -> !info.containsKey(field))) {
            return Optional.of("the source does not answer INFO, so it may have other databases, be a part of a Redis "
                + "Cluster, or be out of date; give its user the right +info, and import again");
        }
        return writes == 0 ? Optional.empty() : Optional.of("the source changed during the import"
            + (has("role", "master") ? "" : " (at a replica, a key that expires counts too)")
            + ", so the copy may be out of date; stop all its writers, delete the copy, and import again");
    }

    private void requireLink() throws SourceException {
        if (has("master_link_status", "down")) {
            throw new SourceException("is a replica without a link to its master, so its keys may be old or missing; "
                + "import from the master. If that is gone for good, send the replica REPLICAOF NO ONE");
        }
    }

    private boolean has(String field, String value) {
        return value.equals(info.get(field));
    }

    private long number(String field) {
        final String digits = info.getOrDefault(field, "");
        return digits.matches("\\d{1,18}") ? Long.parseLong(digits) : 0;
    }
}
