package io.balsa.raft.internal.compare;

import java.util.Objects;

import io.balsa.raft.core.Configurations;
import io.balsa.raft.core.Rows;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.status.Members;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what a leader knows of each member's part in the rounds. The places below {@code count() - 1} are the peers'
 * {@linkplain Rows rows}, and the last is the leader's own.
 */
final class Participants implements Rows.Table {
    private final Links links;
    private final Credentials credentials;
    private final Configurations configurations;
    private final long silenceNs;
    private final Participant self;
    private final @Nullable Participant[] peers = new Participant[Rows.MAX];

    /** Describes one incarnation of a member. */
    static final class Participant {
        final int id;
        /** The peer's row, or -1 for the leader. */
        final int row;
        private final long boot;
        /** Whether it has said that it gives no more digests. */
        boolean isOut;
        /** Whether its directory counts toward a majority. */
        boolean counts;
        /** Whether the log has said that its digests follow other rules. */
        boolean isNamed;
        /** Is null unless a round has outvoted it. */
        Ruling.@Nullable Outvote outvote;
        boolean wantsRound;
        /** Whether the last round went without its digest. */
        boolean isUncompared;
        /** Its answer to the present question, or null. */
        @Nullable
        Answer answer;
        /** When the present question is next sent to it. */
        long askNs;

        private Participant(int id, int row, long boot) {
            this.id = id;
            this.row = row;
            this.boot = boot;
        }
    }

    /** A peer that was not heard for {@code silenceNs} is neither asked nor waited for. */
    Participants(int selfId, Links links, Credentials credentials, Configurations configurations, long silenceNs) {
        this.links = links;
        this.credentials = credentials;
        this.configurations = configurations;
        this.silenceNs = silenceNs;
        self = new Participant(selfId, -1, links.ownBoot());
        links.rows().register(this);
    }

    @Override
    public void clear(int row) {
        peers[row] = null;
    }

    int count() {
        return links.rows().count() + 1;
    }

    Participant self() {
        return self;
    }

    /** Returns the member in this place, or null unless it is listed and its program knows the rounds. */
    @Nullable
    Participant at(int place) {
        if (place == links.rows().count()) {
            return self;
        }
        if (links.isFree(place) || !credentials.comparesStates(place) || !isListed(links.id(place))) {
            return null;
        }
        final Participant known = peers[place];
        if (known == null || known.boot != links.boot(place)) {
            peers[place] = new Participant(links.id(place), place, links.boot(place));
        }
        final Participant member = Objects.requireNonNull(peers[place]);
        member.counts = credentials.count(place);
        return member;
    }

    /** Returns whether the leader hears this member, and sends it entries. */
    boolean isPresent(Participant member, long nowNs) {
        return member.row < 0 || (links.isKnown(member.row) && credentials.canRead(member.row)
            && !links.isSilent(member.row, silenceNs, nowNs));
    }

    /** Returns whether this member is listed, and has a program that answers rounds, as far as known. */
    boolean mayDiffer(int id) {
        final int row = links.rowOf(id);
        if (row < 0 || links.storeId(row) == Links.UNKNOWN) {
            return isListed(id);
        }
        return at(row) != null;
    }

    /** Returns whether the peer in this row may yet give a digest, as far as known. */
    boolean mayAnswer(int row) {
        final Participant member = at(row);
        return member == null ? !links.isFree(row) && links.storeId(row) == Links.UNKNOWN : !member.isOut;
    }

    private boolean isListed(int id) {
        return ((Members) configurations.newest()).isMember(id);
    }
}
