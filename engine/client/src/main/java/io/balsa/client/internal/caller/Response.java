package io.balsa.client.internal.caller;

import io.balsa.aeron.Endpoint;
import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.message.Result;

/**
 * Ends a client's request. A result of {@link Result.Status#ELSEWHERE} says that the time ran out or the client was
 * closed; a refusal speaks for one member. Either way another member may have carried out the operation.
 *
 * @param member        the port that gave the result, or was asked last
 * @param kind          how the request has failed, unless it is done
 * @param mayHaveEffect whether a copy was sent that lacks an answer that {@link Result#provesNoEffect}
 */
public record Response(Endpoint member, Result result, Kind kind, boolean mayHaveEffect) {
    /** Takes one member's result. */
    public Response(Endpoint member, Result result) {
        this(member, result, result.kind(), true);
    }

    /** Returns whether the operation is done. */
    public boolean isDone() {
        return result.status() == Result.Status.DONE;
    }

    /** Returns the operation's reply, or throws a {@link ClientException} that says why there is none. */
    public byte[] orElseThrow() {
        if (!isDone()) {
            throw new ClientException(kind, result.why());
        }
        return result.body();
    }
}
