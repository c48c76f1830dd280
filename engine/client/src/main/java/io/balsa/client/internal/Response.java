package io.balsa.client.internal;

import io.balsa.aeron.Endpoint;
import io.balsa.raft.spi.RaftException;

/**
 * Ends a client's request. A result of {@link Result.Status#ELSEWHERE} says that the time ran out or the client was
 * closed; a refusal speaks for one member. Either way another member may have carried out the operation.
 *
 * @param member the port that gave the result, or was asked last
 */
public record Response(Endpoint member, Result result) {
    /** Returns whether the operation is done. */
    public boolean isDone() {
        return result.status() == Result.Status.DONE;
    }

    /** Returns the operation's reply, or throws a {@link RaftException} that says why there is none. */
    public byte[] orElseThrow() {
        if (!isDone()) {
            throw new RaftException(result.why());
        }
        return result.body();
    }
}
