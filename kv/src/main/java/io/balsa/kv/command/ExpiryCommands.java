package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.keyless;
import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.SETS_EXPIRY;
import static io.balsa.kv.command.CommandSpec.Trait.SHOWS_TIME;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Value;

/** Executes the commands that set and show when a key expires. */
final class ExpiryCommands {
    static final List<CommandSpec> ALL = List.of(
        setting("EXPIRE", ExpiryForm.EX),
        setting("PEXPIRE", ExpiryForm.PX),
        setting("EXPIREAT", ExpiryForm.EXAT),
        setting("PEXPIREAT", ExpiryForm.PXAT),
        ofKey("TTL", STORE_TYPES, 2, showing(ExpiryForm.EX), SHOWS_TIME),
        ofKey("PTTL", STORE_TYPES, 2, showing(ExpiryForm.PX), SHOWS_TIME),
        ofKey("EXPIRETIME", STORE_TYPES, 2, showing(ExpiryForm.EXAT)),
        ofKey("PEXPIRETIME", STORE_TYPES, 2, showing(ExpiryForm.PXAT)),
        ofKey("PERSIST", STORE_TYPES, 2, (keys, arguments) -> Replies.flag(persist(keys, arguments.get(0))), WRITES),
        keyless("TIME", STORE_TYPES, 1, (keys, arguments) -> time(keys.now()), SHOWS_TIME));

    private enum Condition {
        NX, XX, GT, LT
    }

    private ExpiryCommands() {
    }

    /** Takes a key's expiry away, and tells whether it had one. */
    static boolean persist(Keyspace keys, byte[] key) {
        final boolean expires = keys.expiresAt(key) != Keyspace.NEVER;
        if (expires) {
            keys.put(key, keys.get(key), Keyspace.NEVER);
        }
        return expires;
    }

    private static CommandSpec setting(String name, ExpiryForm form) {
        final String command = name.toLowerCase(Locale.ROOT);
        return ofKey(name, STORE_TYPES, -3, (keys, arguments) -> expire(keys, arguments, form, command), WRITES, GROWS,
            SETS_EXPIRY);
    }

    private static KvReply expire(Keyspace keys, List<byte[]> arguments, ExpiryForm form, String command) {
        final Set<Condition> conditions = conditions(arguments.subList(2, arguments.size()));
        if (conditions.contains(Condition.GT) || conditions.contains(Condition.LT)) {
            keys.now(); // the comparison depends on it
        }
        final long wanted = form.expiry(keys, Words.integer(arguments.get(1)), command);
        final Value value = keys.get(arguments.get(0));
        final long present = keys.expiresAt(arguments.get(0));
        boolean allowed = value != null;
        for (final Condition condition : conditions) {
            allowed &= switch (condition) {
                case NX -> present == Keyspace.NEVER;
                case XX -> present != Keyspace.NEVER;
                case GT -> keys.dateOf(wanted) > keys.dateOf(present);
                case LT -> keys.dateOf(wanted) < keys.dateOf(present);
            };
        }
        if (allowed) {
            keys.put(arguments.get(0), value, wanted);
        }
        return Replies.flag(allowed);
    }

    private static Set<Condition> conditions(List<byte[]> words) {
        final Set<Condition> conditions = EnumSet.noneOf(Condition.class);
        for (final byte[] word : words) {
            final String option = CommandTable.name(word);
            switch (option) {
                case "NX", "XX", "GT", "LT" -> conditions.add(Condition.valueOf(option));
                default -> throw new CommandException("Unsupported option " + Words.quoted(word));
            }
        }
        if (conditions.contains(Condition.NX) && conditions.size() > 1) {
            throw new CommandException("NX and XX, GT or LT options at the same time are not compatible");
        }
        if (conditions.contains(Condition.GT) && conditions.contains(Condition.LT)) {
            throw new CommandException("GT and LT options at the same time are not compatible");
        }
        return conditions;
    }

    private static CommandSpec.Body showing(ExpiryForm form) {
        return (keys, arguments) -> {
            if (keys.get(arguments.get(0)) == null) {
                return new KvReply.Int(-2);
            }
            final long expiresAt = keys.dateOf(keys.expiresAt(arguments.get(0)));
            return new KvReply.Int(expiresAt == Keyspace.NEVER ? -1 : form.amount(expiresAt, keys.now()));
        };
    }

    private static KvReply time(long millis) {
        return new KvReply.Values(List.of(Decimal.format(millis / 1000), Decimal.format(millis % 1000 * 1000)));
    }
}
