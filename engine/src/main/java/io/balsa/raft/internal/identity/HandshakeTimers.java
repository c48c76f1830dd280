package io.balsa.raft.internal.identity;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.spi.Transport;

/** Sends the handshakes that are due, resolves silent peers again, and forgets servers that are no members. */
public final class HandshakeTimers implements Rows.Table {
    /** Election timeouts of silence after which a server that is no member is forgotten. */
    private static final int STRANGER_TIMEOUTS = 10;
    /** After so many unanswered questions for the leader, elections are assumed to fail for lack of addresses. */
    private static final int UNANSWERED_QUESTIONS = 5;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Outbox outbox;
    private final QuorumTrouble trouble;
    private final PeerAddresses addresses;
    private final Transport transport;
    private final long electionTimeoutNs;
    /** When this member asks its peers for the leader, unless it hears one before; 0 while it does. */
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

    /** Sends the handshakes that are due. Called in every cycle. */
    public void sendDue(long nowNs) {
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && (links.claimDueHandshake(row, nowNs)
                || ((core.awaitsWordOf(links.id(row)) || core.belonging().asksToBeNamed() || trouble.isSuspected())
                    && links.claimHandshake(row, nowNs)))) {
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

    /** Resolves silent peers again, and asks for the leader if there is none. Called at intervals. */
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
                    links.repeatHandshake(row); // it may have forgotten this member, or look for it elsewhere
                }
                forgetStranger(row, nowNs);
            }
        }
    }

    /**
     * Repeats the handshake with all peers while this member lacks a leader. The answers carry the leader's address,
     * which is the only way to find it when both have moved.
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

    /** Forgets a silent server that no membership in the log lists. */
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
