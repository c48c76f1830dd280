package io.balsa.mapreduce.wire;

import java.util.Optional;
import java.util.function.Consumer;

import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import org.jspecify.annotations.NullMarked;

/**
 * Gives the link of a worker or client the {@link AccountKey} while a port of its service is marked. The marks alone
 * decide: silence or an answer could come from another account's process. Any thread may use it.
 */
@NullMarked
final class ClientLock {
    private final AccountKey account;
    private final KnownCoordinators known;
    private final Consumer<Optional<ClusterKey>> link;
    private Optional<ClusterKey> inUse = Optional.empty();

    ClientLock(AccountKey account, KnownCoordinators known, Consumer<Optional<ClusterKey>> link) {
        this.account = account;
        this.known = known;
        this.link = link;
    }

    /**
     * Looks at the marks, which a caller does before each attempt. The link gives up the key only while the folder is
     * intact, as when a coordinator with {@code --insecure} has taken the port after the worker's start.
     *
     * @throws IllegalArgumentException when a port is marked, and the key cannot be read
     */
    synchronized void follow() {
        if (!known.areOnLoopback()) {
            return;
        }
        final boolean isMarked = markedPort().isPresent();
        if (isMarked && inUse.isEmpty()) {
            use(Optional.of(account.read()));
        } else if (!isMarked && inUse.filter(account::isIn).isPresent()) {
            use(Optional.empty());
        }
    }

    private void use(Optional<ClusterKey> key) {
        link.accept(key);
        inUse = key;
    }

    private Optional<Integer> markedPort() {
        return known.all().stream().map(Endpoint::port).filter(account::locksPort).findFirst();
    }

    /** Says what the account's key may have to do with the silence of a service on loopback. */
    synchronized Optional<String> advice() {
        if (!known.areOnLoopback()) {
            return Optional.empty();
        }
        return Optional.of(inUse.isEmpty()
            ? "A service of another account or home needs a copy of its " + AccountKey.USUAL_FILE
                + " as --cluster-key-file"
            : "This process uses " + account.file() + markedPort()
                .map(port -> "; for a service without that key, delete " + account.markOfPort(port)).orElse(""));
    }
}
