package io.balsa.raft.internal.identity;

import java.util.Map;
import java.util.TreeMap;

import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.Transport;

/**
 * Chooses each peer's address: from its newest handshake, else from the options at the start, else from the membership.
 * A membership that moves a member counts at once. It may be older than the address that it replaces, so a member that
 * lacks a leader tries both in turn.
 */
public final class PeerAddresses {
    private static final int NONE = -1;

    private final Transport transport;
    private final Rows rows;
    private final int selfId;
    /** The peers that a membership has moved, and that have sent no handshake since. */
    private final Map<Integer, Move> unconfirmed = new TreeMap<>();
    /** The last server that asked for a vote, and the one that handshakes name in place of a leader. */
    private int lastCandidate = NONE;
    private int contact = NONE;

    /** The id whose address is lent to a directory that is out, from and to where, and since when. */
    private int lent = NONE;
    private Move loan;
    private long lentNs;

    private record Move(String from, String to) {
    }

    public PeerAddresses(Transport transport, Rows rows, int selfId) {
        this.transport = transport;
        this.rows = rows;
        this.selfId = selfId;
    }

    /** Takes the membership that this member starts with. */
    public void begin(Members members) {
        for (final Member member : members.membership().members()) {
            if (transport.addressOf(member.id()).isEmpty()) {
                locate(member);
            }
        }
    }

    /** Takes a new membership. It may be outdated, so the leader that sent it keeps the address it was heard at. */
    public void configured(Members before, Members now, int leader) {
        for (final Member member : now.membership().members()) {
            if (member.id() != leader && before.membership().find(member.id())
                .filter(one -> one.address().equals(member.address())).isEmpty()) {
                move(member);
            }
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

    /** Looks for each peer whose move is unconfirmed at the other of its two addresses. */
    void tryOtherAddresses() {
        unconfirmed.forEach(
            (peer, move) -> canLocate(peer, move.to().equals(transport.addressOf(peer)) ? move.from() : move.to()));
    }

    /** Looks for those peers where the membership says. */
    void returnToConfiguration() {
        unconfirmed.forEach((peer, move) -> canLocate(peer, move.to()));
    }

    private void locate(Member member) {
        if (member.id() != selfId && !member.address().isEmpty()) {
            canLocate(member.id(), member.address());
        }
    }

    /** Sets a peer's address, and returns whether that worked. A peer may have sent a malformed one. */
    private boolean canLocate(int peer, String address) {
        try {
            return transport.locate(peer, address);
        } catch (IllegalArgumentException noAddress) {
            return false;
        }
    }

    /** Takes the address in a peer's handshake. */
    void onHello(int peer, String address) {
        unconfirmed.remove(peer);
        if (!address.isEmpty() && !address.equals(transport.addressOf(peer))) {
            canLocate(peer, address);
        }
    }

    /**
     * Points an id at a directory that is out, so that it can be told: a transport knows one address for each id. The
     * member's own handshake or {@link #endLoan} undoes it.
     */
    void lend(int peer, String address, long nowNs) {
        final String own = transport.addressOf(peer);
        if (lent == NONE && !own.isEmpty() && !transport.isShared() && canLocate(peer, address)) {
            lent = peer;
            loan = new Move(own, transport.addressOf(peer));
            lentNs = nowNs;
        }
    }

    /** Ends a loan after {@code lastsNs}, or at once if the member is needed, and allows the next after twice that. */
    void endLoan(boolean isNeeded, long lastsNs, long nowNs) {
        if (lent == NONE) {
            return;
        }
        if ((isNeeded || nowNs - lentNs >= lastsNs) && loan != null) {
            if (loan.to().equals(transport.addressOf(lent))) {
                canLocate(lent, loan.from());
            }
            loan = null;
        }
        if (nowNs - lentNs >= 2 * lastsNs) {
            lent = NONE;
        }
    }

    /** Whether this peer's address is lent. */
    boolean isLent(int peer) {
        return lent == peer && loan != null;
    }

    /** A peer asks for a vote or a pre-vote. */
    void onCandidate(int peer) {
        lastCandidate = peer;
    }

    /**
     * Makes handshakes name the last candidate since the previous call, or none. A voter that lags and has moved may be
     * needed by a candidate that it has never heard of.
     */
    void nameCandidate(boolean wanted) {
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

    /** Takes the address of a leader or candidate, which a peer passes on while this member lacks a leader. */
    void onLeader(int leader, String address) {
        if (rows.rowOf(leader) >= 0) {
            onHello(leader, address);
        } else if (leader != selfId) {
            addStranger(leader, address);
        }
    }

    /**
     * Gives a row to an unknown server that has sent a handshake from this address.
     *
     * @return whether it has one now, and can be answered
     */
    boolean addStranger(int stranger, String address) {
        final boolean can = rows.haveRoom() && !address.isEmpty() && canLocate(stranger, address);
        if (can) {
            rows.give(stranger);
        }
        return can;
    }

    /** Frees the row and the address of a silent server that is no member. */
    void forget(int peer) {
        unconfirmed.remove(peer);
        rows.takeBack(peer);
        transport.forget(peer);
    }
}
