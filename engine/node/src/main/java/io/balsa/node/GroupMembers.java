package io.balsa.node;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Durability;
import io.balsa.raft.spi.Membership;
import org.jspecify.annotations.NullMarked;

/**
 * Describes a group's members as one node knows them. The components are the fields of {@code member list --json}.
 *
 * @param leader       the id of the leader, negative where none is known
 * @param clusterId    the cluster id, in hexadecimal
 * @param level        the group's {@linkplain io.balsa.raft.spi.Levels level}
 * @param membersIndex the entry that set the members; 0 for the founders
 * @param changing     whether a change of members is under way
 * @param uncommitted  whether {@code membersIndex} is above the node's commit index
 */
@NullMarked
public record GroupMembers(int leader, long term, String clusterId, Durability durability, int level,
                           long membersIndex, boolean changing, List<Member> members, boolean uncommitted) {
    /** Copies the list of members. */
    public GroupMembers {
        members = List.copyOf(members);
    }

    /** Says whether a member votes, before and after a change under way. */
    public enum Role {
        /** The member votes, before and after any change under way. */
        VOTER,
        /** The member votes until the change under way is complete. */
        LEAVING,
        /** The member votes once the change under way is complete. */
        JOINING,
        /** The member holds the log without a vote. */
        LEARNER;

        /**
         * Returns whether such a member was a voter before any change under way: {@link #VOTER} or {@link #LEAVING}. It
         * is false for {@link #JOINING}, even in the joint phase, when that member counts towards the new majority.
         */
        public boolean votes() {
            return this == VOTER || this == LEAVING;
        }
    }

    /**
     * One member.
     *
     * @param address where its peers reach it; empty at level 1
     * @param store   the first six hexadecimal digits of its storage id; empty while that is unknown
     */
    public record Member(int id, Role role, String address, String store) {
    }

    /** Returns the membership that {@code status} reports from its node's log. */
    public static GroupMembers of(RaftStatus status) {
        final Membership membership = status.members().membership();
        final boolean learning = membership.members().stream().anyMatch(Membership.Member::willVote);
        final boolean joint = membership.members().stream().anyMatch(Membership.Member::voted);
        final List<Member> members = membership.members().stream().map(member -> new Member(member.id(),
            role(joint ? member.voted() : member.votes(), learning ? member.willVote() : member.votes()),
            member.address(), shortened(member.store()))).toList();
        return new GroupMembers(status.leaderId(), status.term(), Long.toHexString(status.clusterId()),
            status.durability(), membership.level(), status.members().index(), learning || joint, members,
            status.members().index() > status.commitIndex());
    }

    /** Returns the member {@code id}, or empty if there is none. */
    public Optional<Member> find(int id) {
        return members.stream().filter(member -> member.id == id).findFirst();
    }

    private static Role role(boolean votedBefore, boolean votesAfter) {
        return votedBefore ? votesAfter ? Role.VOTER : Role.LEAVING : votesAfter ? Role.JOINING : Role.LEARNER;
    }

    /**
     * Hides most of a storage id. The whole id marks the records of the log, so a client that knew it could store a
     * value that recovery takes for a record.
     */
    private static String shortened(long storeId) {
        return storeId == Membership.ANY_STORE ? "" : HexFormat.of().toHexDigits(storeId).substring(0, 6);
    }
}
