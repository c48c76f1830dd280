package io.balsa.client.internal.admin;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.balsa.client.internal.caller.Requester;
import io.balsa.client.internal.caller.Response;

/** Gives {@link AdminCalls} the requests of a client and its clock. A simulated line runs its world while it waits. */
public interface AdminLine {
    /** Begins a request, and waits for its end. */
    Response await(Function<Requester, CompletableFuture<Response>> request);

    /** Returns the time of a monotonic clock in nanoseconds. */
    long nowNs();
}
