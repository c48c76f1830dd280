package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import org.jspecify.annotations.NullMarked;

/**
 * Describes the wanted members of a group, for {@link RaftNode#change}. A change is idempotent: a second caller waits
 * for the same result.
 *
 * <p>The leader refuses a malformed address, and that of another member that stays. It also refuses to add a member
 * again at another address: only {@link Move} and the promotion of a learner change a member's address.
 */
@NullMarked
public sealed interface Change {
    /** Adds a server as a voter, or promotes a member that does not vote. */
    record Add(int id, String address) implements Change {
    }

    /** Adds a learner, which replicates the log without voting, such as a remote standby or a read replica. */
    record AddLearner(int id, String address) implements Change {
    }

    /** Replaces the voter {@code leaving}, which may be dead, by the server {@code id}. The group keeps serving. */
    record Replace(int leaving, int id, String address) implements Change {
    }

    /** Removes the member {@code id}. */
    record Remove(int id) implements Change {
    }

    /** Changes the address of the member {@code id}. */
    record Move(int id, String address) implements Change {
    }

    /**
     * Abandons the newcomers that are still catching up, and keeps the members that they were to replace. A learner
     * that was to vote stays a learner. So does a newcomer that has answered, once the log is compacted and no
     * longer tells the two apart. Once the newcomers vote it is too late, and refused.
     */
    record Cancel() implements Change {
    }

    /**
     * Raises the group to the leader's newest feature level, in one step; older programs then refuse its data. Every
     * member must answer and know that level. A new group does this by itself. All other changes need
     * {@link Levels#MEMBERS}.
     */
    record Upgrade() implements Change {
    }

    /**
     * Returns a change that makes the server {@code id} a voter, whether it is new or a learner. For a listed voter the
     * leader waits up to two election timeouts to hear it, and refuses if it runs on a directory that never votes.
     */
    static Change add(int id, String address) {
        return new Add(id, address);
    }

    /** Returns a change that adds the server {@code id} as a learner, which has no vote. */
    static Change addLearner(int id, String address) {
        return new AddLearner(id, address);
    }

    /** Returns a change that puts {@code id} in the place of {@code leaving}. A repetition acts as {@link #add}. */
    static Change replace(int leaving, int id, String address) {
        return new Replace(leaving, id, address);
    }

    /** Returns a change that removes the member {@code id}. */
    static Change remove(int id) {
        return new Remove(id);
    }

    /**
     * Returns a change that gives the member {@code id} a new address. Restart the member there first: a running member
     * announces its own address again, and the leader refuses any other for itself.
     */
    static Change move(int id, String address) {
        return new Move(id, address);
    }

    /** Returns a change that abandons the new members that are still catching up; see {@link Cancel}. */
    static Change cancel() {
        return new Cancel();
    }

    /** Returns a change that raises the group to the newest {@linkplain Levels feature level}. */
    static Change upgrade() {
        return new Upgrade();
    }

    /**
     * Returns whether the members are as this change wants them. {@code Add}, {@code Replace}, {@code Remove} and
     * {@code Cancel} also require that no change of voters is under way. Only {@code Move} compares the address.
     * {@code Upgrade} is done once the group has at least this program's newest feature level.
     */
    default boolean isDone(Membership now) {
        final boolean settled = now.members().stream().noneMatch(member -> member.voted() || member.willVote());
        return switch (this) {
            case Add add -> settled && now.find(add.id).filter(Member::votes).isPresent();
            case AddLearner add -> now.find(add.id).filter(Change::isLearner).isPresent();
            case Replace replace -> settled && now.find(replace.id).filter(Member::votes).isPresent()
                && now.find(replace.leaving).isEmpty();
            case Remove remove -> settled && now.find(remove.id).isEmpty();
            case Move move -> now.find(move.id).filter(member -> member.address().equals(move.address)).isPresent();
            case Cancel cancel -> settled;
            case Upgrade upgrade -> now.level() >= Levels.newest();
        };
    }

