package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.ofKeys;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.LISTS;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.Arrays;
import java.util.List;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.Element;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.SetValue;

/** Executes the commands on sets, beside those of {@link TableCommands} and {@link AlgebraCommands}. */
final class SetCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("SMEMBERS", STORE_TYPES, 2,
            (keys, arguments) -> Replies.set(keys, TypedKeys.set(keys, arguments.get(0)).elements())).costs(LISTS),
        ofKey("SMISMEMBER", STORE_TYPES, -3, SetCommands::containsEach),
        ofKey("SADD", STORE_TYPES, -3, SetCommands::add, WRITES, GROWS),
        ofKey("SPOP", STORE_TYPES, -2, SetCommands::pop, WRITES),
        ofKeys("SMOVE", STORE_TYPES, 4, 2, SetCommands::move, WRITES, GROWS));

    private SetCommands() {
    }

    private static KvReply containsEach(Keyspace keys, List<byte[]> arguments) {
        final SetValue set = TypedKeys.set(keys, arguments.get(0));
        return Replies.array(keys, Words.afterFirst(arguments), name -> Replies.flag(set.find(name) != null));
    }

    private static KvReply add(Keyspace keys, List<byte[]> arguments) {
        final SetValue before = TypedKeys.set(keys, arguments.get(0));
        SetValue after = before;
        for (final byte[] name : Words.afterFirst(arguments)) {
            after = after.with(Element.member(name));
        }
        TypedKeys.resize(keys, arguments.get(0), before, after);
        return new KvReply.Int(after.size() - before.size());
    }

    private static KvReply pop(Keyspace keys, List<byte[]> arguments) {
        Words.require(arguments.size() <= 2);
        final long count = arguments.size() == 2 ? Words.count(arguments.get(1)) : 1;
        final SetValue set = TypedKeys.set(keys, arguments.get(0));
        // By the digest alone, a client that puts its member back would get the same one for ever.
        final List<Element> chosen =
            new Draw(Digest.of(set.digest(), keys.now())).distinct(keys.work(), set.elements(), count);
        TypedKeys.removeAll(keys, arguments.get(0), set, chosen.size(), () -> set.withoutAll(chosen));
        return arguments.size() == 2 ? Replies.set(keys, chosen)
            : Replies.bulk(chosen.isEmpty() ? null : chosen.getFirst().name());
    }

    private static KvReply move(Keyspace keys, List<byte[]> arguments) {
        final SetValue source = TypedKeys.set(keys, arguments.get(0));
        if (source.size() == 0) {
            return KvReply.Int.ZERO;
        }
        final SetValue target = TypedKeys.set(keys, arguments.get(1));
        final Element member = source.find(arguments.get(2));
        if (member != null && !Arrays.equals(arguments.get(0), arguments.get(1))) {
            TypedKeys.resize(keys, arguments.get(0), source, source.without(member));
            TypedKeys.resize(keys, arguments.get(1), target, target.with(member));
        }
        return Replies.flag(member != null);
    }
}
