package io.balsa.kv.server.forward;

import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.kv.resp.Call;
import io.balsa.kv.server.route.ReplicaCall;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;

/** Holds one call that the {@link ForwardBatcher} sends to the leader. A read has no session numbers. */
final class ForwardedCall extends ReplicaCall {
    private static final Result UNSENT = Route.Unsent.OVERLOADED.await(0);
    private static final Result DROPPED = new Result.Lost("this node had no room for the reply");

    /** Counts the replies of one round: the calls that one client's connection sends to the leader together. */
    interface Round {
        /**
         * Charges a reply, or returns false if it must be dropped; {@code isLook} is true for a read that bypasses the
         * log. A sender thread calls this.
         */
        boolean keep(long bytes, boolean isLook);
    }

    final Call call;
    private final Round round;
    private final long client;
    private final long sequence;
    private final long acknowledged;
    /** Whether the sender has taken this call, or its caller has given up. Whichever comes first decides. */
    private final AtomicBoolean isClaimed = new AtomicBoolean();

    /**
     * Creates an unclaimed call. A {@code Call.Update} is sent as number {@code sequence} of the session
     * {@code client}, which has all replies up to {@code acknowledged}. Other calls ignore these three numbers.
     */
    ForwardedCall(Round round, Call call, long client, long sequence, long acknowledged) {
        this.round = round;
        this.call = call;
        this.client = client;
        this.sequence = sequence;
        this.acknowledged = acknowledged;
    }

    /** Claims this call and submits it to {@code leader}. Returns OVERLOADED if its caller has given up already. */
    Attempt submitTo(Route leader) {
        if (isClaimed.getAndSet(true)) {
            return Route.Unsent.OVERLOADED;
        }
        return call instanceof Call.Update update
            ? leader.submit(client, sequence, acknowledged, update.command()) : leader.submit(call);
    }

    /**
     * Completes this call with {@code result} and returns 0. If the round has no memory for the reply, completes the
     * call as lost and returns the dropped bytes.
     */
    long deliver(Result result) {
        final long bytes = result instanceof Result.Answered answered ? answered.reply().keptBytes() : 0;
        final boolean isKept = bytes == 0 || round.keep(bytes, call instanceof Call.Look);
        complete(isKept ? result : DROPPED);
        return isKept ? 0 : bytes;
    }

    /** Completes this call without an answer from the leader: as refused if it was unclaimed, or else as lost. */
    void abandon() {
        complete(overdue());
    }

    /** Cancels an unsent call and returns a refusal. If the call was claimed before, reports it as lost. */
    @Override
    protected Result overdue() {
        return isClaimed.getAndSet(true) ? new Result.Lost("the leader did not answer in time") : UNSENT;
    }
}
