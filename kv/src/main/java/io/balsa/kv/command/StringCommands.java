package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.ofKeys;
import static io.balsa.kv.command.CommandSpec.ofPairs;
import static io.balsa.kv.command.CommandSpec.Trait.AMPLIFIES;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.SETS_EXPIRY;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.LISTS;
import static io.balsa.raft.spi.Levels.FIRST;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.StringValue;

/** Executes the commands on strings. */
final class StringCommands {
    /**
     * The commands, each with its name, feature level and arity. The arity counts the name too, and a negative one is a
     * minimum.
     */
    static final List<CommandSpec> ALL = List.of(
        ofKey("GET", FIRST, 2, StringCommands::get),
        ofKey("STRLEN", FIRST, 2, (keys, arguments) -> new KvReply.Int(orEmpty(keys, arguments.get(0)).length)),
        ofKey("GETRANGE", STORE_TYPES, 4, StringCommands::getRange).costs(LISTS),
        ofKey("SUBSTR", STORE_TYPES, 4, StringCommands::getRange).costs(LISTS),
        ofKeys("MGET", FIRST, -2, -1, StringCommands::getAll),
        ofKey("SET", FIRST, -3, StringCommands::set, WRITES, GROWS),
        ofKey("SETNX", STORE_TYPES, 3, StringCommands::setAllIfAbsent, WRITES, GROWS),
        ofKey("SETEX", STORE_TYPES, 4, settingFor(ExpiryForm.EX, "setex"), WRITES, GROWS),
        ofKey("PSETEX", STORE_TYPES, 4, settingFor(ExpiryForm.PX, "psetex"), WRITES, GROWS),
        ofKey("GETSET", STORE_TYPES, 3, StringCommands::getAndSet, WRITES, GROWS),
        ofKey("GETDEL", STORE_TYPES, 2, StringCommands::getAndDelete, WRITES),
        ofKey("GETEX", STORE_TYPES, -2, StringCommands::getAndExpire, WRITES, GROWS, SETS_EXPIRY),
        ofKey("APPEND", FIRST, 3, StringCommands::append, WRITES, GROWS),
        ofKey("SETRANGE", STORE_TYPES, 4, StringCommands::setRange, WRITES, GROWS, AMPLIFIES),
        ofKey("CAS", FIRST, 4, (keys, arguments) -> compareAndSet(keys, arguments, arguments.get(1)), WRITES, GROWS),
        ofKey("CASABSENT", FIRST, 3, (keys, arguments) -> compareAndSet(keys, arguments, null), WRITES, GROWS),
        ofPairs("MSET", FIRST, -3, StringCommands::setAll, WRITES, GROWS),
        ofPairs("MSETNX", STORE_TYPES, -3, StringCommands::setAllIfAbsent, WRITES, GROWS));

    private StringCommands() {
    }

    /** Returns the string at {@code key}, or an empty array if the key is absent. Throws if it holds another type. */
    private static byte[] orEmpty(Keyspace keys, byte[] key) {
        final byte[] value = TypedKeys.string(keys, key);
        return value == null ? new byte[0] : value;
    }

    private static KvReply get(Keyspace keys, List<byte[]> arguments) {
        return Replies.bulk(TypedKeys.string(keys, arguments.getFirst()));
    }

    /**
     * Executes GETRANGE and SUBSTR, and charges the bytes of the reply to {@code keys.work()}. Both offsets are
     * inclusive, and a negative one counts from the end. An absent key counts as an empty string.
     */
    private static KvReply getRange(Keyspace keys, List<byte[]> arguments) {
        final long start = Words.integer(arguments.get(1));
        final long stop = Words.integer(arguments.get(2));
        final byte[] value = orEmpty(keys, arguments.get(0));
        // Unlike LRANGE, Redis takes a stop before the beginning for the first byte.
        final Span span = start < 0 && start > stop ? Span.EMPTY
            : Span.ofIndexes(start, Math.max(stop, -value.length), value.length);
        keys.work().read(span.length());
        keys.work().hold(span.length());
        return Replies.bulk(span.length() == value.length ? value : Arrays.copyOfRange(value, span.from(), span.to()));
    }

    /**
     * Executes MGET, for which a key of another type is absent. Throws if the values together exceed
     * {@code Limits.REPLY_BYTES}.
     */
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

    /**
     * Executes SET with its {@code StringOptions}. Replies OK, or null if NX or XX prevents the write. With GET, it
     * replies with the old value in both cases.
     */
    private static KvReply set(Keyspace keys, List<byte[]> arguments) {
        if (arguments.size() == 2) {
            return setAll(keys, arguments);
        }
        final byte[] key = arguments.get(0);
        final StringOptions options = StringOptions.ofSet(arguments);
        final long expiresAt = options.expiry(keys, key, "set");
        final KvReply old = options.answersOld() ? get(keys, arguments) : KvReply.Bulk.ABSENT;
        if (!options.allows(keys, key)) {
            return old;
        }
        keys.put(key, StringValue.of(arguments.get(1)), expiresAt);
        return options.answersOld() ? old : KvReply.Ok.OK;
    }

