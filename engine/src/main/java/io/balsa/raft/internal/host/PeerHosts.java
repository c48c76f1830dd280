package io.balsa.raft.internal.host;

import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the other hosts are. A group's membership may be stale, so no group moves or drops a host for the
 * others:
 *
 * <ul>
 * <li>Any group may introduce a host. It stays while a group knows it.
 * <li>A host that is connected keeps its address, unless it says that it hears nothing from here.
 * <li>Otherwise a handshake moves it: its own, or one that names it as the leader.
 * So does a membership, unless the program has named the host.
 * </ul>
 */
final class PeerHosts {
    private final Transport transport;
    private final UnaryOperator<String> addressCheck;
    private final Runnable wakeLoop;
    private volatile List<PeerHost> all;

    PeerHosts(Transport transport, Collection<Integer> configured, UnaryOperator<String> addressCheck,
              Runnable wakeLoop) {
        this.transport = transport;
        this.addressCheck = addressCheck;
        this.wakeLoop = wakeLoop;
        all = configured.stream().sorted()
            .map(id -> new PeerHost(transport, id, transport.addressOf(id), true, wakeLoop)).toList();
    }

    List<PeerHost> all() {
        return all;
    }

    /** Returns this host for a group, which calls {@link #release} later; null if it is unknown. */
    synchronized @Nullable PeerHost acquire(int id) {
        for (final PeerHost host : all) {
            if (host.id == id) {
                host.users++;
                return host;
            }
        }
        return null;
    }

    /**
     * Acquires this host, and adds it at this address if it is unknown.
     *
     * @throws IllegalArgumentException when it is no address, or there are too many hosts
     */
    synchronized PeerHost introduce(int id, String address) {
        final PeerHost known = acquire(id);
        if (known != null) {
            return known;
        }
        if (all.size() + 1 >= Membership.MOST_MEMBERS) {
            throw new IllegalArgumentException("host " + id + " is one too many: the groups of a host may use "
                + Membership.MOST_MEMBERS + " hosts in all; remove the members on another host first");
        }
        final PeerHost host = new PeerHost(transport, id, addressCheck.apply(address), false, wakeLoop);
        host.users = 1;
        all = Stream.concat(all.stream(), Stream.of(host)).toList();
        return host;
    }

    /** Moves a host if the rules allow it, and returns whether it is at this address now. */
    boolean move(PeerHost host, String address, boolean isFromHandshake) {
        final String checked = addressCheck.apply(address);
        if (!host.isReached() && (isFromHandshake || !host.isConfigured)) {
            host.address = checked;
        }
        return checked.equals(host.address);
    }

    synchronized void release(PeerHost host) {
        host.users--;
    }

    /** Polls each host, and drops those that no group knows. The loop calls it at intervals. */
    synchronized void poll() {
        for (final PeerHost host : all) {
            if (host.isConfigured || host.users > 0) {
                host.poll();
            } else {
                all = all.stream().filter(other -> other.id != host.id).toList();
                transport.forget(host.id);
            }
        }
    }
}
