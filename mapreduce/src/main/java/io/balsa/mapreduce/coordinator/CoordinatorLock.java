package io.balsa.mapreduce.coordinator;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.ClusterKey;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.BindRule;
import io.balsa.mapreduce.wire.AccountKey;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Storage;

/** Chooses the keys of a coordinator's two ports, and sets the marks of its {@link AccountKey}. */
final class CoordinatorLock {
    private final CoordinatorNode.Options options;
    private final AccountKey account;
    /** Whether both ports demand the account's key, for lack of a given one and of the opt-out. */
    private final boolean isLocked;
    private final Optional<ClusterKey> key;

    /** @throws RaftException when the coordinator needs the account's key, and cannot have it */
    CoordinatorLock(CoordinatorNode.Options options) {
        this.options = options;
        account = options.account().orElseGet(AccountKey::ofThisProcess);
        isLocked = options.account().isPresent() && options.clusterKey().isEmpty() && !options.insecure();
        key = isLocked ? Optional.of(account.readOrMake()) : options.clusterKey();
    }

    /**
     * Returns the key of the Raft port.
     *
     * @throws IllegalArgumentException when the account's key would guard a port beyond loopback
     */
    Optional<ClusterKey> keyOfPeers(AeronConfig network) {
        if (isLocked) {
            BindRule.requireLoopback(network.bind());
        }
        return key;
    }

    /**
     * Returns the key of the port for workers and clients. Without a key, a port on loopback also answers the account's
     * key, with which they ask there. Beyond loopback that would serve only while a coordinator of this host leads.
     */
    Optional<ClusterKey> keyOfLink() {
        return key.isEmpty() && linkIs(InetAddress::isLoopbackAddress) ? account.optional() : key;
    }

    /**
     * Sets the marks, or clears that of the link's port. That port must be bound, so that no other service has it.
     *
     * @return lines for the operator
     */
    List<String> onListening(Storage.Identity identity, Membership membership) {
        final Path port = account.markOfPort(Endpoint.parse(options.link()).port());
        if (!isLocked) {
            final boolean isStale = key.filter(account::isIn).isEmpty()
                && linkIs(host -> host.isLoopbackAddress() || host.isAnyLocalAddress());
            return isStale ? AccountKey.clear(port).stream().toList() : List.of();
        }
        final List<Path> marks = new ArrayList<>(
            List.of(port, account.markOfCluster(identity.clusterId()), account.markOfStore(identity.storeId())));
        // Below level 10, members of 2.0.0 send unsealed datagrams until they find their marks.
        membership.members().stream().filter(member -> member.store() != Membership.ANY_STORE)
            .forEach(member -> marks.add(account.markOfStore(member.store())));
        final List<String> lines = new ArrayList<>();
        lines.add("coordinator " + options.id() + " admits only processes that can read " + account.file());
        marks.forEach(mark -> AccountKey.set(mark).ifPresent(lines::add));
        return lines;
    }

    private boolean linkIs(Predicate<InetAddress> test) {
        try {
            return test.test(InetAddress.getByName(Endpoint.parse(options.link()).host()));
        } catch (UnknownHostException _) {
            return false;
        }
    }
}
