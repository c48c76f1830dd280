package io.balsa.raft.internal.identity;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.spi.Transport;

/** Sends the handshakes that are due, resolves the addresses of silent peers again, and forgets non-members. */
public final class HandshakeTimers implements Rows.Table {
    /** Election timeouts of silence after which a server that is no member is forgotten. */
    private static final int STRANGER_TIMEOUTS = 10;
    /** After this many unanswered queries for the leader, elections are assumed to fail for lack of addresses. */
    private static final int MAX_LEADER_QUERIES = 5;

    private final RaftCore core;
    private final Configurations configurations;
    private final Links links;
    private final Outbox outbox;
    private final QuorumTrouble trouble;
    private final PeerAddresses addresses;
    private final MembershipReplay replay;
    private final Transport transport;
    private final long electionTimeoutNs;
    /** When this member next asks its peers for the leader; 0 while it has a leader. */
    private long nextQueryNs;
    private long leaderQueries;
    /** When each {@linkplain Rows row} was first seen in use; 0 before that. */
    private final long[] firstSeenNs = new long[Rows.MAX];

    public HandshakeTimers(RaftCore core, Configurations configurations, Links links, Outbox outbox,
                           QuorumTrouble trouble, PeerAddresses addresses, MembershipReplay replay, Transport transport,
                           long electionTimeoutNs) {
        this.core = core;
        this.configurations = configurations;
        this.links = links;
        this.outbox = outbox;
        this.trouble = trouble;
        this.addresses = addresses;
        this.replay = replay;
        this.transport = transport;
        this.electionTimeoutNs = electionTimeoutNs;
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        firstSeenNs[row] = 0;
    }

    /** Sends the handshakes that are due. Called in every cycle. */
    public void sendDue(long nowNs) {
        replay.poll();
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && (links.claimDueHandshake(row, nowNs)
                || ((core.awaitsWordOf(links.id(row)) || core.belonging().asksToBeNamed() || trouble.isSuspected())
                    && links.claimHandshake(row, nowNs)))) {
                outbox.hello(row, false);
            }
        }
    }

    /** Passes each peer's round trip to the timers. It is capped, since a measurement may span an outage. */
    public void readRoundTrips() {
        for (int row = 0; row < links.rows().count(); row++) {
            if (!links.isFree(row) && links.isKnown(row)) {
                links.onRoundTrip(row, Math.clamp(transport.roundTripNs(links.id(row)), 0, electionTimeoutNs));
                core.onRoundTrip(row, links.roundTripNs(row));
            }
        }
    }

    /** Resolves silent peers' addresses again, and asks for the leader if there is none. Called at intervals. */
    public void pollSilentPeers(long nowNs) {
        final int followed = core.belonging().leaderHeard();
        addresses.endRedirect(followed < 0 || addresses.isRedirected(followed), 2 * electionTimeoutNs, nowNs);
        askForLeader(nowNs);
        final int leader = core.role() == Role.FOLLOWER ? links.rowOf(core.leaderId()) : -1;
        final boolean hearsLeader = leader >= 0 && !links.isSilent(leader, 2 * electionTimeoutNs, nowNs);
        for (int row = 0; row < links.rows().count(); row++) {
            if (firstSeenNs[row] == 0) {
                firstSeenNs[row] = nowNs;
            }
            if (!links.isFree(row) && links.isSilent(row, 2 * electionTimeoutNs, nowNs)) {
                transport.lookAgain(links.id(row));
                if (!hearsLeader) {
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
            if (nextQueryNs != 0) {
                addresses.returnToConfiguration();
                addresses.advertiseCandidate(false);
                leaderQueries = 0;
            }
            nextQueryNs = 0;
        } else if (nowNs >= nextQueryNs) {
            if (nextQueryNs != 0) {
                addresses.tryOtherAddresses();
                addresses.advertiseCandidate(++leaderQueries >= MAX_LEADER_QUERIES);
                links.repeatHandshake();
            }
            nextQueryNs = nowNs + 2 * electionTimeoutNs;
        }
    }

    /**
     * Forgets a silent server that the core no longer needs. If that server returns, its handshake gets it a row again,
     * and the answer tells it that it is out. That fails on a transport with fixed peers, so there it stays while the
     * log lists it.
     */
    private void forgetStranger(int row, long nowNs) {
        final long timeoutNs = STRANGER_TIMEOUTS * electionTimeoutNs;
        final int peer = links.id(row);
        final boolean isGone = nowNs - firstSeenNs[row] >= timeoutNs && links.isSilent(row, timeoutNs, nowNs);
        if (isGone && knowsMembers() && !core.belonging().needs(peer)
            && !(configurations.name(peer) && addresses.isFixed(row))) {
            links.rows().takeBack(peer);
        }
    }

    /**
     * Returns whether the log tells who the members are. Until then, the servers from the options are this member's way
     * to the group. A learner asks to join for as long as it is one.
     */
    private boolean knowsMembers() {
        return configurations.newestIndex() > 0 && !replay.isWithholding()
            && (!core.belonging().asksToJoin() || core.belonging().wasNamed());
    }
}
