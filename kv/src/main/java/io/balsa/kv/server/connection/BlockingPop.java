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

/** Serves BLPOP and its relatives by {@link Attempts}. The client that has waited longest for a key tries first. */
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

    static boolean waits(Call call) {
        final CommandSpec spec = call instanceof Call.Update(Command command) && command.op() == OpCode.CALL
            ? CommandTable.find(command.name()) : null;
        return spec != null && spec.has(CommandSpec.Trait.BLOCKS);
    }

    /** Returns the reply; throws when the client leaves between attempts. One under way still pops its element. */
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

    private boolean isFilled(byte[] key) {
        final Item item = attempts.changed(key);
        return item != null && item.value().type() == type();
    }

    private ValueType type() {
        return spec.name().startsWith("BZ") ? ValueType.ZSET : ValueType.LIST;
    }
}
