package io.balsa.raft.internal.identity;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.shared.JointMove;
import io.balsa.raft.shared.SharedTransport;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.Transport;
import org.agrona.collections.IntHashSet;

/**
 * Chooses each peer's address: from its newest handshake, else from the options at the start, else from the membership.
 * A new address in a membership takes effect when {@link MembershipReplay} passes it on. It may be older than the
 * address that it replaces, so a member that lacks a leader tries both in turn.
 *
 * <p>After a {@link JointMove}, a membership that lacks this member's new address is <i>outdated</i>: it may describe
 * the original of a copied group, so none of its addresses is used. The {@link Registrar} of a moved leader erases them
 * in the entry that records the move, which also protects all later starts.
 *
 * <p>The transport forgets each peer that loses its {@linkplain Rows row}.
 */
public final class PeerAddresses {
    private static final int NONE = -1;

    private final Transport transport;
    private final Links links;
    private final Rows rows;
    private final int selfId;
    /** The peers whose address a membership has changed, and that have sent no handshake since. */
    private final Map<Integer, Move> unconfirmed = new TreeMap<>();
    /** The servers that were located for changes which may yet be refused. */
    private final IntHashSet proposed = new IntHashSet();
    /** The last server that asked for a vote, and the one that handshakes name in place of a leader. */
    private int lastCandidate = NONE;
    private int contact = NONE;
    private boolean hasMovedJointly;

    /** The peer whose address is {@linkplain #redirect redirected}, its two addresses, and when that began. */
    private int redirected = NONE;
    private Move redirection;
    private long redirectedNs;

    private record Move(String from, String to) {
    }

    public PeerAddresses(Transport transport, Links links, int selfId) {
        this.transport = transport;
        this.links = links;
        this.selfId = selfId;
        rows = links.rows();
        rows.onRelease(this::forget);
    }

    /**
     * Fills in the addresses that the options at the start left out. It compares the given ones with the last
     * membership that lists this member elsewhere, since the entry that records a move may yet be truncated.
     */
    public void begin(Configurations recovered) {
        long index = recovered.newestIndex();
        while (listsOwnAddress((Members) recovered.at(index)) && recovered.indexAt(index - 1) < index) {
            index = recovered.indexAt(index - 1);
        }
        final Map<Integer, String> stored = JointMove.addressesIn(((Members) recovered.at(index)).membership());
        hasMovedJointly = transport instanceof SharedTransport shared ? shared.beginJointMove(stored)
            : JointMove.isMade(selfId, stored, id -> id == selfId || rows.rowOf(id) >= 0 ? addressOf(id) : "");
        fillIn((Members) recovered.newest());
    }

    private boolean listsOwnAddress(Members members) {
        return members.membership().find(selfId).map(Member::address).equals(Optional.of(transport.addressOf(selfId)));
    }

    /** Returns whether the addresses in this membership may be those of another group. */
    boolean isOutdated(Members members) {
        return hasMovedJointly && !listsOwnAddress(members);
    }

    private void fillIn(Members members) {
        final boolean isOutdated = isOutdated(members);
        for (final Member member : members.membership().members()) {
            if (rows.rowOf(member.id()) >= 0 && transport.addressOf(member.id()).isEmpty()) {
                links.setAddressWithheld(member.id(), refusesFrames(member.id()));
                if (!isOutdated) {
                    locate(member);
                }
            }
        }
    }

    /** Returns whether the transport must get no frame for this peer until it has an address for it. */
    boolean refusesFrames(int peer) {
        return !(transport instanceof SharedTransport) && !transport.hasPeer(peer);
    }

    /** Adopts a new membership's changed addresses. They may be outdated, so the leader keeps its working one. */
    void configured(Members before, Members now, int leader) {
        final boolean isOutdated = isOutdated(now);
        for (final Member member : now.membership().members()) {
            if (!isOutdated && member.id() != leader && rows.rowOf(member.id()) >= 0
                && before.membership().find(member.id())
                    .filter(one -> one.address().equals(member.address())).isEmpty()) {
                move(member);
            }
        }
        fillIn(now); // a member of both may have left and returned in between
    }

    /** Sets the address that a change asks for. It returns and throws as {@link Transport#locate} does. */
    public boolean propose(int peer, String address) {
        proposed.add(peer);
        return transport.locate(peer, address);
    }

    /** Forgets the proposed servers that did not become peers. Call it while no change waits. */
    public void dropProposed() {
        if (!proposed.isEmpty()) {
            proposed.forEachInt(peer -> {
                if (rows.rowOf(peer) < 0 && !transport.addressOf(peer).isEmpty()) {
                    forget(peer);
                }
            });
            proposed.clear();
        }
    }

