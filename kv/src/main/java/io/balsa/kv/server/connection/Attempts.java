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
 * Makes the attempts of one blocking command. Each is an ordinary command that succeeds or answers null; between two of
 * them the client's node waits for its own replica to show a change. The group keeps no waiter, so none is lost with a
 * leader.
 */
final class Attempts {
    private static final long GLANCE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A node that is cut off sees no key come: an attempt tells its client so. */
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(15);

    private final KvStateMachine machine;
    private final Pipeline pipeline;
    private final ConnectionReads reads;
    private final long startNs = System.nanoTime();
    private long triedRevision;
    private long triedNs;

    Attempts(KvStateMachine machine, Pipeline pipeline, ConnectionReads reads) {
        this.machine = machine;
        this.pipeline = pipeline;
        this.reads = reads;
    }

    static boolean isNull(KvReply reply) {
        return reply.equals(KvReply.Many.ABSENT) || reply.equals(KvReply.Bulk.ABSENT);
    }

    KvReply make(Call call) throws IOException {
        triedRevision = machine.view().revision();
        triedNs = System.nanoTime();
        final List<KvReply> replies = new ArrayList<>(1);
        pipeline.run(List.of(Slot.of(call)), (position, reply) -> replies.add(reply));
        reads.answered(call, replies.getFirst());
        return replies.getFirst();
    }

    /** Returns the item of a key if it is newer than the last attempt, else null. */
    Item changed(byte[] key) {
        final Item item = machine.view().item(key);
        return item != null && item.revision() > triedRevision ? item : null;
    }

    /** Lets every key count as changed until the next attempt. */
    void forgetRevision() {
        triedRevision = 0;
    }

    /**
     * Makes an attempt whenever one is promising, and returns the first reply other than null.
     *
     * @param millis after which the answer is the null array; 0 means without end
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
                place.await(Math.min(GLANCE_NS, timeoutNs - (nowNs - startNs)));
            }
        }
        return reply;
    }
}
