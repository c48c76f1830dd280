package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.LISTS;
import static io.balsa.kv.command.Effort.STEPS;
import static io.balsa.raft.spi.Levels.STORE_TYPES;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

import io.balsa.kv.data.Element;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.Scores;
import io.balsa.kv.data.Sequence;
import io.balsa.kv.data.TableValue;

/** Executes the commands that hashes, sets and sorted sets have in common. */
final class TableCommands {
    /** Up to this size Redis answers a scan in one step whatever the COUNT, and programs rely on that. */
    private static final int SMALL = 128;
    private static final TableCommands HASHES = new TableCommands(TypedKeys::hash, "WITHVALUES");
    private static final TableCommands SETS = new TableCommands(TypedKeys::set, null);
    private static final TableCommands SORTED_SETS = new TableCommands(TypedKeys::sortedSet, "WITHSCORES");

    static final List<CommandSpec> ALL = List.of(
        ofKey("HLEN", STORE_TYPES, 2, HASHES::size),
        ofKey("SCARD", STORE_TYPES, 2, SETS::size),
        ofKey("ZCARD", STORE_TYPES, 2, SORTED_SETS::size),
        ofKey("HEXISTS", STORE_TYPES, 3, HASHES::contains),
        ofKey("SISMEMBER", STORE_TYPES, 3, SETS::contains),
        ofKey("HDEL", STORE_TYPES, -3, HASHES::remove, WRITES),
        ofKey("SREM", STORE_TYPES, -3, SETS::remove, WRITES),
        ofKey("ZREM", STORE_TYPES, -3, SORTED_SETS::remove, WRITES),
        ofKey("HRANDFIELD", STORE_TYPES, -2, HASHES::draw).costs(LISTS),
        ofKey("SRANDMEMBER", STORE_TYPES, -2, SETS::draw).costs(LISTS),
        ofKey("ZRANDMEMBER", STORE_TYPES, -2, SORTED_SETS::draw).costs(LISTS),
        ofKey("HSCAN", STORE_TYPES, -3, HASHES::scan).costs(STEPS),
        ofKey("SSCAN", STORE_TYPES, -3, SETS::scan).costs(STEPS),
        ofKey("ZSCAN", STORE_TYPES, -3, SORTED_SETS::scan).costs(STEPS));

    private final BiFunction<Keyspace, byte[], TableValue> lookup;
    /** The option that asks for values or scores; null for sets. */
    private final String pairsOption;

    private TableCommands(BiFunction<Keyspace, byte[], TableValue> lookup, String pairsOption) {
        this.lookup = lookup;
        this.pairsOption = pairsOption;
    }

    private KvReply size(Keyspace keys, List<byte[]> arguments) {
        return new KvReply.Int(lookup.apply(keys, arguments.get(0)).size());
    }

    private KvReply contains(Keyspace keys, List<byte[]> arguments) {
        return Replies.flag(lookup.apply(keys, arguments.get(0)).find(arguments.get(1)) != null);
    }

    private KvReply remove(Keyspace keys, List<byte[]> arguments) {
        final TableValue before = lookup.apply(keys, arguments.get(0));
        TableValue after = before;
        for (final byte[] name : Words.afterFirst(arguments)) {
            final Element element = after.find(name);
            after = element == null ? after : after.without(element);
        }
        TypedKeys.resize(keys, arguments.get(0), before, after);
        return new KvReply.Int(before.size() - after.size());
    }

    private KvReply draw(Keyspace keys, List<byte[]> arguments) {
        Words.require(pairsOption != null || arguments.size() <= 2);
        final Words words = new Words(arguments, 1);
        final long count = words.left() > 0 ? Words.negatable(words.next()) : 1;
        final boolean inPairs = words.take(pairsOption);
        words.end();
        if (inPairs && Math.abs(count) > Long.MAX_VALUE / 2) {
            throw new CommandException("value is out of range");
        }
        final Sequence<Element> elements = lookup.apply(keys, arguments.get(0)).elements();
        final Draw draw = new Draw(keys.random().nextLong());
        final Iterable<Element> chosen =
            count < 0 ? draw.repeating(keys.work(), elements, -count) : draw.distinct(keys.work(), elements, count);
        return arguments.size() > 1 ? Replies.elements(keys, chosen, inPairs)
            : Replies.bulk(elements.size() == 0 ? null : chosen.iterator().next().name());
    }

    /**
     * Answers one step. The cursor is the next bucket and a step ends between buckets, so an element that stays is
     * named exactly once, whatever changes meanwhile and whichever node answers.
     */
    private KvReply scan(Keyspace keys, List<byte[]> arguments) {
        final long cursor = ScanOptions.cursor(arguments.get(1));
        final TableValue value = lookup.apply(keys, arguments.get(0));
        if (value.size() == 0) {
            return Replies.scanStep(0, List.of());
        }
        final ScanOptions options = ScanOptions.read(new Words(arguments, 2), value.type());
        final Glob glob = Glob.bounded(options.pattern(), keys.work());
        final int first = value.elements().countLeading(element -> element.bucket() < cursor);
        final List<byte[]> found = new ArrayList<>();
        long elementsLeft = value.size() <= SMALL ? SMALL : Math.min(options.count(), Limits.RANGE_KEYS);
        long bytesLeft = Limits.RANGE_BYTES;
        int bucket = 0;
        for (final Element element : value.elements().slice(first, value.size())) {
            if ((elementsLeft <= 0 || bytesLeft <= 0) && element.bucket() != bucket) {
                return Replies.scanStep(element.bucket(), found);
            }
            bucket = element.bucket();
            elementsLeft--;
            keys.work().read(element.name().length);
            bytesLeft -= element.name().length;
            if (glob.matches(element.name())) {
                found.add(element.name());
                if (!options.namesOnly()) {
                    found.add(element.value() == null ? Scores.format(element.score()).getBytes(US_ASCII)
                        : element.value());
                    bytesLeft -= found.getLast().length;
                }
            }
        }
        return Replies.scanStep(0, found);
    }
}
