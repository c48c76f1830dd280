package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.LISTS;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.List;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Element;
import io.balsa.kv.data.HashValue;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Sequence;

/** Executes the commands on hashes, beside those of {@link TableCommands}. */
final class HashCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("HGET", STORE_TYPES, 3, (keys, arguments) -> Replies.bulk(field(keys, arguments))),
        ofKey("HMGET", STORE_TYPES, -3, HashCommands::getSeveral),
        ofKey("HSTRLEN", STORE_TYPES, 3, HashCommands::length),
        ofKey("HGETALL", STORE_TYPES, 2,
            (keys, arguments) -> Replies.pairs(keys, KvReply.Shape.MAP, fields(keys, arguments))).costs(LISTS),
        ofKey("HKEYS", STORE_TYPES, 2,
            (keys, arguments) -> Replies.strings(keys, fields(keys, arguments), Element::name)).costs(LISTS),
        ofKey("HVALS", STORE_TYPES, 2,
            (keys, arguments) -> Replies.strings(keys, fields(keys, arguments), Element::value)).costs(LISTS),
        ofKey("HSET", STORE_TYPES, -4, HashCommands::set, WRITES, GROWS),
        ofKey("HMSET", STORE_TYPES, -4, HashCommands::setSeveral, WRITES, GROWS),
        ofKey("HSETNX", STORE_TYPES, 4, HashCommands::setIfAbsent, WRITES, GROWS),
        ofKey("HINCRBY", STORE_TYPES, 4, HashCommands::increment, WRITES, GROWS),
        ofKey("HINCRBYFLOAT", STORE_TYPES, 4, HashCommands::incrementByFloat, WRITES, GROWS));

    private HashCommands() {
    }

    private static Sequence<Element> fields(Keyspace keys, List<byte[]> arguments) {
        return TypedKeys.hash(keys, arguments.get(0)).elements();
    }

    /** Returns the value that the first two arguments name, or null. */
    private static byte[] field(Keyspace keys, List<byte[]> arguments) {
        return valueOf(TypedKeys.hash(keys, arguments.get(0)).find(arguments.get(1)));
    }

    private static void putField(Keyspace keys, List<byte[]> arguments, byte[] value) {
        keys.put(arguments.get(0), TypedKeys.hash(keys, arguments.get(0)).with(Element.field(arguments.get(1), value)));
    }

    private static byte[] valueOf(Element field) {
        return field == null ? null : field.value();
    }

    private static KvReply getSeveral(Keyspace keys, List<byte[]> arguments) {
        final HashValue hash = TypedKeys.hash(keys, arguments.get(0));
        return Replies.strings(keys, Words.afterFirst(arguments), name -> valueOf(hash.find(name)));
    }

    private static KvReply length(Keyspace keys, List<byte[]> arguments) {
        final byte[] value = field(keys, arguments);
        return new KvReply.Int(value == null ? 0 : value.length);
    }

    private static KvReply set(Keyspace keys, List<byte[]> arguments) {
        Words.requireArity(arguments.size() % 2 == 1, "hset");
        final HashValue before = TypedKeys.hash(keys, arguments.get(0));
        HashValue after = before;
        for (int i = 1; i < arguments.size(); i += 2) {
            final boolean wasPacked = after.table().isPacked();
            after = after.with(Element.field(arguments.get(i), arguments.get(i + 1)));
            // Only here can one command rebuild a table again and again: by long and short values in turn.
            keys.work().step(wasPacked == after.table().isPacked() ? 0 : after.size());
        }
        keys.put(arguments.get(0), after);
        return new KvReply.Int(after.size() - before.size());
    }

    private static KvReply setSeveral(Keyspace keys, List<byte[]> arguments) {
        Words.requireArity(arguments.size() % 2 == 1, "hmset");
        set(keys, arguments);
        return KvReply.Ok.OK;
    }

    private static KvReply setIfAbsent(Keyspace keys, List<byte[]> arguments) {
        return field(keys, arguments) == null ? set(keys, arguments) : KvReply.Int.ZERO;
    }

    private static KvReply increment(Keyspace keys, List<byte[]> arguments) {
        final long delta = Words.integer(arguments.get(2));
        final byte[] old = field(keys, arguments);
        final long number = old == null ? 0 : Words.integer(old, "hash value is not an integer");
        final long sum = CounterCommands.sum(number, delta);
        putField(keys, arguments, Decimal.format(sum));
        return new KvReply.Int(sum);
    }

    private static KvReply incrementByFloat(Keyspace keys, List<byte[]> arguments) {
        final LongDouble delta = LongDouble.parse(arguments.get(2), Words.NO_FLOAT);
        if (delta.isInfinite()) {
            throw new CommandException("value is NaN or Infinity");
        }
        final byte[] old = field(keys, arguments);
        final byte[] sum = delta.plus(old == null ? LongDouble.ZERO
            : LongDouble.parse(old, "hash value is not a float"));
        putField(keys, arguments, sum);
        return Replies.bulk(sum);
    }
}
