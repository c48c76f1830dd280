package io.balsa.client.internal.port;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

import io.balsa.client.internal.Cancellation;
import io.balsa.client.internal.FirstFault;
import io.balsa.client.internal.message.Result;
import io.balsa.client.internal.message.StreamMessages;
import org.jspecify.annotations.Nullable;

/**
 * Holds commands back at a port until there is room for their answers. A query can run again when its answer is
 * dropped, but a command runs once, and its member may have dropped the reply before the client asks again.
 *
 * <p>A request that has begun counts with the expected length of its answer, and then with the real length until the
 * answer has left. A <i>line</i> holds the requests of one client for one group. They begin in order, and the lines
 * take turns. Requests wait instead of being refused, since a refusal would reorder the batches of a stream.
 * {@link RequestBytes} bounds the waiting requests.
 *
 * <p>The requests of {@linkplain StallWatch stalled} groups reserve from a room of their own. Otherwise their callers
 * would take all room that becomes free, and healthy groups would wait until those requests are overdue.
 *
 * <p>Only the port's thread calls it. The futures may complete on any thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the actions pass every result on
final class AnswerRoom {
    /** The time after which an unanswered request counts for its line alone, since its group may hang. */
    static final long OVERDUE_NS = 1_000_000_000;

    private static final long CLIENT_BYTES = 8 << 20;
    private static final long PORT_BYTES = 32 << 20;
    private static final long STALLED_BYTES = 4 << 20;
    /** Each line has this room whatever the others hold, so a few short replies never wait for long ones. */
    private static final long ASSURED_BYTES = 8 << 10;

    /** Holds the clients that have requests here, by their connections. */
    private final Map<Object, Client> clients = new HashMap<>();
    /** Holds the lines with waiting requests, in the order of their turns. */
    private final SequencedSet<Line> turns = new LinkedHashSet<>();
    /** Holds the requests that have begun and are neither answered nor overdue, oldest first. */
    private final SequencedSet<Request> running = new LinkedHashSet<>();
    /** Holds the changes of the counts that futures have left for the port's thread. */
    private final Queue<Runnable> changes = new ConcurrentLinkedQueue<>();
    /** A lost change would keep its room for ever, so it ends the port. */
    private final FirstFault fault = new FirstFault();
    /** The bytes of all clients. Each counts with {@code CLIENT_BYTES} at most, so that none can stop the others. */
    private long portBytes;
    /** The expected bytes of those requests in {@code running} that began while their group was stalled. */
    private long stalledBytes;

    private static final class Client {
        final Object connection;
        final Map<ServedGroup, Line> lines = new HashMap<>();
        long bytes;

        Client(Object connection) {
            this.connection = connection;
        }
    }

    private static final class Line {
        final Client client;
        final ServedGroup group;
        /** Holds the requests that have not begun, each with the action that begins it. */
        final SequencedMap<Request, Runnable> waiting = new LinkedHashMap<>();
        int requests;
        long bytes;

        Line(Client client, ServedGroup group) {
            this.client = client;
            this.group = group;
        }

        boolean isStalled() {
            return group.stallWatch().isStalled(OVERDUE_NS, group.nowNs());
        }
    }

    private static final class Request {
        final Line line;
        final int commands;
        long begunNs;
        long lineBytes;
        long clientBytes;
        long stalledBytes;

        Request(Line line, int commands) {
            this.line = line;
            this.commands = commands;
        }

        long expectedBytes() {
            return line.group.replyEstimate().answerBytes(commands);
        }
    }

    /**
     * Begins {@code work} now if its answer has room, and otherwise in a later {@link #beginWaiting}.
     *
     * @param connection is equal for all requests of one client
     * @param departure  completes when the answer has left or is dropped, which frees its room
     * @return the result of {@code work}. Cancelling it cancels the work, or keeps it from beginning
     */
    CompletableFuture<Result> beginInTurn(Object connection, ServedGroup group, int commands,
                                          Supplier<CompletableFuture<Result>> work, CompletableFuture<?> departure) {
        beginWaiting();
        final Client client = clients.computeIfAbsent(connection, Client::new);
        final Line line = client.lines.computeIfAbsent(group, added -> new Line(client, added));
        final Request request = new Request(line, commands);
        final CompletableFuture<Result> result = new CompletableFuture<>();
        line.requests++;
        result.whenComplete((answer, thrown) -> {
            try {
                changes.add(() -> onEnded(request, answer, departure));
            } catch (Error e) {
                fault.note(e);
            }
        });
        departure.thenRun(() -> {
            try {
                changes.add(() -> remove(request));
            } catch (Error e) {
                fault.note(e);
            }
        });
        if (line.waiting.isEmpty() && hasRoomFor(request)) {
            begin(request, work, result);
        } else {
            line.waiting.put(request, () -> begin(request, work, result));
            turns.add(line);
        }
        return result;
    }

    /** Takes null for a request that has failed. */
    private void onEnded(Request request, @Nullable Result answer, CompletableFuture<?> departure) {
        endWait(request);
        final long bytes = answer == null || departure.isDone() ? 0 : answer.body().length;
        count(request, bytes, bytes, 0);
        if (answer != null && answer.status() == Result.Status.DONE && StreamMessages.countReplies(answer.body()) > 0) {
            final ServedGroup group = request.line.group;
            group.stallWatch().onReply();
            group.replyEstimate().learnFrom(answer.body());
        }
    }

    /** Returns whether any request waits for room. */
    boolean hasWaiting() {
        return !turns.isEmpty();
    }

    /** Does what {@link #beginWaiting} does, even if no count has changed: a stalled group may have found a leader. */
    void recheckWaiting() {
        fault.throwIfAny();
        beginWaiting();
        beginWhileRoomLasts();
    }

    /** Brings the counts up to date and, if any has changed, begins the waiting requests that have room now. */
    void beginWaiting() {
        boolean hasChanged = false;
        for (Runnable change = changes.poll(); change != null; change = changes.poll()) {
            change.run();
            hasChanged = true;
        }
        while (!turns.isEmpty() && !running.isEmpty() && isOverdue(running.getFirst())) {
            final Request overdue = running.removeFirst();
            count(overdue, overdue.lineBytes, 0, 0);
            hasChanged = true;
        }
        if (hasChanged) {
            beginWhileRoomLasts();
        }
    }

    private void beginWhileRoomLasts() {
        boolean hasBegun = true;
        while (hasBegun && !turns.isEmpty()) {
            hasBegun = beginOneOfEachLine();
        }
    }

    private static boolean isOverdue(Request request) {
        return request.line.group.nowNs() - request.begunNs >= OVERDUE_NS;
    }

    /** Begins the first request of each line that has room, and moves that line last. Returns whether any had room. */
    private boolean beginOneOfEachLine() {
        boolean hasBegun = false;
        for (final Line line : List.copyOf(turns)) {
            final Map.Entry<Request, Runnable> first = line.waiting.firstEntry();
            if (hasRoomFor(first.getKey())) {
                turns.addLast(line);
                endWait(first.getKey());
                first.getValue().run();
                hasBegun = true;
            }
        }
        return hasBegun;
    }

    /**
     * Returns whether {@code request} may begin. Beyond {@code ASSURED_BYTES} its own length plays no part, or short
     * answers would starve long ones. A client takes more only while it holds less than is free, which leaves room
     * beside clients that read slowly.
     */
    private boolean hasRoomFor(Request request) {
        final Line line = request.line;
        return line.bytes + request.expectedBytes() <= ASSURED_BYTES
            || (line.bytes < CLIENT_BYTES && line.client.bytes < Math.min(CLIENT_BYTES, PORT_BYTES - portBytes)
                && (stalledBytes < STALLED_BYTES || !line.isStalled()));
    }

    /** Reserves the expected room and begins {@code work}, which completes {@code result}, unless that is cancelled. */
    private void begin(Request request, Supplier<CompletableFuture<Result>> work, CompletableFuture<Result> result) {
        if (result.isDone()) {
            return;
        }
        request.begunNs = request.line.group.nowNs();
        running.add(request);
        final long bytes = request.expectedBytes();
        if (request.line.isStalled()) {
            count(request, bytes, 0, bytes);
        } else {
            count(request, bytes, bytes, 0);
        }
        request.line.group.stallWatch().onBegun(request.begunNs);
        try {
            final CompletableFuture<Result> begun = work.get();
            Cancellation.passBack(begun, result);
            begun.whenComplete((answer, thrown) -> {
                try {
                    if (thrown == null) {
                        result.complete(answer);
                    } else {
                        result.completeExceptionally(thrown);
                    }
                } catch (Error e) {
                    fault.note(e);
                }
            });
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
        }
    }

    /** Takes {@code request} out of {@code waiting} and {@code running}. A line without waiters loses its turn. */
    private void endWait(Request request) {
        running.remove(request);
        if (request.line.waiting.remove(request) != null && request.line.waiting.isEmpty()) {
            turns.remove(request.line);
        }
    }

    /** Frees the room of {@code request}, and forgets its line and its client if it was their last. */
    private void remove(Request request) {
        endWait(request);
        count(request, 0, 0, 0);
        final Line line = request.line;
        if (--line.requests == 0) {
            line.client.lines.remove(line.group);
        }
        if (line.client.lines.isEmpty()) {
            clients.remove(line.client.connection);
        }
    }

    /** Sets what {@code request} counts for its line, its client and the stalled groups, and updates all sums. */
    private void count(Request request, long lineBytes, long clientBytes, long itsStalledBytes) {
        final Client client = request.line.client;
        portBytes -= Math.min(client.bytes, CLIENT_BYTES);
        client.bytes += clientBytes - request.clientBytes;
        portBytes += Math.min(client.bytes, CLIENT_BYTES);
        request.line.bytes += lineBytes - request.lineBytes;
        stalledBytes += itsStalledBytes - request.stalledBytes;
        request.stalledBytes = itsStalledBytes;
        request.lineBytes = lineBytes;
        request.clientBytes = clientBytes;
    }
}
