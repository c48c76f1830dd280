package io.balsa.raft.testkit.internal.checks;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import io.balsa.raft.spi.VoteStore;
import io.balsa.raft.testkit.checks.Violation;
import io.balsa.raft.testkit.internal.FrameView;

/**
 * Checks term and vote across restarts. The term never falls, each server votes at most once in a term (§5.2), and both
 * are durable before any message that depends on them leaves (Figure 2: updated on stable storage before responding).
 *
 * <p>A removed server that rejoins with an empty directory counts as a new server under the same id, and may vote in a
 * term in which the old one voted. A candidate that still counts the old server cannot win, since a majority of its
 * voters holds the entry that removed that server.
 *
 * <p>A vote is void once both its voter and its candidate have lost their disks, unless that candidate has led the
 * term. Only the candidate's process could count the vote, and no remaining disk need hold its term. The usual case is
 * a candidate's vote for itself, whose requests were lost. Every other vote still binds a rebuilt server.
 */
public final class VoteSafety {
    private record Ballot(int voter, int directory, long term) {
    }

    private final Map<Ballot, Integer> votes = new HashMap<>();
    /** The votes of leaders for themselves. */
    private final Set<Ballot> won = new HashSet<>();
    /** The votes whose disks are lost. */
    private final Set<Ballot> forgotten = new HashSet<>();
    private final Map<Integer, Integer> directories = new HashMap<>();

    /** Records that a server outside the group starts again with an empty directory. */
    public void onNewcomer(int node) {
        directories.merge(node, 1, Integer::sum);
    }

    /** Checks a server's write of {@code newTerm} and {@code newVotedFor} against the values that it replaces. */
    public void onPersist(int node, long term, int votedFor, long newTerm, int newVotedFor) {
        if (newTerm < term) {
            throw new Violation("n" + node + " persists term " + newTerm + " after " + term);
        }
        if (newTerm == term && votedFor != VoteStore.NOBODY && newVotedFor != votedFor) {
            throw new Violation("n" + node + " voted for n" + votedFor + " in term " + term + " and now persists "
                + newVotedFor);
        }
        if (term == 0) { // a server that has voted returns to term 0 only with an empty disk
            votes.keySet().stream().filter(ballot -> ballot.voter == node).forEach(forgotten::add);
            votes.entrySet().removeIf(vote -> isVoid(vote.getKey(), vote.getValue()));
        }
    }

    private boolean isVoid(Ballot ballot, int candidate) {
        final Ballot candidacy = ballot(candidate, ballot.term);
        return forgotten.contains(ballot) && forgotten.contains(candidacy) && !won.contains(candidacy);
    }

    /** Checks an outgoing frame against the term and vote on its sender's disk. */
    public void onSend(FrameView frame, long durableTerm, int durableVote) {
        if (frame.isPreVote()) {
            // A pre-vote carries a proposed term, which its sender need not have entered (thesis §9.6).
            return;
        }
        if (frame.term() > durableTerm) {
            throw new Violation("n" + frame.from() + " sends " + frame.describe() + " but its durable term is "
                + durableTerm);
        }
        if (frame.kind() == FrameView.Kind.REQUEST_VOTE) {
            onVote(frame.from(), frame.term(), frame.from(), durableTerm, durableVote, frame);
        } else if (frame.kind() == FrameView.Kind.VOTE && frame.isSuccess()) {
            onVote(frame.from(), frame.term(), frame.to(), durableTerm, durableVote, frame);
        } else if (frame.kind() == FrameView.Kind.APPEND_ENTRIES || frame.kind() == FrameView.Kind.APPEND_PART) {
            final Ballot own = ballot(frame.from(), frame.term());
            if (won.add(own)) {
                cast(own, frame.from());
            }
        }
    }

    private void onVote(int voter, long term, int candidate, long durableTerm, int durableVote, FrameView frame) {
        if (durableTerm != term || durableVote != candidate) {
            throw new Violation("n" + voter + " sends " + frame.describe() + " to n" + frame.to()
                + " but its durable vote is term " + durableTerm + " for " + durableVote);
        }
        cast(ballot(voter, term), candidate);
    }

    private Ballot ballot(int voter, long term) {
        return new Ballot(voter, directories.getOrDefault(voter, 0), term);
    }

    private void cast(Ballot ballot, int candidate) {
        forgotten.remove(ballot);
        final Integer other = votes.putIfAbsent(ballot, candidate);
        if (other != null && other != candidate) {
            throw new Violation("n" + ballot.voter + " votes in term " + ballot.term + " for n" + candidate
                + " after n" + other);
        }
    }
}