    /**
     * Returns the next membership on the way to this change. A change of voters only marks the future voters with
     * {@code willVote}; the leader takes the later steps. {@code Cancel} drops every member that waits for a vote here,
     * even a former learner, since {@code now} does not tell the two apart.
     *
     * @param now the current membership; a change under way is abandoned, except by {@code Move}, {@code Upgrade} and
     *     the removal of a member without a vote
     * @throws IllegalArgumentException when this change is invalid for {@code now}; the message says why
     */
    default Membership from(Membership now) {
        return switch (this) {
            case Add add -> voting(joined(now, add.id, add.address), Optional.of(add.id), Optional.empty());
            case AddLearner add -> {
                require(now.find(add.id).filter(Member::votes).isEmpty(), "node " + add.id + " votes, and cannot become"
                    + " a learner: remove it, and add a learner with an empty directory");
                yield joined(now, add.id, add.address);
            }
            case Replace replace -> {
                require(requireMember(now, replace.leaving).votes(), "node " + replace.leaving + " has no vote to pass"
                    + " on: add node " + replace.id + " as a learner, and remove node " + replace.leaving);
                require(replace.leaving != replace.id, "node " + replace.id + " cannot take its own place: start it"
                    + " with BalsaNode.rebuild(true), or give the new machine another id");
                require(now.find(replace.id).filter(Member::votes).isEmpty(), "node " + replace.id + " votes already:"
                    + " give the new machine an unused id, or remove node " + replace.leaving + " to shrink the group");
                yield voting(joined(now, replace.id, replace.address), Optional.of(replace.id),
                    Optional.of(replace.leaving));
            }
            case Remove remove -> removed(now, requireMember(now, remove.id));
            case Move move -> {
                requireMember(now, move.id);
                yield changed(now, member -> member.id() == move.id ? member.withAddress(move.address) : member);
            }
            case Cancel cancel -> withoutNewcomers(now);
            case Upgrade upgrade -> now.withLevel(Levels.newest());
        };
    }

    private static boolean isLearner(Member member) {
        return !member.votes() && !member.voted() && !member.willVote();
    }

    private static void require(boolean holds, String refusal) {
        if (!holds) {
            throw new IllegalArgumentException(refusal);
        }
    }

    private static Member requireMember(Membership now, int id) {
        return now.find(id).orElseThrow(() -> new IllegalArgumentException("node " + id + " is no member: those are "
            + now.members().stream().map(Member::id).toList()));
    }

    /** A voter stays listed, and is only left out of the future voters. */
    private static Membership removed(Membership now, Member leaving) {
        if (leaving.votes()) {
            if (now.members().stream().filter(Member::votes).count() == 1) {
                throw new IllegalArgumentException("node " + leaving.id() + " is the only one that votes: stop it, or "
                    + "replace it");
            }
            return voting(now, Optional.empty(), Optional.of(leaving.id()));
        }
        return now.withMembers(now.members().stream().filter(member -> member != leaving).toList());
    }

    private static Membership joined(Membership now, int id, String address) {
        final Membership before = withoutNewcomers(now);
        if (before.find(id).isPresent()) {
            return changed(before, member -> member.id() == id ? member.withAddress(address) : member);
        }
        require(before.members().size() < Membership.MOST_MEMBERS, "node " + id + " does not fit: a group has at most "
            + Membership.MOST_MEMBERS + " members, also during a replacement; remove a member or a learner first");
        final List<Member> members = new ArrayList<>(before.members());
        members.add(new Member(id, false, false, false, Membership.ANY_STORE, address));
        return now.withMembers(members);
    }

    private static Membership voting(Membership now, Optional<Integer> joining, Optional<Integer> leaving) {
        return changed(now, member -> member.with(member.votes(), false, joining.filter(id -> id == member.id())
            .isPresent() || member.votes() && leaving.filter(id -> id == member.id()).isEmpty()));
    }

    private static Membership withoutNewcomers(Membership now) {
        return now.withMembers(now.members().stream().filter(member -> member.votes() || !member.willVote())
            .map(member -> member.with(member.votes(), false, false)).toList());
    }

    private static Membership changed(Membership now, UnaryOperator<Member> mapper) {
        return now.withMembers(now.members().stream().map(mapper).toList());
    }
}
