package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.Trait.AMPLIFIES;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.LISTS;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.Value;

/** Executes DUMP and RESTORE, whose payloads Redis reads and writes too. */
final class DumpCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("DUMP", STORE_TYPES, 2, DumpCommands::dump).costs(LISTS),
        ofKey("RESTORE", STORE_TYPES, -4, DumpCommands::restore, WRITES, GROWS, AMPLIFIES),
        // MIGRATE sends this form from a node of a Redis Cluster.
        ofKey("RESTORE-ASKING", STORE_TYPES, -4, DumpCommands::restore, WRITES, GROWS, AMPLIFIES));

    private static final int HIGHEST_FREQUENCY = 255;
    /** A dump needs up to three times its size: two for a buffer that has just doubled, and one for the payload. */
    private static final int COPIES_OF_A_DUMP = 3;

    private DumpCommands() {
    }

    private static KvReply dump(Keyspace keys, List<byte[]> arguments) {
        final Value value = keys.get(arguments.get(0));
        if (value == null) {
            return KvReply.Bulk.ABSENT;
        }
        long bytes = 0;
        for (final byte[] part : value.parts()) {
            keys.work().read(part.length);
            bytes += part.length + 1L;
            if (bytes > Limits.REPLY_BYTES) {
                break; // the writing ends there too
            }
        }
        keys.work().hold(COPIES_OF_A_DUMP * bytes);
        return Replies.bulk(RdbPayload.write(value, keys.work()));
    }

    private static KvReply restore(Keyspace keys, List<byte[]> arguments) {
        final Words words = new Words(arguments, 3);
        boolean replace = false;
        ExpiryForm form = ExpiryForm.PX;
        String hint = null;
        while (words.left() > 0) {
            final String option = words.option();
            switch (option) {
                case "REPLACE" -> replace = true;
                case "ABSTTL" -> form = ExpiryForm.PXAT;
                case "IDLETIME", "FREQ" -> {
                    Words.require(hint == null || hint.equals(option));
                    hint = option;
                    checkEvictionHint(option, Words.integer(words.next()));
                }
                default -> throw Words.syntaxError();
            }
        }
        if (!replace && keys.get(arguments.get(0)) != null) {
            throw new CommandException(
                new KvReply.Failure(KvReply.Code.VERBATIM, "BUSYKEY Target key name already exists."));
        }
        final long ttl = Words.integer(arguments.get(1));
        if (ttl < 0) {
            throw new CommandException("Invalid TTL value, must be >= 0");
        }
        keys.put(arguments.get(0), RdbPayload.read(arguments.get(2), keys.work()),
            ttl == 0 ? Keyspace.NEVER : form.expiry(keys, ttl, "restore"));
        return KvReply.Ok.OK;
    }

    /** The store evicts nothing, so a valid hint has no effect. */
    private static void checkEvictionHint(String option, long number) {
        final boolean frequency = option.equals("FREQ");
        if (number < 0 || (frequency && number > HIGHEST_FREQUENCY)) {
            throw new CommandException("Invalid " + option + " value, must be >= 0"
                + (frequency ? " and <= " + HIGHEST_FREQUENCY : ""));
        }
    }
}
