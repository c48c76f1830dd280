package io.balsa.raft.internal.identity;

import java.util.Map;
import java.util.TreeMap;

import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Membership.Member;
import io.balsa.raft.spi.Transport;

/**
 * Where each peer is looked for: where its newest greeting says that it is; before that, where this node was told at
 * its start; else where the configuration says. A configuration that moves a member is news, and counts at once.
 * It may be older than the address that it replaces, so a node that lacks a leader tries both in turn.
 */
public final class PeerAddresses {
    private static final int NONE = -1;

    private final Transport transport;
    private final Rows rows;
    private final int selfId;
    /** The peers that a configuration has moved, and that have not greeted since. */
    private final Map<Integer, Move> unconfirmed = new TreeMap<>();
    /** The last server that asked for a vote, and the one that greetings name in place of a leader. */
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

    /** The configuration that this node starts with. */
    public void begin(Members members) {
        for (final Member member : members.membership().members()) {
            if (transport.addressOf(member.id()).isEmpty()) {
                locate(member);
            }
        }
    }

    /** The configuration has changed. It may be an old one: the leader that sent it stays where it was heard. */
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

    /** Looks for those peers where the configuration says. */
    void returnToConfiguration() {
        unconfirmed.forEach((peer, move) -> canLocate(peer, move.to()));
    }

    private void locate(Member member) {
        if (member.id() != selfId && !member.address().isEmpty()) {
            canLocate(member.id(), member.address());
        }
    }

    /** What others say need be no address. */
    private boolean canLocate(int peer, String address) {
        try {
            return transport.locate(peer, address);
        } catch (IllegalArgumentException noAddress) {
            return false;
        }
    }

    /** A peer says where it is. */
    void onHello(int peer, String address) {
        unconfirmed.remove(peer);
        if (!address.isEmpty() && !address.equals(transport.addressOf(peer))) {
            canLocate(peer, address);
        }
    }

    /**
     * Points an id at a directory that is out, so that it can be told: a transport knows one address for each id. The
     * member's own greeting or {@link #endLoan} undoes it.
     */
    void lend(int peer, String address, long nowNs) {
        final String own = transport.addressOf(peer);
        if (lent == NONE && !own.isEmpty() && canLocate(peer, address)) {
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
     * Has greetings name the last candidate since the previous call, or none. A voter that lags and has moved may be
     * needed by a candidate that it has never heard of.
     */
    void nameCandidate(boolean wanted) {
        contact = wanted ? lastCandidate : NONE;
        lastCandidate = NONE;
    }

    /** The server that greetings name while no leader is heard; negative for none. */
    int contact() {
        return contact;
    }

    /** Where this peer is looked for; empty where that is not known. */
    String addressOf(int peer) {
        return transport.addressOf(peer);
    }

    /** A peer says where its leader is, or a candidate, to a node that lacks a leader. */
    void onLeader(int leader, String address) {
        if (rows.rowOf(leader) >= 0) {
            onHello(leader, address);
        } else if (leader != selfId) {
            addStranger(leader, address);
        }
    }

    /**
     * A server that has no row here greets this node from there.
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

    /** This peer belongs to no group here, and is silent. */
    void forget(int peer) {
        unconfirmed.remove(peer);
        rows.takeBack(peer);
        transport.forget(peer);
    }
}
