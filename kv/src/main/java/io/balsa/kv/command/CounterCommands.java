package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.raft.spi.Levels.FIRST;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.List;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.StringValue;

/** Executes the commands on strings that hold numbers. */
final class CounterCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("INCR", FIRST, 2, (keys, arguments) -> add(keys, arguments.get(0), 1), WRITES, GROWS),
        ofKey("DECR", FIRST, 2, (keys, arguments) -> add(keys, arguments.get(0), -1), WRITES, GROWS),
        ofKey("INCRBY", FIRST, 3, CounterCommands::increment, WRITES, GROWS),
        ofKey("DECRBY", FIRST, 3, CounterCommands::decrement, WRITES, GROWS),
        ofKey("INCRBYFLOAT", STORE_TYPES, 3, CounterCommands::incrementByFloat, WRITES, GROWS));

    private CounterCommands() {
    }

    static long sum(long number, long delta) {
        final long sum = number + delta;
        if (((number ^ sum) & (delta ^ sum)) < 0) {
            throw new CommandException("increment or decrement would overflow");
        }
        return sum;
    }

    private static KvReply increment(Keyspace keys, List<byte[]> arguments) {
        return add(keys, arguments.get(0), Words.integer(arguments.get(1)));
    }

    private static KvReply decrement(Keyspace keys, List<byte[]> arguments) {
        final long delta = Words.integer(arguments.get(1));
        if (delta == Long.MIN_VALUE) {
            throw new CommandException("decrement would overflow");
        }
        return add(keys, arguments.get(0), -delta);
    }

    private static KvReply add(Keyspace keys, byte[] key, long delta) {
        final byte[] old = TypedKeys.string(keys, key);
        final long sum = sum(old == null ? 0 : Words.integer(old), delta);
        keys.put(key, StringValue.of(Decimal.format(sum)));
        return new KvReply.Int(sum);
    }

    private static KvReply incrementByFloat(Keyspace keys, List<byte[]> arguments) {
        final byte[] old = TypedKeys.string(keys, arguments.get(0));
        final LongDouble number = old == null ? LongDouble.ZERO : LongDouble.parse(old, Words.NO_FLOAT);
        final byte[] sum = number.plus(LongDouble.parse(arguments.get(1), Words.NO_FLOAT));
        keys.put(arguments.get(0), StringValue.of(sum));
        return Replies.bulk(sum);
    }
}
