package io.balsa.kv.server.forward;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

import io.balsa.kv.resp.Call;
import io.balsa.kv.server.route.Route;
import io.balsa.kv.server.route.Route.Attempt;
import io.balsa.kv.server.route.Route.Result;
import io.balsa.kv.store.Caller;

/**
 * Sends the short {@linkplain io.balsa.kv.server.route rounds} of many clients to the leader together. A sender thread
 * writes the waiting rounds to one connection, as one shared batch of up to about {@code BATCH_CALLS} calls, and hands
 * out the answers. Rounds that come meanwhile go with the next shared batch.
 *
 * <p>Each call keeps its client's session and number, and a shared batch serves one user. Read-only rounds are sent
 * apart from those that write, so they wait for no commit. Retries are left to the client's pipeline. For any thread.
 */
final class ForwardBatcher {
    /** The usual limit on senders for each {@link Kind}. More would shorten the wait, but send smaller batches. */
    private static final int USUAL_SENDERS = 2;
    /** The limit on senders while the leader answers slowly. The additional ones start {@link #APART_NS} apart. */
    private static final int MAX_SENDERS = 8;
    private static final long APART_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** So many idle threads stay until {@code close}, so that rare commands need not each start one. */
    private static final int KEPT_THREADS = 1;
    private static final int PLATFORM_THREADS = 16;
    private static final long IDLE_THREAD_SECONDS = 2;
    private static final int BATCH_CALLS = 256;
    /**
     * After so many bytes of dropped replies, the remaining reads are quicker on connections of their own. A reply is
     * dropped if its round has no memory for it.
     */
    private static final int MAX_DROPPED_BYTES = 256 << 10;

    /** Says which rounds may be sent together. */
    private record Kind(Caller caller, boolean onlyReads) {
    }

    /** Holds the rounds of one kind that wait, and counts their senders. */
    private static final class RoundQueue {
        private final ArrayDeque<List<ForwardedCall>> rounds = new ArrayDeque<>();
        private int senders;
        /** When a batch was last taken from this queue. */
        private long sentNs;

        /**
         * Tells whether rounds wait and another sender may start. From {@code USUAL_SENDERS} up to {@code MAX_SENDERS},
         * that requires that no batch was taken for {@code APART_NS}.
         */
        boolean needsSender(long nowNs) {
            return !rounds.isEmpty()
                && (senders < USUAL_SENDERS || (senders < MAX_SENDERS && nowNs - sentNs > APART_NS));
        }
    }

    private final LongFunction<Optional<Route>> leader;
    /** Runs the senders, on platform threads if possible: they need no poller, which about halves the CPU time. */
    private final ExecutorService threads = new ThreadPoolExecutor(KEPT_THREADS, PLATFORM_THREADS, IDLE_THREAD_SECONDS,
        TimeUnit.SECONDS, new SynchronousQueue<>(), Thread.ofPlatform().daemon().name("resp-forward-", 0).factory(),
        (sender, full) -> Thread.ofVirtual().name("resp-forward").start(sender));
    private final Map<Kind, RoundQueue> queues = new HashMap<>();
    private volatile boolean hasNewRounds;
    /** The deadline of the round that was added last, which a new batch takes. Each client enforces its own. */
    private volatile long deadlineNs;

    /** Makes the batcher; {@code leader} opens a route to the leader by a deadline. */
    ForwardBatcher(LongFunction<Optional<Route>> leader) {
        this.leader = leader;
    }

    /**
     * Queues {@code round} for a running sender or the next {@code dispatch}. The round must not be empty, and its
     * reads must follow all its writes.
     */
    synchronized void add(Caller caller, List<ForwardedCall> round, long roundDeadlineNs) {
        final Kind kind = new Kind(caller, round.getFirst().call instanceof Call.Look);
        queues.computeIfAbsent(kind, absent -> new RoundQueue()).rounds.add(round);
        deadlineNs = roundDeadlineNs;
        hasNewRounds = true;
    }

