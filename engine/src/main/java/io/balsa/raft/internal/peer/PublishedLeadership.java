package io.balsa.raft.internal.peer;

import java.util.ArrayList;
import java.util.List;

import io.balsa.raft.Leadership;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.core.Configurations;
import io.balsa.raft.internal.status.Members;
import io.balsa.raft.spi.Membership;

/**
 * Publishes the node's {@link Leadership} to all threads. The loop reports each change here first, so that a caller who
 * sees an outcome or an event also sees the change behind it.
 */
public final class PublishedLeadership {
    private static final int NO_LEADER = Outcome.Rejected.NO_LEADER;

    private final RaftConfig config;
    private final Links links;
    private final Configurations configurations;
    private volatile Leadership current;
    private volatile List<String> advertised = List.of();
    /** The membership from which {@code advertised} was last computed. */
    private Members listed;
    private boolean ended;

    /**
     * Begins without a leader, in the recovered term and at the {@linkplain io.balsa.raft.spi.Levels level} of the
     * recovered commit index.
     */
    public PublishedLeadership(RaftConfig config, Links links, Configurations configurations, long term,
                               long commitIndex) {
        this.config = config;
        this.links = links;
        this.configurations = configurations;
        current = new Leadership(config.nodeId(), term, NO_LEADER, "", levelAt(commitIndex));
        publishAdvertised();
    }

    /** Returns the newest value. Any thread may call this. */
    public Leadership get() {
        return current;
    }

    /**
     * Returns the addresses that the members advertise, including this node's. Empty and unknown ones are left out. The
     * list is the same object until it changes. Any thread may call this.
     */
    public List<String> advertised() {
        return advertised;
    }

    /** Publishes the term and its leader. {@code leaderId} is {@code NO_LEADER} if none is known. */
    public void onLeader(long term, int leaderId) {
        publish(term, leaderId, current.level());
    }

    /**
     * Publishes {@code term} without a leader if it exceeds the published term, and otherwise does nothing. An unsafe
     * recovery enters a term without a change of role.
     */
    public void onTerm(long term) {
        if (term > current.term()) {
            onLeader(term, NO_LEADER);
        }
    }

    /**
     * Publishes the advertised addresses anew, including the leader's in {@code get}, since a peer's handshake may have
     * changed one.
     */
    public void onHandshake() {
        publishAdvertised();
        onLeader(current.term(), current.leaderId());
    }

    /**
     * Publishes the level as of the commit index {@code index}, and the addresses if the members have changed. The
     * level never falls. The addresses follow the newest membership, even an uncommitted one.
     */
    @SuppressWarnings("ReferenceEquality") // each change of the members makes another object
    public void onCommit(long index) {
        if (configurations.newest() != listed) {
            publishAdvertised();
        }
        if (((Members) configurations.newest()).level() > current.level()) {
            publish(current.term(), current.leaderId(), Math.max(current.level(), levelAt(index)));
        }
    }

    /**
     * Publishes that there is no leader, and freezes the result of {@code get} for good. Later changes are ignored,
     * since a caller's callback may close the node in the middle of a cycle.
     */
    public void end() {
        onLeader(current.term(), NO_LEADER);
        ended = true;
    }

    private void publish(long term, int leaderId, int level) {
        final Leadership last = current;
        final String address = addressOf(leaderId);
        if (!ended && (term != last.term() || leaderId != last.leaderId() || level != last.level()
            || !address.equals(last.address()))) {
            current = new Leadership(config.nodeId(), term, leaderId, address, level);
        }
    }

    private void publishAdvertised() {
        listed = (Members) configurations.newest();
        final List<String> texts = new ArrayList<>();
        for (final Membership.Member member : listed.membership().members()) {
            final String text = addressOf(member.id());
            if (!text.isEmpty()) {
                texts.add(text);
            }
        }
        if (!texts.equals(advertised)) {
            advertised = List.copyOf(texts);
        }
    }

    /** Returns what node {@code id} advertises, or an empty string for an unknown node or {@code NO_LEADER}. */
    private String addressOf(int id) {
        if (id == config.nodeId()) {
            return config.advertise();
        }
        final int row = id == NO_LEADER ? -1 : links.rowOf(id);
        return row < 0 ? "" : links.advertised[row];
    }

    private int levelAt(long index) {
        return ((Members) configurations.at(index)).level();
    }
}
