package io.balsa.kv.server.connection;

import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.balsa.kv.command.Blocking;
import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ValueType;
import io.balsa.kv.resp.Call;
import io.balsa.kv.server.pipeline.KeyWaiters;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Item;
import io.balsa.kv.wire.OpCode;

/**
 * Serves BLPOP and its relatives by {@link Attempts}. A client tries once at its arrival, and then queues at this node.
 * When a key gets elements, the queued client that has waited longest for it tries first.
 */
final class BlockingPop {
    private final Shared shared;
    private final Attempts attempts;
    private final Call.Update call;
    private final CommandSpec spec;
    private final List<byte[]> arguments;

    BlockingPop(Shared shared, Attempts attempts, Call.Update call) {
        this.shared = shared;
        this.attempts = attempts;
        this.call = call;
        this.spec = CommandTable.find(call.command().name());
        this.arguments = call.command().arguments().subList(1, call.command().arguments().size());
    }

    /** Tells whether {@code call} is an update whose command has the trait {@code BLOCKS}, such as BLPOP. */
    static boolean waits(Call call) {
        final CommandSpec spec = call instanceof Call.Update(Command command) && command.op() == OpCode.CALL
            ? CommandTable.find(command.name()) : null;
        return spec != null && spec.has(CommandSpec.Trait.BLOCKS);
    }

    /**
     * Blocks until the pop succeeds or fails, and returns its reply, or the null array after the command's timeout.
     * Throws if the client leaves between attempts. An attempt that is under way then still pops its element.
     */
    KvReply await(BooleanSupplier clientHasLeft) throws IOException {
        final KvReply reply = attempts.make(call);
        if (!Attempts.isNull(reply)) {
            return reply;
        }
        try (KeyWaiters.Place place = shared.router().waiters().join(Blocking.awaitedKeys(spec, arguments), type())) {
            return attempts.repeat(call, place, Blocking.timeoutMillis(spec, arguments),
                () -> place.keysFirstFor().stream().anyMatch(this::isFilled), clientHasLeft);
        }
    }

    /** Tells whether {@code key} has changed in the local replica since the last attempt, and is of {@code type()}. */
    private boolean isFilled(byte[] key) {
        final Item item = attempts.changed(key);
        return item != null && item.value().type() == type();
    }

    /** Returns the type that the command pops from: a sorted set for the BZ commands, and otherwise a list. */
    private ValueType type() {
        return spec.name().startsWith("BZ") ? ValueType.ZSET : ValueType.LIST;
    }
}