    private void move(Member member) {
        final Move before = unconfirmed.remove(member.id());
        final String from = before == null ? transport.addressOf(member.id()) : before.from();
        locate(member);
        final String to = transport.addressOf(member.id());
        if (!from.isEmpty() && !from.equals(to)) {
            unconfirmed.put(member.id(), new Move(from, to));
        }
    }

    /** Switches each peer whose move is unconfirmed to the other of its two addresses. */
    void tryOtherAddresses() {
        unconfirmed.forEach(
            (peer, move) -> trySetAddress(peer, move.to().equals(transport.addressOf(peer)) ? move.from() : move.to()));
    }

    /** Switches each peer whose move is unconfirmed back to the address in the membership. */
    void returnToConfiguration() {
        unconfirmed.forEach((peer, move) -> trySetAddress(peer, move.to()));
    }

    private void locate(Member member) {
        if (!member.address().isEmpty()) {
            trySetAddress(member.id(), member.address());
        }
    }

    /** Sets a peer's address, and returns whether that worked. A peer may have sent a malformed one. */
    private boolean trySetAddress(int peer, String address) {
        try {
            final boolean isLocated = transport.locate(peer, address);
            links.setAddressWithheld(peer, false);
            return isLocated;
        } catch (IllegalArgumentException noAddress) {
            return false;
        }
    }

    /** Adopts the address in a peer's handshake, which overrides all others. */
    void onHello(int peer, String address) {
        unconfirmed.remove(peer);
        if (!address.isEmpty()
            && (links.isAddressWithheld(rows.rowOf(peer)) || !address.equals(transport.addressOf(peer)))) {
            trySetAddress(peer, address);
        }
    }

    /**
     * Sends a peer's messages to a replaced directory for a while, so that this directory gets its removal notice: a
     * transport has only one address for each id. The real member's handshake or {@link #endRedirect} undoes it.
     */
    void redirect(int peer, String address, long nowNs) {
        final String own = transport.addressOf(peer);
        if (redirected == NONE && !own.isEmpty() && !(transport instanceof SharedTransport)
            && trySetAddress(peer, address)) {
            redirected = peer;
            redirection = new Move(own, transport.addressOf(peer));
            redirectedNs = nowNs;
        }
    }

    /**
     * Ends the redirection after {@code lastsNs}, or at once if the real member {@code isNeeded}. The next one may
     * begin twice {@code lastsNs} after this one began.
     */
    void endRedirect(boolean isNeeded, long lastsNs, long nowNs) {
        if (redirected == NONE) {
            return;
        }
        if ((isNeeded || nowNs - redirectedNs >= lastsNs) && redirection != null) {
            if (redirection.to().equals(transport.addressOf(redirected))) {
                trySetAddress(redirected, redirection.from());
            }
            redirection = null;
        }
        if (nowNs - redirectedNs >= 2 * lastsNs) {
            redirected = NONE;
        }
    }

    boolean isRedirected(int peer) {
        return redirected == peer && redirection != null;
    }

    /** Notes that a peer has asked for a vote or a pre-vote. */
    void onCandidate(int peer) {
        lastCandidate = peer;
    }

    /**
     * Makes handshakes pass on the address of the last candidate since the previous call, if {@code wanted}. A voter
     * that lags and has moved may be needed by a candidate that it has never heard of.
     */
    void advertiseCandidate(boolean wanted) {
        contact = wanted ? lastCandidate : NONE;
        lastCandidate = NONE;
    }

    /** Returns the server that handshakes name while no leader is heard; negative for none. */
    int contact() {
        return contact;
    }

    /** Returns this peer's present address; empty if it is unknown. */
    String addressOf(int peer) {
        return transport.addressOf(peer);
    }

    /** Adopts the address of a leader or candidate, which a peer passes on while this member lacks a leader. */
    void onLeader(int leader, String address) {
        if (rows.rowOf(leader) >= 0) {
            onHello(leader, address);
        } else if (leader != selfId) {
            addStranger(leader, address);
        }
    }

    /**
     * Gives a {@linkplain Rows row} to an unknown server that has sent a handshake from this address.
     *
     * @return whether it has one now, and can be answered
     */
    boolean addStranger(int stranger, String address) {
        final boolean can = rows.haveRoom() && !address.isEmpty() && trySetAddress(stranger, address);
        if (can) {
            rows.give(stranger);
        }
        return can;
    }

    /** Returns whether the transport has this peer, and would be unable to add it again from its handshake. */
    boolean isFixed(int row) {
        final int peer = rows.id(row);
        final String address = transport.addressOf(peer);
        return address.isEmpty() ? !links.isAddressWithheld(row) && transport.hasPeer(peer)
            : !trySetAddress(peer, address);
    }

    private void forget(int peer) {
        unconfirmed.remove(peer);
        // On a host, asking for the contact's address would make this group hold that host again.
        lastCandidate = lastCandidate == peer ? NONE : lastCandidate;
        contact = contact == peer ? NONE : contact;
        transport.forget(peer);
    }
}
