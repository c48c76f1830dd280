package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.Trait.AMPLIFIES;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;

import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Value;

/** Executes DUMP and RESTORE, whose payloads Redis reads and writes too. */
final class DumpCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("DUMP", 2, DumpCommands::dump),
        ofKey("RESTORE", -4, DumpCommands::restore, WRITES, GROWS, AMPLIFIES),
        // What MIGRATE sends from a node of a Redis Cluster.
        ofKey("RESTORE-ASKING", -4, DumpCommands::restore, WRITES, GROWS, AMPLIFIES));

    private static final int HIGHEST_FREQUENCY = 255;

    private DumpCommands() {
    }

    private static KvReply dump(Keyspace keys, List<byte[]> arguments) {
        final Value value = keys.get(arguments.get(0));
        return Replies.bulk(value == null ? null : RdbPayload.write(value));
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
        keys.put(arguments.get(0), RdbPayload.read(arguments.get(2)),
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