    /**
     * Starts senders for the queued rounds, up to the limit on senders. Does not block. It does nothing unless a round
     * was added since {@code startSenders} last ran.
     */
    void dispatch() {
        if (hasNewRounds) {
            startSenders();
        }
    }

    /** Ends each platform thread once it is idle. Later senders run on virtual threads. */
    void close() {
        threads.shutdown();
    }

    /** Clears {@code hasNewRounds}, and starts senders, each with a first batch, while a queue needs one. */
    private synchronized void startSenders() {
        hasNewRounds = false;
        queues.forEach((kind, queue) -> {
            while (queue.needsSender(System.nanoTime())) {
                final List<ForwardedCall> batch = takeBatch(queue);
                threads.execute(() -> serve(kind, queue, batch));
                queue.senders++;
            }
        });
    }

    /**
     * Takes waiting rounds, with their reads last: a read before a write would go through the leader's log. It takes
     * whole rounds until it has at least {@code BATCH_CALLS} calls or none is left, and sets {@code sentNs} if it took
     * any.
     */
    private static List<ForwardedCall> takeBatch(RoundQueue queue) {
        final List<ForwardedCall> batch = new ArrayList<>();
        final List<ForwardedCall> looks = new ArrayList<>();
        while (!queue.rounds.isEmpty() && batch.size() + looks.size() < BATCH_CALLS) {
            for (final ForwardedCall forwarded : queue.rounds.removeFirst()) {
                (forwarded.call instanceof Call.Look ? looks : batch).add(forwarded);
            }
        }
        batch.addAll(looks);
        queue.sentNs = batch.isEmpty() ? queue.sentNs : System.nanoTime();
        return batch;
    }

    /** Runs a sender: forwards {@code first}, and then further batches until {@code queue} is empty. */
    private void serve(Kind kind, RoundQueue queue, List<ForwardedCall> first) {
        try {
            for (List<ForwardedCall> batch = first; !batch.isEmpty(); batch = takeNextBatch(queue)) {
                forward(kind.caller, batch);
            }
        } finally {
            retire(kind, queue);
        }
    }

    private synchronized List<ForwardedCall> takeNextBatch(RoundQueue queue) {
        return takeBatch(queue);
    }

    /** Ends a sender. Starts another if rounds have arrived meanwhile, and removes a queue that is unused. */
    private synchronized void retire(Kind kind, RoundQueue queue) {
        queue.senders--;
        if (!queue.rounds.isEmpty()) {
            startSenders();
        } else if (queue.senders == 0) {
            queues.remove(kind);
        }
    }

    /**
     * Sends {@code batch} to the leader, and completes every call with its result or as abandoned. All calls are
     * abandoned if there is no route. Once more than {@code MAX_DROPPED_BYTES} of replies were dropped, the remaining
     * reads are abandoned.
     */
    private void forward(Caller caller, List<ForwardedCall> batch) {
        final long byNs = deadlineNs;
        int answered = 0;
        try {
            Result result;
            try (Route route = leader.apply(byNs).orElse(null)) {
                if (route == null) {
                    return;
                }
                route.actFor(caller);
                final List<Attempt> attempts = new ArrayList<>(batch.size());
                for (final ForwardedCall forwarded : batch) {
                    attempts.add(forwarded.submitTo(route));
                }
                route.flush();
                result = attempts.getFirst().await(byNs);
                for (long dropped = 0; answered < batch.size() - 1;) {
                    dropped += batch.get(answered++).deliver(result);
                    if (dropped > MAX_DROPPED_BYTES && batch.get(answered).call instanceof Call.Look) {
                        return;
                    }
                    result = attempts.get(answered).await(byNs);
                }
            }
            // The connection is back in the pool by now, so the next round of this client needs no new one.
            batch.get(answered++).deliver(result);
        } finally {
            batch.subList(answered, batch.size()).forEach(ForwardedCall::abandon);
        }
    }
}
