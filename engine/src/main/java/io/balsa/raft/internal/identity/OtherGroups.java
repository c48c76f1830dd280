package io.balsa.raft.internal.identity;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.internal.status.QuorumTrouble;
import io.balsa.raft.shared.SharedTransport;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Transport;
import org.jspecify.annotations.Nullable;

/**
 * Answers and reports the nodes that {@link FoundingId} refuses, and remembers them for the changes of members. Such a
 * node may have the id of a member. So it is kept outside the {@linkplain Rows rows}, and answered at the address in
 * its handshake.
 */
public final class OtherGroups {
    /** A node counts as running for this many election timeouts after its handshake. A probe waits as long. */
    private static final int ACTIVE_TIMEOUTS = 2;
    /** Election timeouts of silence after which a node is forgotten. */
    private static final int KEPT_TIMEOUTS = 10;

    private final FoundingId founding;
    private final Configurations configurations;
    private final Links links;
    private final Credentials credentials;
    private final Outbox outbox;
    private final QuorumTrouble trouble;
    private final Transport transport;
    private final int selfId;
    private final long electionTimeoutNs;
    private final long handshakeIntervalNs;
    /** Holds at most {@link Rows#MAX} nodes. Further ones are refused without an answer. */
    private final List<Node> nodes = new ArrayList<>();
    private volatile @Nullable String warningToLog;

    /**
     * Holds what a refused handshake says.
     *
     * @param isAnswer whether the sender expects no answer
     * @param mayBeTold false if the sender knows that it is out, or tells this member so
     */
    record Handshake(int node, String address, long boot, long store, long founding, boolean isAnswer,
                     boolean mayBeTold) {
    }

    private static final class Node {
        private final int id;
        private final String address;
        private long founding;
        private long heardNs;
        private long nextAnswerNs = Long.MIN_VALUE;

        private Node(int id, String address) {
            this.id = id;
            this.address = address;
        }
    }

    /** Asks the node that a change names for a handshake, which shows its group. */
    public final class Probe {
        private final int member;
        private final String address;
        private final long endNs;
        private long nextHandshakeNs;

        public Probe(int member, String address, long nowNs) {
            this.member = member;
            this.address = address;
            endNs = nowNs + ACTIVE_TIMEOUTS * electionTimeoutNs;
            nextHandshakeNs = nowNs;
        }

        /**
         * Sends a handshake if one is due, and returns whether the wait is over: the node was accepted, or seems to be
         * down. A hosted member cannot ask an unknown host. It need not ask a member's, since a host's id has one
         * address for all groups.
         */
        public boolean poll(long nowNs) {
            final boolean isHosted = transport instanceof SharedTransport;
            if (nowNs >= endNs || address.isEmpty() || member == selfId
                || (isHosted && ((Members) configurations.newest()).isMember(member))
                || founding.get() == Membership.NO_FOUNDING || isAccepted(nowNs)) {
                return true;
            }
            if (nowNs >= nextHandshakeNs) {
                nextHandshakeNs = nowNs + handshakeIntervalNs;
                return outbox.helloAt(member, address, Links.UNKNOWN, 0) == Transport.NOT_CONNECTED && isHosted;
            }
            return false;
        }

        private boolean isAccepted(long nowNs) {
            final int row = links.rowOf(member);
            return row >= 0 && links.storeId(row) != Links.UNKNOWN && !links.isSilent(row, electionTimeoutNs, nowNs)
                && isAt(credentials.address(row), address);
        }
    }

    public OtherGroups(RaftConfig config, FoundingId founding, Configurations configurations, Links links,
                       Credentials credentials, Outbox outbox, QuorumTrouble trouble, Transport transport) {
        this.founding = founding;
        this.configurations = configurations;
        this.links = links;
        this.credentials = credentials;
        this.outbox = outbox;
        this.trouble = trouble;
        this.transport = transport;
        selfId = config.nodeId();
        electionTimeoutNs = config.electionTimeout().toNanos();
        handshakeIntervalNs = config.heartbeatInterval().toNanos();
    }

