package io.balsa.raft.internal.identity;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.spi.Transport;

/** Keeps up with the peers: greets those that do not know this node, looks again for silent ones, forgets strangers. */
public final class HandshakeTimers implements Rows.Table {
    /** Election timeouts that a server which is no member may be silent and still be known here. */
    private static final int STRANGER_TIMEOUTS = 10;
    /** After so many questions for the leader, elections are taken to fail for want of addresses. */
    private static final int UNANSWERED_QUESTIONS = 5;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Outbox outbox;
    private final QuorumTrouble trouble;
    private final PeerAddresses addresses;
    private final Transport transport;
    private final long electionTimeoutNs;
    /** When this node asks its peers for the leader, unless it hears one before; 0 while it does. */
    private long askNs;
    private long questions;
    /** When each row was first seen in use; 0 before that. */
    private final long[] givenNs = new long[Rows.MAX];

    public HandshakeTimers(RaftCore core, Configurations configurations, Links links, Outbox outbox,
                           QuorumTrouble trouble, PeerAddresses addresses, Transport transport,
                           long electionTimeoutNs) {
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.outbox = outbox;
        this.trouble = trouble;
        this.addresses = addresses;
        this.transport = transport;
        this.electionTimeoutNs = electionTimeoutNs;
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        givenNs[row] = 0;
    }

    /** Called in every cycle. */
    public void sendDue(long nowNs) {
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && (links.handshakeIsDue(row, nowNs)
                || ((core.awaitsWordOf(links.id(row)) || core.belonging().asksToBeNamed() || trouble.isSuspected())
                    && links.mayHandshake(row, nowNs)))) {
                outbox.hello(row, false);
            }
        }
    }

    /** Gives the timers each peer's round trip. A measurement that spans an outage must not put them off for long. */
    public void readRoundTrips() {
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && links.isKnown(row)) {
                links.onRoundTrip(row, Math.clamp(transport.roundTripNs(links.id(row)), 0, electionTimeoutNs));
                core.onRoundTrip(row, links.roundTripNs(row));
            }
        }
    }

    /** Called at intervals. */
    public void pollSilentPeers(long nowNs) {
        final int followed = core.belonging().leaderHeard();
        addresses.endLoan(followed < 0 || addresses.isLent(followed), 2 * electionTimeoutNs, nowNs);
        askForLeader(nowNs);
        final int leader = core.role() == Role.FOLLOWER ? links.rowOf(core.leaderId()) : -1;
        final boolean followsSomebody = leader >= 0 && !links.isSilent(leader, 2 * electionTimeoutNs, nowNs);
        for (int row = 0; row < links.rows().count(); row++) {
            if (givenNs[row] == 0) {
                givenNs[row] = nowNs;
            }
            if (!links.isFree(row) && links.isSilent(row, 2 * electionTimeoutNs, nowNs)) {
                transport.lookAgain(links.id(row));
                if (!followsSomebody) {
                    links.repeatHandshake(row); // it may have forgotten this node, or look for it elsewhere
                }
                forgetStranger(row, nowNs);
            }
        }
    }

    /**
     * Greets also the peers that answer while this node lacks a leader. Their greetings say where it is, and where both
     * have moved, neither finds the other without that.
     */
    private void askForLeader(long nowNs) {
        if (!core.belonging().lacksLeader()) {
            if (askNs != 0) {
                addresses.returnToConfiguration();
                addresses.nameCandidate(false);
                questions = 0;
            }
            askNs = 0;
        } else if (nowNs >= askNs) {
            if (askNs != 0) {
                addresses.tryOtherAddresses();
                addresses.nameCandidate(++questions >= UNANSWERED_QUESTIONS);
                links.repeatHandshake();
            }
            askNs = nowNs + 2 * electionTimeoutNs;
        }
    }

    /** One that greeted this node and belongs to no group here, or belonged to one once, and has gone. */
    private void forgetStranger(int row, long nowNs) {
        final long timeoutNs = STRANGER_TIMEOUTS * electionTimeoutNs;
        if (links.id(row) == core.leaderId() || nowNs - givenNs[row] < timeoutNs) {
            return; // a follower answers its leader, also one that its log does not name yet
        }
        if (links.isSilent(row, timeoutNs, nowNs) && !configurations.name(links.id(row))
            && !core.belonging().asksToJoin() && configurations.newestIndex() > 0) {
            addresses.forget(links.id(row));
        }
    }
}
