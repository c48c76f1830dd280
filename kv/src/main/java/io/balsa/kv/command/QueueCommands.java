package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.keyless;
import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.ofKeys;
import static io.balsa.kv.command.CommandSpec.Trait.BLOCKS;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ListValue;
import io.balsa.kv.data.Sequence;

/** Executes the commands on the two ends of lists. */
final class QueueCommands {
    private static final boolean LEFT = false;
    private static final boolean RIGHT = true;

    static final List<CommandSpec> ALL = List.of(
        ofKey("LPUSH", STORE_TYPES, -3, pushing(LEFT), WRITES, GROWS),
        ofKey("RPUSH", STORE_TYPES, -3, pushing(RIGHT), WRITES, GROWS),
        ofKey("LPUSHX", STORE_TYPES, -3, ifPresent(pushing(LEFT)), WRITES, GROWS),
        ofKey("RPUSHX", STORE_TYPES, -3, ifPresent(pushing(RIGHT)), WRITES, GROWS),
        ofKey("LPOP", STORE_TYPES, -2, (keys, arguments) -> pop(keys, arguments, LEFT), WRITES),
        ofKey("RPOP", STORE_TYPES, -2, (keys, arguments) -> pop(keys, arguments, RIGHT), WRITES),
        ofKeys("BLPOP", STORE_TYPES, -3, -2, (keys, arguments) -> popAny(keys, arguments, LEFT), WRITES, BLOCKS),
        ofKeys("BRPOP", STORE_TYPES, -3, -2, (keys, arguments) -> popAny(keys, arguments, RIGHT), WRITES, BLOCKS),
        keyless("LMPOP", STORE_TYPES, -4, (keys, arguments) -> popSeveral(keys, arguments, false), WRITES),
        keyless("BLMPOP", STORE_TYPES, -5, (keys, arguments) -> popSeveral(keys, arguments, true), WRITES, BLOCKS),
        ofKeys("RPOPLPUSH", STORE_TYPES, 3, 2, QueueCommands::move, WRITES, GROWS),
        ofKeys("BRPOPLPUSH", STORE_TYPES, 4, 2, QueueCommands::move, WRITES, GROWS, BLOCKS),
        ofKeys("LMOVE", STORE_TYPES, 5, 2, QueueCommands::move, WRITES, GROWS),
        ofKeys("BLMOVE", STORE_TYPES, 6, 2, QueueCommands::move, WRITES, GROWS, BLOCKS));

    private QueueCommands() {
    }

    private static CommandSpec.Body pushing(boolean right) {
        return (keys, arguments) -> {
            final ListValue list = pushed(TypedKeys.list(keys, arguments.get(0)), right, Words.afterFirst(arguments));
            keys.put(arguments.get(0), list);
            return new KvReply.Int(list.size());
        };
    }

    private static CommandSpec.Body ifPresent(CommandSpec.Body body) {
        return (keys, arguments) -> keys.get(arguments.get(0)) == null ? KvReply.Int.ZERO : body.run(keys, arguments);
    }

    private static ListValue pushed(ListValue list, boolean right, List<byte[]> items) {
        return right ? list.spliced(list.size(), list.size(), items) : list.spliced(0, 0, items.reversed());
    }

    private static KvReply pop(Keyspace keys, List<byte[]> arguments, boolean right) {
        Words.requireArity(arguments.size() <= 2, right ? "rpop" : "lpop");
        final boolean counted = arguments.size() == 2;
        final long count = counted ? Words.count(arguments.get(1)) : 1;
        if (keys.get(arguments.get(0)) == null) {
            return counted ? KvReply.Many.ABSENT : KvReply.Bulk.ABSENT;
        }
        final Sequence<byte[]> taken = take(keys, arguments.get(0), right, count);
        return counted ? Replies.slice(keys, taken, right) : Replies.bulk(taken.get(0));
    }

    private static KvReply popAny(Keyspace keys, List<byte[]> arguments, boolean right) {
        Blocking.millis(arguments.getLast());
        for (final byte[] key : arguments.subList(0, arguments.size() - 1)) {
            if (keys.get(key) != null) {
                return new KvReply.Values(List.of(key, take(keys, key, right, 1).get(0)));
            }
        }
        return KvReply.Many.ABSENT;
    }

    private static KvReply popSeveral(Keyspace keys, List<byte[]> arguments, boolean blocks) {
        final MultiPop pop = MultiPop.read(arguments, blocks, "LEFT", "RIGHT");
        return pop.run(keys, key -> take(keys, key, pop.fromLast(), pop.count()), Replies::bulk);
    }

    /** Executes {@code source target [end end] [timeout]}; the arity of each command says which words are there. */
    private static KvReply move(Keyspace keys, List<byte[]> arguments) {
        final Words words = new Words(arguments, 2);
        final boolean namesEnds = words.left() >= 2;
        final boolean fromRight = !namesEnds || words.isSecondOf("LEFT", "RIGHT");
        final boolean toRight = namesEnds && words.isSecondOf("LEFT", "RIGHT");
        if (words.left() > 0) {
            Blocking.millis(words.next());
        }
        if (keys.get(arguments.get(0)) == null) {
            return KvReply.Bulk.ABSENT;
        }
        final byte[] target = arguments.get(1);
        final long expiresAt = keys.expiresAt(target); // a list of one item that rotates is absent in between
        final byte[] item = take(keys, arguments.get(0), fromRight, 1).get(0);
        keys.put(target, pushed(TypedKeys.list(keys, target), toRight, List.of(item)), expiresAt);
        return Replies.bulk(item);
    }

    private static Sequence<byte[]> take(Keyspace keys, byte[] key, boolean right, long count) {
        final ListValue list = TypedKeys.list(keys, key);
        final Span span = Span.atEnd(right, count, list.size());
        Replies.requireRoom(span.length());
        span.cut(list.items()).forEach(item -> keys.work().read(item.length)); // a later error may undo the removal
        TypedKeys.resize(keys, key, list, list.spliced(span.from(), span.to(), List.of()));
        return span.cut(list.items());
    }
}