    /**
     * Reports the sender of a refused handshake, and answers it. It is told that its id is taken only if it runs at the
     * address of a member that has another storage id, and that is not about to get its vote. That stops a group of one
     * for good, even if it merely reuses the address of a dead member.
     */
    void onRefused(Handshake hello, long nowNs) {
        final Node node = find(hello, nowNs);
        if (node == null) {
            return;
        }
        final boolean isNew = node.founding != hello.founding();
        node.founding = hello.founding();
        final int row = links.rowOf(node.id);
        final boolean isInPlaceOfMember = row >= 0 && configurations.newest().knowsStoreOf(node.id)
            && !awaitsVote(node.id) && isAt(node.address, transport.addressOf(node.id));
        if (isInPlaceOfMember) {
            trouble.onOtherGroup(node.id, describe(node) + ". The two exchange no votes or entries, so this group lacks"
                + " that member. If that node was wiped and bootstrapped by mistake, move its directory away and"
                + " rebuild it, but keep that directory until you know which group is right. Otherwise move, replace or"
                + " remove node " + node.id + " in this group", nowNs);
        } else if (isNew) {
            warningToLog = describe(node) + ". Its messages are dropped. If one group lists a node of the other, remove"
                + " or move that member there. Give each group its own name or key";
        }
        if (founding.get() == Membership.NO_FOUNDING) {
            return; // an answer without an id would pass for a newcomer's
        }
        final boolean isTaken = isInPlaceOfMember && hello.mayBeTold() && credentials.namesAnother(row, hello.store());
        if ((isTaken || !hello.isAnswer()) && nowNs >= node.nextAnswerNs && (row >= 0 || !node.address.isEmpty())) {
            node.nextAnswerNs = nowNs + handshakeIntervalNs;
            outbox.helloAt(node.id, node.address, hello.boot(), isTaken ? StorageFence.IS_TAKEN : 0);
        }
    }

    private boolean awaitsVote(int member) {
        return Configurations.contains(configurations.newest().next(), member)
            && !Configurations.contains(configurations.newest().voters(), member);
    }

    /**
     * Remembers the sender of a handshake that {@link FoundingFence} reports, and returns whether it is dealt with. The
     * others are answered through a row: those that have one, and the hosts that this host does not know.
     */
    boolean onOtherFounders(Handshake hello, long nowNs) {
        final Node node = find(hello, nowNs);
        if (node != null) {
            node.founding = hello.founding();
        }
        return links.rowOf(hello.node()) < 0 && (hello.isAnswer()
            || outbox.helloAt(hello.node(), hello.address(), hello.boot(), 0) != Transport.NOT_CONNECTED);
    }

    /** Returns the sender's record, marked as heard now, or null if there is no room for a new one. */
    private @Nullable Node find(Handshake hello, long nowNs) {
        nodes.removeIf(node -> nowNs - node.heardNs >= KEPT_TIMEOUTS * electionTimeoutNs);
        Node found = nodes.stream().filter(node -> node.id == hello.node() && node.address.equals(hello.address()))
            .findAny().orElse(null);
        if (found == null && nodes.size() < Rows.MAX) {
            found = new Node(hello.node(), hello.address());
            nodes.add(found);
        }
        if (found != null) {
            found.heardNs = nowNs;
        }
        return found;
    }

    /** Forgets the node that was at this address before the peer whose handshake was accepted. */
    void onAccepted(int peer, String address) {
        if (!nodes.isEmpty()) {
            nodes.removeIf(node -> node.id == peer && node.address.equals(address));
        }
    }

    /** Returns why a change may not put {@code member} at {@code address}, if a node of another group runs there. */
    public Optional<String> refuseChange(int member, String address, long nowNs) {
        for (int i = 0; i < nodes.size(); i++) { // no stream: the loop thread asks in each cycle of a change
            final Node node = nodes.get(i);
            if (node.id == member && nowNs - node.heardNs < ACTIVE_TIMEOUTS * electionTimeoutNs
                && isAt(node.address, address)) {
                return Optional.of(describe(node) + ". Check the address; a new member starts on an empty directory");
            }
        }
        return Optional.empty();
    }

    /** Returns whether a node that has announced an address is at {@code address}. Without one, its id alone counts. */
    private boolean isAt(String announced, String address) {
        try {
            return announced.isEmpty() || announced.equals(address)
                || transport.compareAddresses(announced, address) == Transport.AddressMatch.SAME;
        } catch (IllegalArgumentException noAddress) {
            return false;
        }
    }

    private String describe(Node node) {
        return "node " + node.id + (node.address.isEmpty() ? "" : " at " + node.address)
            + " belongs to another group of this name: its founding is " + Long.toHexString(node.founding)
            + ", and this group's is " + Long.toHexString(founding.presumed());
    }

    /** Returns the warning about the last node that was new here, or null. Any thread may call it. */
    public @Nullable String warningToLog() {
        return warningToLog;
    }
}
