package io.balsa.raft.internal.call;

import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.Outcome;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.internal.identity.Credentials;
import io.balsa.raft.internal.peer.ChangeFields;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.internal.peer.PartAssembly;
import io.balsa.raft.shared.Bounds;
import io.balsa.raft.shared.ChangeRefusals;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.RaftLog;
import io.balsa.raft.wire.ChangeAnswerDecoder;
import io.balsa.raft.wire.ChangeVerdict;

/**
 * Passes a follower's changes of members to the leader, and repeats each until it is answered; {@link PeerChanges} is
 * the other end. A request goes to one leader in one term. The next leader could not tell whether it was carried out
 * and undone since, so the request ends when its leader does. Only the loop thread uses this class.
 *
 * <p>A <i>ticket</i> is the number of a request. The leader begins a request only if it names the current
 * {@linkplain Changes#turn() turn}, and otherwise reports that turn.
 */
public final class ForwardedChanges {
    private final RaftCore core;
    private final Links links;
    private final Credentials credentials;
    private final Outbox outbox;
    private final long repeatNs;
    private final TreeMap<Long, Request> open = new TreeMap<>();
    private final PartAssembly assembly = new PartAssembly();
    private long lastTicket;

    private static final class Request {
        private final ChangeFields change;
        private final CompletableFuture<ChangeOutcome> outcome;
        private final int leader;
        private final long term;
        /** The turn that the leader last reported. While it is 0, the leader has not begun this change. */
        private long turn;
        private long dueNs;

        private Request(ChangeFields change, CompletableFuture<ChangeOutcome> outcome, int leader, long term) {
            this.change = change;
            this.outcome = outcome;
            this.leader = leader;
            this.term = term;
        }
    }

    public ForwardedChanges(RaftCore core, Links links, Credentials credentials, Outbox outbox, long repeatNs) {
        this.core = core;
        this.links = links;
        this.credentials = credentials;
        this.outbox = outbox;
        this.repeatNs = repeatNs;
    }

    /** Queues a change for the next {@code poll}, or completes {@code outcome} at once if it cannot be forwarded. */
    void ask(ChangeFields fields, CompletableFuture<ChangeOutcome> outcome) {
        final int row = leaderRow();
        if (row < 0 || !links.isKnown(row) || core.belonging().isOut()) {
            outcome.complete(new ChangeOutcome.NotLeader(core.leaderId()));
        } else if (fields.isRaise() && credentials.versions().of(row).range().newest() == 0) {
            outcome.complete(
                new ChangeOutcome.Refused(ChangeRefusals.ofUndeclaredLeader(core.leaderId(), fields.member())));
        } else if (!fields.isPolicy() && !Bounds.isAddress(fields.address())) {
            outcome.complete(new ChangeOutcome.Refused(
                "the address of node " + fields.member() + " is too long: " + fields.address()));
        } else {
            open.put(++lastTicket, new Request(fields, outcome, core.leaderId(), core.currentTerm()));
        }
    }

    /** Returns the leader's {@linkplain io.balsa.raft.core.Rows row}, or -1 if no peer is known to lead. */
    private int leaderRow() {
        return core.leaderId() == Outcome.Rejected.NO_LEADER ? -1 : links.rowOf(core.leaderId());
    }

    void poll(long nowNs) {
        if (open.isEmpty()) {
            return;
        }
        open.values().removeIf(request -> request.outcome.isDone() || endsWithItsLeader(request));
        open.forEach((ticket, request) -> {
            if (nowNs >= request.dueNs) {
                request.dueNs = nowNs + repeatNs + links.roundTripNs(leaderRow());
                outbox.changeRequest(leaderRow(), request.term, ticket, open.firstKey(), request.turn, request.change);
            }
        });
    }

    /**
     * Completes {@code request} and returns true if its leader or term is no longer current. A request whose turn is
     * still 0 cannot have begun.
     */
    private boolean endsWithItsLeader(Request request) {
        if (request.term == core.currentTerm() && request.leader == core.leaderId() && leaderRow() >= 0) {
            return false;
        }
        request.outcome.complete(request.turn == 0 ? new ChangeOutcome.NotLeader(core.leaderId())
            : new ChangeOutcome.Unknown(Outcome.Cause.LEADERSHIP_LOST));
        return true;
    }

    /**
     * Handles one part of the leader's answer, in a frame that ends at {@code end}, and completes the request once all
     * parts have arrived. Returns false if the frame or the answer is malformed.
     */
    public boolean onAnswer(int row, ChangeAnswerDecoder frame, int end) {
        final int offset = frame.limit() + ChangeAnswerDecoder.partHeaderLength();
        final int length = offset <= end ? frame.partLength() : -1;
        final int whole = frame.wholeLength();
        if (length < 0 || length > end - offset || whole < length || whole > RaftLog.MAX_COMMAND_BYTES
            || frame.partOffset() < 0 || frame.partOffset() > whole - length || frame.number() < 0
            || frame.verdictRaw() > ChangeVerdict.REFUSED.value()) {
            return false;
        }
        final Request request = open.get(frame.ticket());
        if (request == null || request.leader != links.id(row) || request.term != frame.term()) {
            return true; // late
        }
        if (frame.verdict() == ChangeVerdict.ASK_AGAIN) {
            if (frame.number() > request.turn) {
                request.turn = frame.number();
                request.dueNs = 0;
            }
            return true;
        }
        return !assembly.add(row, frame.envelope().fromBoot(), frame.ticket(), whole, frame.partOffset(),
            frame.buffer(), offset, length) || answer(request, frame, whole);
    }

    /** Returns false if the reassembled answer cannot be decoded. */
    private boolean answer(Request request, ChangeAnswerDecoder frame, int length) {
        final ChangeOutcome outcome;
        try {
            outcome = frame.verdict() == ChangeVerdict.DONE
                ? new ChangeOutcome.Done(frame.number(), Membership.decode(assembly.buffer(), 0, length))
                : new ChangeOutcome.Refused(assembly.buffer().getStringWithoutLengthUtf8(0, length));
        } catch (RaftException unreadable) {
            return false;
        }
        request.outcome.complete(outcome);
        return true;
    }

    void stop(ChangeOutcome ifNothingBegan) {
        open.values().forEach(request -> request.outcome.complete(
            request.turn == 0 ? ifNothingBegan : new ChangeOutcome.Unknown(Outcome.Cause.STOPPED)));
        open.clear();
    }
}
