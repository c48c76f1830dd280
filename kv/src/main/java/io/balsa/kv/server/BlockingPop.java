package io.balsa.kv.server;

import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.balsa.kv.command.Blocking;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ValueType;
import io.balsa.kv.resp.Call;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Item;
import io.balsa.kv.wire.OpCode;

/**
 * Serves BLPOP and its relatives. Each attempt is an ordinary command that pops or answers null; between two of them
 * the client's node waits for its own replica to show a key. The group keeps no waiter, so none is lost with a leader.
 */
final class BlockingPop {
    private static final long GLANCE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** A node that is cut off sees no key come: an attempt tells its client so. */
    private static final long ATTEMPT_NS = TimeUnit.SECONDS.toNanos(15);

    private final RespServer.Shared shared;
    private final Pipeline pipeline;
    private final ConnectionReads reads;
    private final Call.Update call;
    private final CommandSpec spec;
    private final List<byte[]> arguments;
    private long triedRevision;
    private long triedNs;

    BlockingPop(RespServer.Shared shared, Pipeline pipeline, ConnectionReads reads, Call.Update call) {
        this.shared = shared;
        this.pipeline = pipeline;
        this.reads = reads;
        this.call = call;
        this.spec = CommandTable.find(call.command().name());
        this.arguments = call.command().arguments().subList(1, call.command().arguments().size());
    }

    static boolean waits(Call call) {
        final CommandSpec spec = call instanceof Call.Update(Command command) && command.op() == OpCode.CALL
            ? CommandTable.find(command.name()) : null;
        return spec != null && spec.has(CommandSpec.Trait.BLOCKS);
    }

    /** Returns the reply; throws when the client leaves between attempts. One under way still pops its element. */
    KvReply await(BooleanSupplier clientHasLeft) throws IOException {
        final long startNs = System.nanoTime();
        KvReply reply = attempt();
        if (!isNull(reply)) {
            return reply;
        }
        final long millis = Blocking.timeoutMillis(spec, arguments);
        final long timeoutNs = millis == 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(millis);
        try (KeyWaiters.Place place = shared.router().waiters().join(Blocking.awaitedKeys(spec, arguments), type())) {
            while (isNull(reply)) {
                final long nowNs = System.nanoTime();
                if (clientHasLeft.getAsBoolean()) {
                    throw new EOFException("the client has left");
                } else if (nowNs - startNs >= timeoutNs) {
                    return KvReply.Many.ABSENT;
                } else if (place.keysFirstFor().stream().anyMatch(this::isFilled) || nowNs - triedNs > ATTEMPT_NS) {
                    reply = attempt();
                } else {
                    place.await(Math.min(GLANCE_NS, timeoutNs - (nowNs - startNs)));
                }
            }
        }
        return reply;
    }

    private boolean isFilled(byte[] key) {
        final Item item = shared.machine().view().item(key);
        return item != null && item.revision() > triedRevision && item.value().type() == type();
    }

    private ValueType type() {
        return spec.name().startsWith("BZ") ? ValueType.ZSET : ValueType.LIST;
    }

    private KvReply attempt() throws IOException {
        triedRevision = shared.machine().view().revision();
        triedNs = System.nanoTime();
        final List<KvReply> replies = new ArrayList<>(1);
        pipeline.run(List.of(Slot.of(call)), (position, reply) -> replies.add(reply));
        reads.answered(call, replies.getFirst());
        return replies.getFirst();
    }

    private static boolean isNull(KvReply reply) {
        return reply.equals(KvReply.Many.ABSENT) || reply.equals(KvReply.Bulk.ABSENT);
    }
}
