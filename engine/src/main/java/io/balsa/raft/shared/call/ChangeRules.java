package io.balsa.raft.shared.call;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

import io.balsa.raft.Change;
import io.balsa.raft.Change.Add;
import io.balsa.raft.Change.AddLearner;
import io.balsa.raft.Change.Cancel;
import io.balsa.raft.Change.Move;
import io.balsa.raft.Change.Remove;
import io.balsa.raft.Change.Replace;
import io.balsa.raft.Change.Upgrade;
import io.balsa.raft.spi.Levels;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Membership.Member;
import org.jspecify.annotations.NullMarked;

/** Computes what a {@link Change} does to a membership. */
@NullMarked
public final class ChangeRules {
    private ChangeRules() {
    }

    /**
     * Returns whether the members are as {@code change} wants them. {@code Add}, {@code Replace}, {@code Remove} and
     * {@code Cancel} also require that no change of voters is under way. Only {@code Move} compares the address.
     * {@code Upgrade} is done once the group has at least this program's newest feature level.
     */
    public static boolean isDone(Change change, Membership now) {
        final boolean settled = now.members().stream().noneMatch(member -> member.voted() || member.willVote());
        return switch (change) {
            case Add add -> settled && now.find(add.id()).filter(Member::votes).isPresent();
            case AddLearner add -> now.find(add.id()).filter(ChangeRules::isLearner).isPresent();
            case Replace replace -> settled && now.find(replace.id()).filter(Member::votes).isPresent()
                && now.find(replace.leaving()).isEmpty();
            case Remove remove -> settled && now.find(remove.id()).isEmpty();
            case Move move -> now.find(move.id()).filter(member -> member.address().equals(move.address())).isPresent();
            case Cancel cancel -> settled;
            case Upgrade upgrade -> now.level() >= Levels.newest();
        };
    }

    /**
     * Returns the next membership on the way to {@code change}. A change of voters only marks the future voters with
     * {@code willVote}; the leader takes the later steps. {@code Cancel} drops every member that waits for a vote here,
     * even a former learner, since {@code now} does not tell the two apart.
     *
     * @param now the current membership; a change under way is abandoned, except by {@code Move}, {@code Upgrade} and
     *     the removal of a member without a vote
     * @throws IllegalArgumentException when {@code change} is invalid for {@code now}; the message says why
     */
    public static Membership next(Change change, Membership now) {
        return switch (change) {
            case Add add -> voting(joined(now, add.id(), add.address()), Optional.of(add.id()), Optional.empty());
            case AddLearner add -> {
                require(now.find(add.id()).filter(Member::votes).isEmpty(), "node " + add.id() + " votes, and cannot"
                    + " become a learner: remove it, and add a learner with an empty directory");
                yield joined(now, add.id(), add.address());
            }
            case Replace replace -> {
                final int id = replace.id();
                final int leaving = replace.leaving();
                require(requireMember(now, leaving).votes(), "node " + leaving + " has no vote to pass on: add node "
                    + id + " as a learner, and remove node " + leaving);
                require(leaving != id, "node " + id + " cannot take its own place: start it with"
                    + " BalsaNode.rebuild(true), or give the new machine another id");
                require(now.find(id).filter(Member::votes).isEmpty(), "node " + id + " votes already: give the new"
                    + " machine an unused id, or remove node " + leaving + " to shrink the group");
                yield voting(joined(now, id, replace.address()), Optional.of(id), Optional.of(leaving));
            }
            case Remove remove -> removed(now, requireMember(now, remove.id()));
            case Move move -> {
                requireMember(now, move.id());
                yield changed(now, member -> member.id() == move.id() ? member.withAddress(move.address()) : member);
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
        members.add(new Member(id, false, false, false, Membership.ANY_STORE, address, 0));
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
