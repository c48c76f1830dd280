package io.balsa.kv.server.connection;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.pipeline.KeyWaiters;
import io.balsa.kv.server.pipeline.Pipeline;
import io.balsa.kv.server.route.ConnectionReads;
import io.balsa.kv.server.route.Slot;
import io.balsa.kv.store.Item;
import io.balsa.kv.store.KvStateMachine;

/**
 * Makes the attempts of one blocking command. An attempt is an ordinary command that succeeds or answers RESP's null.
 * Between attempts, the client's node waits for its own replica to show a change. The group keeps no waiter, so none is
 * lost with a leader.
 */
final class Attempts {
    /** The longest sleep between checks of the keys, and of whether the client has left. */
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /**
     * After this long, an attempt is made even without a change. A node that is cut off sees no changes, and the
     * attempt's error tells its client so.
     */
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(15);

    private final KvStateMachine machine;
    private final Pipeline pipeline;
    private final ConnectionReads reads;
    private final long startNs = System.nanoTime();
    /** The revision of the local replica just before the last attempt. */
    private long triedRevision;
    private long triedNs;

    Attempts(KvStateMachine machine, Pipeline pipeline, ConnectionReads reads) {
        this.machine = machine;
        this.pipeline = pipeline;
        this.reads = reads;
    }

    /** Tells whether {@code reply} is RESP's null array or null string, which means that an attempt found nothing. */
    static boolean isNull(KvReply reply) {
        return reply.equals(KvReply.Many.ABSENT) || reply.equals(KvReply.Bulk.ABSENT);
    }

    /**
     * Runs {@code call} once through the pipeline, and blocks for its reply. It first records the time and the local
     * revision, against which {@code changed} compares.
     */
    KvReply make(Call call) throws IOException {
        triedRevision = machine.view().revision();
        triedNs = System.nanoTime();
        final List<KvReply> replies = new ArrayList<>(1);
        pipeline.run(List.of(Slot.of(call)), (position, reply) -> replies.add(reply));
        reads.answered(call, replies.getFirst());
        return replies.getFirst();
    }

    /** Returns the local replica's item of {@code key} if its revision is above {@code triedRevision}, or else null. */
    Item changed(byte[] key) {
        final Item item = machine.view().item(key);
        return item != null && item.revision() > triedRevision ? item : null;
    }

    /** Lets every existing key count as changed until the next attempt. */
    void forgetRevision() {
        triedRevision = 0;
    }

    /**
     * Repeats {@code call} until its reply is not RESP's null, and returns that reply, which may be an error. An
     * attempt is made whenever {@code isPromising} is true, and otherwise once in {@code ATTEMPT_NS}.
     *
     * @param place the client's entry in the queues of its keys, on which it sleeps between attempts
     * @param millis the time from this object's creation after which the reply is the null array; 0 for no limit
     * @throws EOFException when the client leaves between attempts
     */
    KvReply repeat(Call call, KeyWaiters.Place place, long millis, BooleanSupplier isPromising,
                   BooleanSupplier clientHasLeft)
        throws IOException {
        final long timeoutNs = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
        KvReply reply = KvReply.Many.ABSENT;
        while (isNull(reply)) {
            final long nowNs = System.nanoTime();
            if (clientHasLeft.getAsBoolean()) {
                throw new EOFException("the client has left");
            } else if (nowNs - startNs >= timeoutNs) {
                return KvReply.Many.ABSENT;
            } else if (isPromising.getAsBoolean() || nowNs - triedNs > ATTEMPT_NS) {
                reply = make(call);
            } else {
                place.await(Math.min(POLL_INTERVAL_NS, timeoutNs - (nowNs - startNs)));
            }
        }
        return reply;
    }
}
