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

    /** Counts the replies of one round. */
    interface Round {
        /** Counts a reply that has come, or returns false where it must be dropped. For a sender thread. */
        boolean keep(long bytes, boolean isLook);
    }

    final Call call;
    private final Round round;
    private final long client;
    private final long sequence;
    private final long acknowledged;
    /** Set by the thread that sends it, or by a caller that gives up first. */
    private final AtomicBoolean isClaimed = new AtomicBoolean();

    ForwardedCall(Round round, Call call, long client, long sequence, long acknowledged) {
        this.round = round;
        this.call = call;
        this.client = client;
        this.sequence = sequence;
        this.acknowledged = acknowledged;
    }

    Attempt submitTo(Route leader) {
        if (isClaimed.getAndSet(true)) {
            return Route.Unsent.OVERLOADED;
        }
        return call instanceof Call.Update update
            ? leader.submit(client, sequence, acknowledged, update.command()) : leader.submit(call);
    }

    /** Ends it with the leader's result, and returns the bytes of a reply that its round had no room for. */
    long deliver(Result result) {
        final long bytes = result instanceof Result.Answered answered ? answered.reply().keptBytes() : 0;
        final boolean isKept = bytes == 0 || round.keep(bytes, call instanceof Call.Look);
        complete(isKept ? result : DROPPED);
        return isKept ? 0 : bytes;
    }

    /** Ends it without an answer from the leader. */
    void abandon() {
        complete(overdue());
    }

    @Override
    protected Result overdue() {
        return isClaimed.getAndSet(true) ? new Result.Lost("the leader did not answer in time") : UNSENT;
    }
}
