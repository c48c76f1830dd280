package io.balsa.raft.internal.status;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.balsa.raft.core.Configuration;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;

/** Presents a {@link Membership} to the core as its configuration. */
public final class Members implements Configuration {
    private final Membership membership;
    private final int[] voters;
    private final int[] outgoing;
    private final int[] next;
    private final int[] learners;

    public Members(Membership membership) {
        this.membership = membership;
        voters = idsOf(Member::votes);
        outgoing = idsOf(Member::voted);
        next = idsOf(Member::willVote);
        learners = idsOf(member -> !member.votes() && !member.voted() && !member.willVote());
    }

    /** Returns the founding members, without addresses and storage ids. */
    public static Members founding(Iterable<Integer> ids) {
        final Stream.Builder<Member> members = Stream.builder();
        ids.forEach(id -> members.add(new Member(id, true, false, false, Membership.ANY_STORE, "", 0)));
        return new Members(Membership.of(Levels.FIRST, members.build().toList()));
    }

    private int[] idsOf(Predicate<Member> which) {
        return membership.members().stream().filter(which).mapToInt(Member::id).toArray();
    }

    public Membership membership() {
        return membership;
    }

    public int level() {
        return membership.level();
    }

    public int version() {
        return membership.version();
    }

    /** Returns the storage id listed for this server; {@link Membership#ANY_STORE} if none is listed. */
    public long storeOf(int server) {
        final List<Member> members = membership.members();
        for (int i = 0; i < members.size(); i++) { // no Optional, no iterator: the loop asks in every cycle
            if (members.get(i).id() == server) {
                return members.get(i).store();
            }
        }
        return Membership.ANY_STORE;
    }

    /** Returns whether this server is a voter. In a joint phase, both the old and the new voters count. */
    public boolean isVoter(int server) {
        return membership.find(server).filter(member -> member.votes() || member.voted()).isPresent();
    }

    /** Returns whether this is the empty membership of a newcomer that has not heard from the group. */
    public boolean isEmpty() {
        return membership.members().isEmpty();
    }

    /** Allocates nothing, since an idle leader asks at each tick. */
    public boolean isMember(int server) {
        for (int i = 0; i < membership.members().size(); i++) {
            if (membership.members().get(i).id() == server) {
                return true;
            }
        }
        return false;
    }

    @Override
    public int[] voters() {
        return voters;
    }

    @Override
    public int[] outgoing() {
        return outgoing;
    }

    @Override
    public int[] next() {
        return next;
    }

    @Override
    public int[] learners() {
        return learners;
    }

    @Override
    public boolean knowsStoreOf(int server) {
        return storeOf(server) != Membership.ANY_STORE;
    }

    @Override
    public boolean isStoreOf(int server, long storeId) {
        return !knowsStoreOf(server) || storeOf(server) == storeId;
    }

    @Override
    public long leaseNs() {
        return membership.lease().toNanos();
    }

    @Override
    public int priorityOf(int server) {
        return membership.find(server).map(Member::priority).orElse(0);
    }

    @Override
    public Members joint() {
        return with(membership.members().stream()
            .map(member -> member.with(member.willVote(), member.votes(), false)).toList());
    }

    @Override
    public Members settled() {
        return with(membership.members().stream().filter(member -> member.votes() || !member.voted())
            .map(member -> member.with(member.votes(), false, false)).toList());
    }

    private Members with(List<Member> members) {
        return new Members(membership.withMembers(members));
    }

    @Override
    public String toString() {
        return membership.toString();
    }
}
