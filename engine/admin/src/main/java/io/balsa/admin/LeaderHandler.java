package io.balsa.admin;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Supplier;

import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Levels;

/** Answers an operator's requests at the node that leads. Calls may wait as long as the timeout. */
public final class LeaderHandler {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Supplier<RaftStatus> status;
    private final BiFunction<Change, Duration, ChangeOutcome> changes;
    private final BiFunction<OptionalInt, Duration, Optional<String>> handOvers;
    private final Duration timeout;

    /** Says how a request ended. */
    public sealed interface Verdict {
        /** The request is complete. */
        record Done(GroupMembers members) implements Verdict {
        }

        /** This node does not lead, so the request must go to another. */
        record NotLeader() implements Verdict {
        }

        /** Nothing was changed. */
        record Refused(String reason) implements Verdict {
        }

        /** The change goes on, and may be asked for again. */
        record Pending() implements Verdict {
        }
    }

    /** Takes three methods of a {@link io.balsa.raft.RaftNode}, or of what stands for one. */
    public LeaderHandler(Supplier<RaftStatus> status, BiFunction<Change, Duration, ChangeOutcome> changes,
                         BiFunction<OptionalInt, Duration, Optional<String>> handOvers, Duration timeout) {
        this.status = status;
        this.changes = changes;
        this.handOvers = handOvers;
        this.timeout = timeout;
    }

    public Verdict list() {
        final RaftStatus now = status.get();
        return now.role() == Role.LEADER ? done(now) : new Verdict.NotLeader();
    }

    public Verdict apply(Change change) {
        if (status.get().role() != Role.LEADER) { // the answer shows each member's progress, which only a leader knows
            return new Verdict.NotLeader();
        }
        return switch (changes.apply(change, timeout)) {
            case ChangeOutcome.Done done -> done(status.get());
            case ChangeOutcome.NotLeader elsewhere -> new Verdict.NotLeader();
            case ChangeOutcome.Refused refused -> new Verdict.Refused(OptionNames.translate(refused.reason()));
            case ChangeOutcome.Unknown unknown -> new Verdict.Pending();
        };
    }

    /** Transfers leadership, and waits until the next leader is known. */
    public Verdict handOver(OptionalInt to) {
        final RaftStatus before = status.get();
        if (before.role() != Role.LEADER) {
            return new Verdict.NotLeader();
        }
        if (to.isPresent() && to.getAsInt() == before.nodeId()) {
            return done(before);
        }
        final int level = before.members().membership().level();
        if (level < Levels.MEMBERS) {
            return new Verdict.Refused(before.quorumTrouble().orElse("the group is at level " + level
                + ", which cannot transfer leadership; start all its founders on this release"));
        }
        final long deadlineNs = System.nanoTime() + timeout.toNanos();
        final Optional<String> failure = handOvers.apply(to, timeout);
        if (failure.isPresent()) {
            return new Verdict.Refused("node " + before.nodeId() + " still leads: " + failure.get());
        }
        RaftStatus after = status.get();
        while (after.leaderId() == Outcome.Rejected.NO_LEADER && System.nanoTime() - deadlineNs < 0
            && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NS);
            after = status.get();
        }
        return done(after);
    }

    private static Verdict done(RaftStatus status) {
        return new Verdict.Done(GroupMembers.of(status));
    }
}
