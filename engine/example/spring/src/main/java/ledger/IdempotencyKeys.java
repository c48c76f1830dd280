package ledger;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

import io.balsa.raft.spi.Timed;
import org.pcollections.TreePMap;

/**
 * Keeps the request and the reply of each idempotency key until it expires. It is part of the replicated state.
 *
 * @param <Q> the requests
 * @param <R> the replies
 */
final class IdempotencyKeys<Q, R> {
    /** Holds the first use of a key; {@code expiresAt} is a time of the group. */
    record Use<Q, R>(Q request, R reply, long expiresAt) {}

    private record Timer(long at, String key) {}

    /** Has one timer for each use, so snapshots leave it out. */
    private final NavigableSet<Timer> timers =
        new TreeSet<>(Comparator.comparingLong(Timer::at).thenComparing(Timer::key));
    private TreePMap<String, Use<Q, R>> uses = TreePMap.empty();

    Optional<Use<Q, R>> find(String key) {
        return Optional.ofNullable(uses.get(key));
    }

    int size() {
        return uses.size();
    }

    /** Adds a key that is absent. */
    void add(String key, Use<Q, R> use) {
        uses = uses.plus(key, use);
        timers.add(new Timer(use.expiresAt(), key));
    }

    void expire(long now) {
        while (!timers.isEmpty() && timers.first().at() <= now) {
            uses = uses.minus(timers.removeFirst().key());
        }
    }

    long nextExpiry() {
        return timers.isEmpty() ? Timed.NEVER : timers.first().at();
    }

    TreePMap<String, Use<Q, R>> snapshot() {
        return uses;
    }

    void restore(TreePMap<String, Use<Q, R>> state) {
        uses = state;
        timers.clear();
        uses.forEach((key, use) -> timers.add(new Timer(use.expiresAt(), key)));
    }
}
