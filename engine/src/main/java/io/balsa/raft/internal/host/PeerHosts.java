package io.balsa.raft.internal.host;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.balsa.raft.shared.JointMove;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the other hosts are. A group's membership may be stale, so these rules limit how one group can move or
 * drop a host that all groups use:
 *
 * <ul>
 * <li>Any group may introduce a host. It stays while a group knows it.
 * <li>A host that is connected keeps its address, unless it says that it hears nothing from here.
 * <li>Otherwise a handshake moves it: its own, or one that names it as the leader.
 * So does a membership, unless the program has named the host.
 * <li>The program may add, move and retire any host, on any thread. A retired host is suspended unless it answers,
 * or a group has a member there.
 * </ul>
 *
 * <p>A suspended host stays known here, but the transport forgets it. A host is named if the program has configured or
 * added it, and has not retired it since.
 */
public final class PeerHosts {
    /** A retired host counts as closed after this many {@linkplain HostLoop ticks} of silence. */
    private static final int RETIREMENT_TICKS = 4;

    /** Records whether a member has asked for crash hints. */
    volatile boolean isWatchWanted;

    private final Transport transport;
    private final UnaryOperator<String> addressCheck;
    private final Runnable wakeLoop;
    private volatile List<PeerHost> all;
    /** Records whether any group's stored addresses have shown a {@link JointMove}. */
    private boolean hasMovedJointly;

    /** {@code addressCheck} returns an address in the form to store, or throws if it is malformed. */
    PeerHosts(Transport transport, Collection<Integer> configured, UnaryOperator<String> addressCheck,
              Runnable wakeLoop) {
        this.transport = transport;
        this.addressCheck = addressCheck;
        this.wakeLoop = wakeLoop;
        all = configured.stream().sorted()
            .map(id -> new PeerHost(transport, id, transport.addressOf(id), true, wakeLoop)).toList();
    }

    /** Returns an immutable list of the other hosts, including retired ones that have yet to be dropped. */
    List<PeerHost> all() {
        return all;
    }

    /**
     * Adds a host to those that the program has named. A host that a group has introduced gets this address. A
     * retirement is undone.
     *
     * @throws IllegalArgumentException as {@link #introduce} does, or when the host is named and at another address
     */
    public synchronized void add(int id, String address) {
        final String checked = addressCheck.apply(address);
        final PeerHost host = introduce(id, checked);
        release(host);
        if (host.isConfigured && !host.address.equals(checked)) {
            throw new IllegalArgumentException("host " + id + " is at " + host.address + " already; call moveHost if it"
                + " has moved to " + checked + ", or give a new host an id of its own");
        }
        host.address = checked;
        host.isConfigured = true;
        host.isRetired = false;
        wakeLoop.run();
    }

    /** Marks a host as retired, which removes it from {@link #named}. An unknown id has no effect. */
    public synchronized void retire(int id) {
        find(id).ifPresent(host -> {
            host.isConfigured = false;
            host.isRetired = true;
        });
    }

    /** Returns the present addresses of the other hosts that the program has named, in a new map. */
    public SortedMap<Integer, String> named() {
        return addressesOf(host -> host.isConfigured);
    }

    /** Returns those of {@link #named}, and the hosts that a group has introduced and the program has not retired. */
    public SortedMap<Integer, String> known() {
        return addressesOf(host -> !host.isRetired);
    }

    /**
     * Returns whether a group with these stored addresses makes a {@link JointMove}. Only the named hosts count as
     * given. Hosts are copied whole, so once one group shows such a move, each group that lists this host elsewhere
     * makes it.
     */
    public synchronized boolean isJointMove(int selfId, String ownAddress, Map<Integer, String> stored) {
        final Map<Integer, String> given = named();
        given.put(selfId, ownAddress);
        final IntFunction<String> addressOf = id -> given.getOrDefault(id, "");
        hasMovedJointly |= JointMove.isMade(selfId, stored, addressOf);
        return hasMovedJointly && JointMove.moved(stored, addressOf).contains(selfId);
    }

