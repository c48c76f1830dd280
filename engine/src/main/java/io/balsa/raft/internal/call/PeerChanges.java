package io.balsa.raft.internal.call;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.balsa.raft.ChangeOutcome;
import io.balsa.raft.core.RaftCore;
import io.balsa.raft.core.Role;
import io.balsa.raft.internal.peer.ChangeFields;
import io.balsa.raft.internal.peer.Links;
import io.balsa.raft.internal.peer.Outbox;
import io.balsa.raft.wire.ChangeRequestDecoder;
import io.balsa.raft.wire.ChangeVerdict;

/**
 * Takes, as leader, the changes of members that followers pass on. Changes do not commute: a late {@code add} would
 * undo a later {@code remove}. So a request must name the present {@link Changes#turn}, which rises with every
 * decision. Any other request is only told the turn, and comes back with it if its caller still waits. The outcome of a
 * request is kept while its sender waits, so a repetition begins nothing. Only the loop thread uses it.
 */
public final class PeerChanges {
    private static final byte[] NOTHING = {};

    private final RaftCore core;
    private final Links links;
    private final Outbox outbox;
    private final Changes changes;
    private final List<Request> requests = new ArrayList<>();

    private static final class Request {
        private final int peer;
        private final long boot;
        private final long term;
        private final long ticket;
        private final CompletableFuture<ChangeOutcome> outcome;
        private boolean told;

        private Request(ChangeRequestDecoder frame, CompletableFuture<ChangeOutcome> outcome) {
            peer = frame.envelope().from();
            boot = frame.envelope().fromBoot();
            term = frame.term();
            ticket = frame.ticket();
            this.outcome = outcome;
        }
    }

    public PeerChanges(RaftCore core, Links links, Outbox outbox, Changes changes) {
        this.core = core;
        this.links = links;
        this.outbox = outbox;
        this.changes = changes;
    }

    /**
     * Handles a follower's request for a change, in a frame that ends at {@code end}. The request is ignored unless
     * this node leads in the request's term. Returns false if the frame is malformed.
     */
    public boolean onRequest(int row, ChangeRequestDecoder frame, int end) {
        final Optional<ChangeFields> change = ChangeFields.read(frame, end);
        if (change.isPresent() && leadsIn(frame.term())) { // else its sender learns of another term, and stops asking
            take(row, frame, change.get());
        }
        return change.isPresent();
    }

    private boolean leadsIn(long term) {
        return core.role() == Role.LEADER && core.currentTerm() == term;
    }

    /**
     * The sender no longer waits for its requests of another term or incarnation, or with a ticket below
     * {@code firstOpen}.
     */
    private void take(int row, ChangeRequestDecoder frame, ChangeFields change) {
        final int peer = links.id(row);
        requests.removeIf(request -> request.peer == peer && (request.term != frame.term()
            || request.boot != frame.envelope().fromBoot() || request.ticket < frame.firstOpen()) && drop(request));
        final Optional<Request> known =
            requests.stream().filter(request -> request.peer == peer && request.ticket == frame.ticket()).findFirst();
        if (known.isPresent()) {
            known.get().told = false;
        } else if (frame.turn() == changes.turn()) {
            requests.add(new Request(frame, changes.askInTurn(change)));
        } else {
            tellTurn(row, frame.ticket());
        }
    }

    /** Returns true, for use in {@code removeIf}. */
    private static boolean drop(Request request) {
        request.outcome.cancel(false);
        return true;
    }

    private void tellTurn(int row, long ticket) {
        outbox.changeAnswer(row, core.currentTerm(), ticket, ChangeVerdict.ASK_AGAIN, changes.turn(), NOTHING);
    }

    /**
     * Sends the known outcomes to their peers, and drops the requests of a term in which this node no longer leads. It
     * is called after {@link Changes#poll}.
     */
    public void tell() {
        if (!requests.isEmpty()) {
            requests.removeIf(request -> leadsIn(request.term) ? tell(request) : drop(request));
        }
    }

    /** Returns true if the request has missed its turn, and is to be forgotten. */
    private boolean tell(Request request) {
        final int row = links.rowOf(request.peer);
        if (request.told || !request.outcome.isDone() || row < 0 || links.boot(row) != request.boot) {
            return false;
        }
        request.told = true;
        final ChangeOutcome outcome = request.outcome.resultNow();
        if (outcome instanceof ChangeOutcome.Done done) {
            outbox.changeAnswer(row, request.term, request.ticket, ChangeVerdict.DONE, done.index(),
                done.members().encode());
        } else if (outcome instanceof ChangeOutcome.Refused refused) {
            outbox.changeAnswer(row, request.term, request.ticket, ChangeVerdict.REFUSED, 0,
                refused.reason().getBytes(StandardCharsets.UTF_8));
        } else if (outcome instanceof ChangeOutcome.NotLeader) {
            tellTurn(row, request.ticket);
            return true;
        }
        return false;
    }
}
