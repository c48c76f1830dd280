package io.balsa.client.internal.caller;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.FirstFault;
import io.balsa.client.internal.message.KeepAlive;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortOperation;
import io.balsa.client.internal.message.Result;
import io.balsa.raft.Reading;
import org.jspecify.annotations.Nullable;

/**
 * Sends a client's requests to one member after another until one is answered. It has no thread: its owner calls it
 * from one thread at a time, and its futures complete within those calls, never exceptionally.
 *
 * <p>Each request is a {@link Call}, which repeats it after silence, so operations must tolerate duplicates.
 */
public final class Requester {
    private final OpenCalls calls;
    private final SharedPorts shared;
    private final CallContext context;
    private long lastNumber;

    /**
     * Begins with at least one address, and sends nothing yet.
     *
     * @param random draws the client's id and its pauses, so each client needs a seed of its own
     */
    Requester(List<Endpoint> addresses, SharedPorts shared, String group, Wire wire, Timers timers,
              RandomGenerator random) {
        this.shared = shared;
        final KnownPorts ports = new KnownPorts(new PortAddresses(addresses, wire::addressesOf), shared);
        calls = new OpenCalls(group);
        final KeepAliveSender keepAlives = new KeepAliveSender(ports, timers, wire::isTransferring,
            (port, body, then) -> sendOnce(port, KeepAlive.OPERATION, body, then));
        final CloseWatch closeWatch = new CloseWatch(timers,
            (port, then) -> sendOnce(port, PortOperation.CLOSE_WATCH, new byte[0], then)::giveUp, this::leave);
        final Envelopes envelopes = new Envelopes(group, random.nextLong() | 1, ports);
        context = new CallContext(wire, timers, random, ports, envelopes, keepAlives, closeWatch,
            new QueryWindows(timers, ports::electionTimeoutNs),
            new CandidateSearch(wire, timers, ports, shared, envelopes, calls::onSearchProgress, calls::onDeleted));
    }

    /** Asks any member, the leader first. Cancelling the future ends the request. */
    public CompletableFuture<Response> ask(PortOperation operation, byte[] body, long timeoutNs) {
        return begin(request(operation, body, Optional.empty(), timeoutNs), null, id -> {});
    }

    /** Asks a query as {@link #ask} does, once its window has room. */
    CompletableFuture<Response> query(byte[] body, Reading reading, long timeoutNs) {
        return begin(request(PortOperation.QUERY, body, Optional.empty(), timeoutNs), context.windows().of(reading),
            id -> {});
    }

    /** Does the same for a command under its caller's id, which no stream holds back. */
    CompletableFuture<Response> submitOnce(byte[] body, long timeoutNs) {
        return begin(request(PortOperation.SUBMIT_ONCE, body, Optional.empty(), timeoutNs),
            context.windows().ofCommands(), id -> {});
    }

    /** Asks this member alone. Each copy reaches the handler: a job outlives its requests, and joins them itself. */
    public CompletableFuture<Response> askOnly(Endpoint member, PortOperation operation, byte[] body, long timeoutNs) {
        return identify(member, operation, body, timeoutNs, id -> {});
    }

    /** Asks as {@link #askOnly} does, and reports the cluster id of each answer, even if another one is pinned. */
    public CompletableFuture<Response> identify(Endpoint member, PortOperation operation, byte[] body, long timeoutNs,
                                                LongConsumer onClusterId) {
        return begin(request(operation, body, Optional.of(member), timeoutNs), null, onClusterId);
    }

    /** Leaves a port that seems to have closed. The copies there may have had an effect, and may still be answered. */
    public void onCrashHint(Endpoint port) {
        if (context.ports().all().contains(port)) {
            leave(port);
        }
    }

    private void leave(Endpoint port) {
        calls.onClosing(port, context.ports().onClosing(port, context.timers().nowNs()));
    }

    /** Returns where the client's parts note an error after which the client must stop. */
    FirstFault fault() {
        return calls.fault();
    }

    /** Runs {@code action} on the response, and notes a failure of it as the client's fault. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action throws nothing
    void whenAnswered(CompletableFuture<Response> asked, Consumer<Response> action) {
        asked.thenAccept(response -> {
            try {
                action.accept(response);
            } catch (Throwable e) {
                fault().note(e);
            }
        });
    }

    String group() {
        return context.envelopes().group();
    }

    /** Returns the id that is pinned; empty until a member has known a leader or shown state. */
    public OptionalLong clusterId() {
        return context.envelopes().clusterId();
    }

    /** Returns the ports that the client was given, and those that answers have named. */
    public List<Endpoint> ports() {
        return List.copyOf(context.ports().all());
    }

    /** As {@link OpenCalls#takeTombstone}. */
    Optional<Result> takeTombstone() {
        return calls.takeTombstone();
    }

    /** Ends all requests, and those that follow, for this reason. */
    public void end(String why) {
        if (!calls.isClosed()) {
            context.windows().clear(); // first, or each call that ends would start a waiting one
            calls.close(why);
            context.keepAlives().end();
            context.closeWatch().end();
            context.search().end();
        }
    }

    private Request request(PortOperation operation, byte[] body, Optional<Endpoint> only, long timeoutNs) {
        return new Request(operation, CallPolicy.of(operation), body, only, ++lastNumber, context.timers().nowNs(),
            Math.max(0, timeoutNs));
    }

    private CompletableFuture<Response> begin(Request request, @Nullable QueryWindow window, LongConsumer onClusterId) {
        final Call call = new Call(context, calls, request, window, onClusterId);
        calls.admit(call);
        return call.response();
    }

    private Wire.Attempt sendOnce(Endpoint port, int operation, byte[] body, Consumer<Result> onResult) {
        return context.wire().send(port, context.envelopes().writeUntimed(operation, ++lastNumber, body), bytes -> {
            shared.onHeard(port); // a port that holds this group's requests may serve other groups
            final PortAnswer answer = context.envelopes().read(port, bytes, id -> {});
            if (operation == KeepAlive.OPERATION) {
                context.search().noteClaim(port, answer);
            }
            onResult.accept(answer.result());
        });
    }
}