    /** Returns the named hosts that were heard within the last second or so, and are neither starting nor closing. */
    public Set<Integer> heard() {
        return addressesOf(host -> host.isConfigured && host.isHeard).keySet();
    }

    /** Returns whether host {@code id} is heard as {@link #heard} means it, also if only a group has introduced it. */
    public boolean isHeard(int id) {
        return all.stream().anyMatch(host -> host.id == id && host.isHeard);
    }

    private synchronized SortedMap<Integer, String> addressesOf(Predicate<PeerHost> which) {
        final SortedMap<Integer, String> addresses = new TreeMap<>();
        all.stream().filter(which).forEach(host -> addresses.put(host.id, host.address));
        return addresses;
    }

    private Optional<PeerHost> find(int id) {
        return all.stream().filter(host -> host.id == id).findAny();
    }

    /**
     * Returns the host and increments its reference count, or returns null if the id is unknown. The caller must
     * {@link #release} the host later. With {@code onlyNamed}, a host that is not named counts as unknown.
     */
    synchronized @Nullable PeerHost acquire(int id, boolean onlyNamed) {
        for (final PeerHost host : all) {
            if (host.id == id && (host.isConfigured || !onlyNamed)) {
                host.users++;
                return host;
            }
        }
        return null;
    }

    /**
     * Acquires host {@code id}, and adds it at this address if it is unknown. A known host keeps its address. There may
     * be {@code Membership.MOST_MEMBERS} hosts in all, including the local one. Suspended hosts do not count.
     *
     * @throws IllegalArgumentException when the host is new, and its address is malformed or it is one too many
     */
    synchronized PeerHost introduce(int id, String address) {
        final PeerHost known = acquire(id, false);
        if (known != null) {
            return known;
        }
        if (all.stream().filter(other -> !other.isSuspended()).count() + 1 >= Membership.MOST_MEMBERS) {
            throw new IllegalArgumentException("host " + id + " is one too many: the groups of a host may use "
                + Membership.MOST_MEMBERS + " hosts in all; remove the members on another host first, and retire it");
        }
        final PeerHost host = new PeerHost(transport, id, addressCheck.apply(address), false, wakeLoop);
        host.users = 1;
        all = Stream.concat(all.stream(), Stream.of(host)).toList();
        return host;
    }

    /**
     * Changes a host's address at the program's request, even while its old address answers.
     *
     * @throws IllegalArgumentException when {@code address} is malformed, or the host is unknown
     */
    public synchronized void move(int id, String address) {
        final PeerHost host = find(id).orElseThrow(
            () -> new IllegalArgumentException("host " + id + " is unknown here; call addHost for a new host"));
        host.address = addressCheck.apply(address);
        wakeLoop.run();
    }

    /**
     * Gives {@code host} this address if the rules allow it, and returns whether it is at this address now. Throws for
     * a malformed address.
     */
    boolean move(PeerHost host, String address, boolean isFromHandshake) {
        final String checked = addressCheck.apply(address);
        if (!host.isReached() && (isFromHandshake || !host.isConfigured)) {
            host.address = checked;
        }
        return checked.equals(host.address);
    }

    /** Asks the shared transport, which allows this call on any thread. */
    Transport.AddressMatch compareAddresses(String wanted, String listed) {
        return transport.compareAddresses(addressCheck.apply(wanted), listed);
    }

    /** Decrements the host's reference count. At zero, {@link #poll} drops it unless the program has named it. */
    synchronized void release(PeerHost host) {
        host.users--;
    }

    /**
     * Suspends the retired hosts that are silent and have no member, and resumes all others. {@code poll} alone might
     * never drop them: a member that waits for its first membership knows all the hosts that it was started with.
     * {@code hasMember} tells whether a group has a member on the host with that id. The loop calls it at intervals.
     */
    void suspendRetired(IntPredicate hasMember) {
        for (final PeerHost host : all) {
            host.setSuspended(host.isRetired && host.silentTicks > RETIREMENT_TICKS && !hasMember.test(host.id));
        }
    }

    /**
     * Polls the hosts that the program has named or a group knows, and drops the others, from the transport too. The
     * loop calls it at intervals.
     */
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
