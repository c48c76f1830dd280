package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.ofKeys;
import static io.balsa.kv.command.CommandSpec.Trait.AMPLIFIES;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.raft.spi.Levels.FIRST;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.Arrays;
import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Value;

/** Executes the commands on keys of any type. */
final class KeyCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKeys("EXISTS", FIRST, -2, -1, KeyCommands::exists),
        ofKeys("TOUCH", STORE_TYPES, -2, -1, KeyCommands::exists),
        ofKey("TYPE", STORE_TYPES, 2, KeyCommands::type),
        ofKey("BALSA.REVISION", STORE_TYPES, 2, (keys, arguments) -> new KvReply.Int(keys.revision(arguments.get(0)))),
        ofKeys("DEL", FIRST, -2, -1, KeyCommands::delete, WRITES),
        ofKeys("UNLINK", STORE_TYPES, -2, -1, KeyCommands::delete, WRITES),
        ofKeys("RENAME", STORE_TYPES, 3, 2, KeyCommands::rename, WRITES, GROWS),
        ofKeys("RENAMENX", STORE_TYPES, 3, 2, KeyCommands::renameIfAbsent, WRITES, GROWS),
        ofKeys("COPY", STORE_TYPES, -3, 2, KeyCommands::copy, WRITES, GROWS, AMPLIFIES));

    private KeyCommands() {
    }

    private static KvReply exists(Keyspace keys, List<byte[]> arguments) {
        return new KvReply.Int(arguments.stream().filter(key -> keys.get(key) != null).count());
    }

    private static KvReply type(Keyspace keys, List<byte[]> arguments) {
        final Value value = keys.get(arguments.get(0));
        return new KvReply.Text(value == null ? "none" : value.type().word());
    }

    private static KvReply delete(Keyspace keys, List<byte[]> arguments) {
        long removed = 0;
        for (final byte[] key : arguments) {
            removed += keys.remove(key) ? 1 : 0;
        }
        return new KvReply.Int(removed);
    }

    private static KvReply rename(Keyspace keys, List<byte[]> arguments) {
        move(keys, arguments.get(0), arguments.get(1), true);
        return KvReply.Ok.OK;
    }

    private static KvReply renameIfAbsent(Keyspace keys, List<byte[]> arguments) {
        return Replies.flag(move(keys, arguments.get(0), arguments.get(1), false));
    }

    private static boolean move(Keyspace keys, byte[] source, byte[] target, boolean replace) {
        if (keys.get(source) == null) {
            throw new CommandException("no such key");
        }
        return !Arrays.equals(source, target) && duplicate(keys, source, target, replace) && keys.remove(source);
    }

    private static KvReply copy(Keyspace keys, List<byte[]> arguments) {
        final Words words = new Words(arguments, 2);
        boolean replace = false;
        while (words.left() > 0) {
            if (words.isSecondOf("DB", "REPLACE")) {
                replace = true;
            } else if (Words.between(Integer.MIN_VALUE, Integer.MAX_VALUE, words.next()) != 0) {
                throw new CommandException("DB index is out of range");
            }
        }
        if (Arrays.equals(arguments.get(0), arguments.get(1))) {
            throw new CommandException("source and destination objects are the same");
        }
        return Replies.flag(duplicate(keys, arguments.get(0), arguments.get(1), replace));
    }

    private static boolean duplicate(Keyspace keys, byte[] source, byte[] target, boolean replace) {
        final Value value = keys.get(source);
        if (value == null || (!replace && keys.get(target) != null)) {
            return false;
        }
        keys.put(target, value, keys.expiresAt(source));
        return true;
    }
}
