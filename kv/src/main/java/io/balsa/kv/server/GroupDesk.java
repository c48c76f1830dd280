package io.balsa.kv.server;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.KvReply.Code;
import io.balsa.kv.resp.HostPort;
import io.balsa.kv.resp.OptionNames;
import io.balsa.kv.resp.Request;
import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.core.Role;
import io.balsa.raft.spi.Membership;

/** Answers requests about the group's members and its leader, where the node beside it leads. */
final class GroupDesk {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Replica replica;
    private final Router router;
    private final Duration patience;

    /** @param patience how long an answer may take; a change that takes longer goes on */
    GroupDesk(Replica replica, Router router, Duration patience) {
        this.replica = replica;
        this.router = router;
        this.patience = patience;
    }

    KvReply answer(Request.OfGroup request) {
        return switch (request) {
            case Request.OfGroup.Members members -> {
                final RaftStatus status = replica.status();
                yield status.role() == Role.LEADER ? described(status) : notLeader();
            }
            case Request.OfGroup.Alter alter -> switch (replica.change(alter.change(), patience)) {
                case ChangeOutcome.Done done -> described(replica.status());
                case ChangeOutcome.NotLeader elsewhere -> notLeader();
                case ChangeOutcome.Refused refused -> KvReply.Failure.error(OptionNames.translate(refused.reason()));
                case ChangeOutcome.Unknown unknown ->
                    new KvReply.Failure(Code.UNKNOWN, "the change is not complete yet; repeat it to keep waiting");
            };
            case Request.OfGroup.MoveLeader move -> moveLeader(move.to());
        };
    }

    private KvReply moveLeader(OptionalInt to) {
        final RaftStatus before = replica.status();
        if (before.role() != Role.LEADER) {
            return notLeader();
        }
        if (to.isPresent() && to.getAsInt() == before.nodeId()) {
            return described(before);
        }
        if (before.members().membership().level() < Membership.NEWEST_LEVEL) {
            return KvReply.Failure.error("the group is at level " + before.members().membership().level()
                + ", which cannot transfer leadership; upgrade it first, when all nodes run the newest program");
        }
        final long deadlineNs = System.nanoTime() + patience.toNanos();
        final Optional<String> failure = replica.handOver(to, patience);
        if (failure.isPresent()) {
            return KvReply.Failure.error("node " + before.nodeId() + " still leads: " + failure.get());
        }
        RaftStatus after = replica.status();
        while (after.leaderId() == Outcome.Rejected.NO_LEADER && System.nanoTime() - deadlineNs < 0
            && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(POLL_NS);
            after = replica.status();
        }
        return described(after);
    }

    private static KvReply described(RaftStatus status) {
        return new KvReply.Bulk(StatusText.group(status).getBytes(StandardCharsets.UTF_8));
    }

    private KvReply notLeader() {
        return new KvReply.Failure(Code.NOTLEADER, router.leaderAddress().map(HostPort::toString).orElse("?"));
    }
}