    /** Returns the body of SETEX or PSETEX, whose TTL is given in {@code form}; {@code command} names it in errors. */
    private static CommandSpec.Body settingFor(ExpiryForm form, String command) {
        return (keys, arguments) -> {
            final long expiresAt = form.positive(keys, arguments.get(1), command);
            keys.put(arguments.get(0), StringValue.of(arguments.get(2)), expiresAt);
            return KvReply.Ok.OK;
        };
    }

    /**
     * Executes MSET, or SET without options. It also removes the expiries of the keys. Throws if the last key lacks a
     * value.
     */
    private static KvReply setAll(Keyspace keys, List<byte[]> arguments) {
        Words.requireArity(arguments.size() % 2 == 0, "mset");
        for (int i = 0; i < arguments.size(); i += 2) {
            keys.put(arguments.get(i), StringValue.of(arguments.get(i + 1)), Keyspace.NEVER);
        }
        return KvReply.Ok.OK;
    }

    /**
     * Executes MSETNX and SETNX. If any key exists, it sets none and replies 0; otherwise it sets all and replies 1.
     */
    private static KvReply setAllIfAbsent(Keyspace keys, List<byte[]> arguments) {
        Words.requireArity(arguments.size() % 2 == 0, "msetnx");
        for (int i = 0; i < arguments.size(); i += 2) {
            if (keys.get(arguments.get(i)) != null) {
                return KvReply.Int.ZERO;
            }
        }
        setAll(keys, arguments);
        return KvReply.Int.ONE;
    }

    /** Executes GETSET, which replies with the old value and removes the key's expiry. */
    private static KvReply getAndSet(Keyspace keys, List<byte[]> arguments) {
        final KvReply old = get(keys, arguments);
        setAll(keys, arguments);
        return old;
    }

    private static KvReply getAndDelete(Keyspace keys, List<byte[]> arguments) {
        final KvReply old = get(keys, arguments);
        keys.remove(arguments.get(0));
        return old;
    }

    /**
     * Executes GETEX, which replies with the value, and sets or removes the expiry if an option says so. For an absent
     * key, the amount of the expiry is not checked.
     */
    private static KvReply getAndExpire(Keyspace keys, List<byte[]> arguments) {
        final byte[] key = arguments.get(0);
        final StringOptions options = StringOptions.ofGetEx(arguments);
        final StringValue string = TypedKeys.stringValue(keys, key);
        if (string != null && options.expires()) {
            keys.put(key, string, options.expiry(keys, key, "getex"));
        } else if (options.persists()) {
            ExpiryCommands.persist(keys, key);
        }
        return Replies.bulk(string == null ? null : string.bytes());
    }

    private static KvReply append(Keyspace keys, List<byte[]> arguments) {
        final byte[] old = orEmpty(keys, arguments.get(0));
        return write(keys, arguments.get(0), old, old.length, arguments.get(1));
    }

    /**
     * Executes SETRANGE, and replies with the resulting length. An empty patch changes nothing, and creates no key. A
     * negative offset throws.
     */
    private static KvReply setRange(Keyspace keys, List<byte[]> arguments) {
        final long offset = Words.integer(arguments.get(1));
        if (offset < 0) {
            throw new CommandException("offset is out of range");
        }
        final byte[] old = orEmpty(keys, arguments.get(0));
        final byte[] patch = arguments.get(2);
        return patch.length == 0 ? new KvReply.Int(old.length) : write(keys, arguments.get(0), old, offset, patch);
    }

    /**
     * Stores a copy of {@code old} with {@code patch} at {@code offset}, padded with zeros, and replies with the new
     * length. The key keeps its expiry, and {@code old} is charged to {@code keys.work()}, since it stays in memory
     * while readers see it. Throws if the patch would end beyond {@code Limits.VALUE_BYTES}.
     */
    private static KvReply write(Keyspace keys, byte[] key, byte[] old, long offset, byte[] patch) {
        if (offset > Limits.VALUE_BYTES - patch.length) {
            throw new CommandException("the value would be " + Long.toUnsignedString(offset + patch.length)
                + " bytes long, the limit is " + Limits.VALUE_BYTES);
        }
        // The old string stays while readers see it, and G1 gives a long one whole regions.
        keys.work().keep(old.length < Limits.VALUE_BYTES / 2 ? old.length : 2L * old.length);
        final byte[] value = Arrays.copyOf(old, Math.max(old.length, (int) offset + patch.length));
        System.arraycopy(patch, 0, value, (int) offset, patch.length);
        keys.put(key, StringValue.of(value));
        return new KvReply.Int(value.length);
    }

    /**
     * Sets the key if its value equals {@code expected}, where null means absent. Replies 1 if it did, or else 0. The
     * new value is the last argument. Unlike SET, it keeps the key's expiry.
     */
    private static KvReply compareAndSet(Keyspace keys, List<byte[]> arguments, byte[] expected) {
        if (!Arrays.equals(TypedKeys.string(keys, arguments.getFirst()), expected)) {
            return KvReply.Int.ZERO;
        }
        keys.put(arguments.getFirst(), StringValue.of(arguments.getLast()));
        return KvReply.Int.ONE;
    }
}
