package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.StringValue;

/** Executes the commands on strings. */
final class StringCommands {
    static final List<CommandSpec> ALL = List.of(
        CommandSpec.ofKey("GET", 2, StringCommands::get),
        CommandSpec.ofKey("STRLEN", 2, (keys, arguments) -> new KvReply.Int(orEmpty(keys, arguments.get(0)).length)),
        new CommandSpec("EXISTS", -2, 1, -1, 1, Set.of(), StringCommands::exists),
        new CommandSpec("MGET", -2, 1, -1, 1, Set.of(), StringCommands::getAll),
        CommandSpec.ofKey("SET", 3, StringCommands::setAll, WRITES, GROWS),
        CommandSpec.ofKey("APPEND", 3, StringCommands::append, WRITES, GROWS),
        new CommandSpec("DEL", -2, 1, -1, 1, Set.of(WRITES), StringCommands::delete),
        CommandSpec.ofKey("CAS", 4, (keys, arguments) -> swap(keys, arguments, arguments.get(1)), WRITES, GROWS),
        CommandSpec.ofKey("CASABSENT", 3, (keys, arguments) -> swap(keys, arguments, null), WRITES, GROWS),
        CommandSpec.ofKey("INCRBY", 3, StringCommands::increment, WRITES, GROWS),
        new CommandSpec("MSET", -3, 1, -1, 2, Set.of(WRITES, GROWS), StringCommands::setAll));

    private StringCommands() {
    }

    /** Returns the string of a key, or null. */
    private static byte[] string(Keyspace keys, byte[] key) {
        return switch (keys.get(key)) {
            case null -> null;
            case StringValue string -> string.bytes();
            default -> throw CommandException.wrongType();
        };
    }

    private static byte[] orEmpty(Keyspace keys, byte[] key) {
        final byte[] value = string(keys, key);
        return value == null ? new byte[0] : value;
    }

    private static KvReply get(Keyspace keys, List<byte[]> arguments) {
        final byte[] value = string(keys, arguments.getFirst());
        return value == null ? KvReply.Bulk.ABSENT : new KvReply.Bulk(value);
    }

    private static KvReply exists(Keyspace keys, List<byte[]> arguments) {
        return new KvReply.Int(arguments.stream().filter(key -> keys.get(key) != null).count());
    }

    private static KvReply getAll(Keyspace keys, List<byte[]> arguments) {
        final List<byte[]> values = new ArrayList<>(arguments.size());
        long bytes = 0;
        for (final byte[] key : arguments) {
            final byte[] value = keys.get(key) instanceof StringValue string ? string.bytes() : null;
            bytes += value == null ? 0 : value.length;
            values.add(value);
        }
        if (bytes > Limits.REPLY_BYTES) {
            throw new CommandException("the values are " + bytes + " bytes, the limit for one reply is "
                + Limits.REPLY_BYTES + "; ask for fewer keys");
        }
        return new KvReply.Values(values);
    }

    private static KvReply setAll(Keyspace keys, List<byte[]> arguments) {
        if (arguments.size() % 2 != 0) {
            throw new CommandException("wrong number of arguments for 'mset' command");
        }
        for (int i = 0; i < arguments.size(); i += 2) {
            keys.put(arguments.get(i), new StringValue(arguments.get(i + 1)), Keyspace.NEVER);
        }
        return KvReply.Ok.OK;
    }

    private static KvReply append(Keyspace keys, List<byte[]> arguments) {
        final byte[] old = orEmpty(keys, arguments.get(0));
        final byte[] suffix = arguments.get(1);
        if (old.length + suffix.length > Limits.VALUE_BYTES) {
            throw new CommandException("the value would be " + (old.length + suffix.length)
                + " bytes long, the limit is " + Limits.VALUE_BYTES);
        }
        final byte[] value = Arrays.copyOf(old, old.length + suffix.length);
        System.arraycopy(suffix, 0, value, old.length, suffix.length);
        keys.put(arguments.get(0), new StringValue(value));
        return new KvReply.Int(value.length);
    }

    private static KvReply delete(Keyspace keys, List<byte[]> arguments) {
        long removed = 0;
        for (final byte[] key : arguments) {
            removed += keys.remove(key) ? 1 : 0;
        }
        return new KvReply.Int(removed);
    }

    private static KvReply swap(Keyspace keys, List<byte[]> arguments, byte[] expected) {
        if (!Arrays.equals(string(keys, arguments.getFirst()), expected)) {
            return KvReply.Int.ZERO;
        }
        keys.put(arguments.getFirst(), new StringValue(arguments.getLast()));
        return KvReply.Int.ONE;
    }

    private static KvReply increment(Keyspace keys, List<byte[]> arguments) {
        final long delta = integer(arguments.get(1));
        final byte[] old = string(keys, arguments.get(0));
        final long number = old == null ? 0 : integer(old);
        final long sum = number + delta;
        if (((number ^ sum) & (delta ^ sum)) < 0) {
            throw new CommandException("increment or decrement would overflow");
        }
        keys.put(arguments.get(0), new StringValue(Decimal.format(sum)));
        return new KvReply.Int(sum);
    }

    private static long integer(byte[] text) {
        if (!Decimal.isNumber(text)) {
            throw new CommandException("value is not an integer or out of range");
        }
        return Decimal.parse(text);
    }
}
