package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.keyless;
import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.ofKeys;
import static io.balsa.kv.command.CommandSpec.Trait.BLOCKS;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import io.balsa.kv.data.Element;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Sequence;
import io.balsa.kv.data.SortedSetValue;

/** Executes the commands that add, find and pop members of sorted sets. */
final class SortedSetCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("ZSCORE", STORE_TYPES, 3, SortedSetCommands::score),
        ofKey("ZMSCORE", STORE_TYPES, -3, SortedSetCommands::scores),
        ofKey("ZRANK", STORE_TYPES, -3, (keys, arguments) -> rank(keys, arguments, false)),
        ofKey("ZREVRANK", STORE_TYPES, -3, (keys, arguments) -> rank(keys, arguments, true)),
        ofKey("ZADD", STORE_TYPES, -4,
            (keys, arguments) -> add(keys, arguments, EnumSet.noneOf(Flag.class)), WRITES, GROWS),
        ofKey("ZINCRBY", STORE_TYPES, 4,
            (keys, arguments) -> add(keys, arguments, EnumSet.of(Flag.INCR)), WRITES, GROWS),
        ofKey("ZPOPMIN", STORE_TYPES, -2, (keys, arguments) -> pop(keys, arguments, false), WRITES),
        ofKey("ZPOPMAX", STORE_TYPES, -2, (keys, arguments) -> pop(keys, arguments, true), WRITES),
        keyless("ZMPOP", STORE_TYPES, -4, (keys, arguments) -> popSeveral(keys, arguments, false), WRITES),
        keyless("BZMPOP", STORE_TYPES, -5, (keys, arguments) -> popSeveral(keys, arguments, true), WRITES, BLOCKS),
        ofKeys("BZPOPMIN", STORE_TYPES, -3, -2, (keys, arguments) -> popAny(keys, arguments, false), WRITES, BLOCKS),
        ofKeys("BZPOPMAX", STORE_TYPES, -3, -2, (keys, arguments) -> popAny(keys, arguments, true), WRITES, BLOCKS));

    private enum Flag {
        NX, XX, GT, LT, CH, INCR
    }

    private static final Set<String> FLAGS = Set.copyOf(Stream.of(Flag.values()).map(Flag::name).toList());

    private SortedSetCommands() {
    }

    private static KvReply score(Keyspace keys, List<byte[]> arguments) {
        return Replies.score(TypedKeys.sortedSet(keys, arguments.get(0)).find(arguments.get(1)));
    }

    private static KvReply scores(Keyspace keys, List<byte[]> arguments) {
        final SortedSetValue set = TypedKeys.sortedSet(keys, arguments.get(0));
        return Replies.array(keys, Words.afterFirst(arguments), name -> Replies.score(set.find(name)));
    }

    private static KvReply rank(Keyspace keys, List<byte[]> arguments, boolean backwards) {
        Words.requireArity(arguments.size() <= 3, backwards ? "zrevrank" : "zrank");
        final Words words = new Words(arguments, 2);
        final boolean withScore = words.take("WITHSCORE");
        words.end();
        final SortedSetValue set = TypedKeys.sortedSet(keys, arguments.get(0));
        final Element member = set.find(arguments.get(1));
        if (member == null) {
            return withScore ? KvReply.Many.ABSENT : KvReply.Bulk.ABSENT;
        }
        final int before = SortedSetValue.rank(TypedKeys.ranked(keys, set), member);
        final KvReply rank = new KvReply.Int(backwards ? set.size() - 1 - before : before);
        return withScore ? KvReply.Many.array(rank, Replies.score(member)) : rank;
    }

    private static KvReply add(Keyspace keys, List<byte[]> arguments, Set<Flag> flags) {
        int first = 1;
        while (first < arguments.size() && FLAGS.contains(CommandTable.name(arguments.get(first)))) {
            flags.add(Flag.valueOf(CommandTable.name(arguments.get(first++))));
        }
        final List<Element> offers = offers(arguments.subList(first, arguments.size()), flags);
        final SortedSetValue before = TypedKeys.sortedSet(keys, arguments.get(0));
        SortedSetValue after = before;
        Element accepted = null;
        int changed = 0;
        for (final Element offer : offers) {
            final Element old = after.table().find(offer);
            accepted = accept(old, offer, flags);
            if (accepted != null && (old == null || old.score() != accepted.score())) {
                after = after.with(accepted);
                changed++;
            }
        }
        if (changed > 0) {
            keys.put(arguments.get(0), after);
        }
        return flags.contains(Flag.INCR) ? Replies.score(accepted)
            : new KvReply.Int(flags.contains(Flag.CH) ? changed : after.size() - before.size());
    }

    private static List<Element> offers(List<byte[]> pairs, Set<Flag> flags) {
        Words.require(!pairs.isEmpty() && pairs.size() % 2 == 0);
        if (flags.contains(Flag.NX) && flags.contains(Flag.XX)) {
            throw new CommandException("XX and NX options at the same time are not compatible");
        }
        if (Stream.of(Flag.GT, Flag.LT, Flag.NX).filter(flags::contains).count() > 1) {
            throw new CommandException("GT, LT, and/or NX options at the same time are not compatible");
        }
        if (flags.contains(Flag.INCR) && pairs.size() > 2) {
            throw new CommandException("INCR option supports a single increment-element pair");
        }
        final List<Element> offers = new ArrayList<>(pairs.size() / 2);
        for (int i = 0; i < pairs.size(); i += 2) {
            offers.add(Element.scored(pairs.get(i + 1), Words.score(pairs.get(i), Words.NO_FLOAT)));
        }
        return offers;
    }

    /** Returns the member as it is to be, or null where a flag forbids the change. */
    private static Element accept(Element old, Element offer, Set<Flag> flags) {
        if (flags.contains(old == null ? Flag.XX : Flag.NX)) {
            return null;
        }
        if (old == null) {
            return offer;
        }
        final double score = flags.contains(Flag.INCR) ? old.score() + offer.score() : offer.score();
        if (Double.isNaN(score)) {
            throw new CommandException("resulting score is not a number (NaN)");
        }
        return (flags.contains(Flag.GT) && score <= old.score()) || (flags.contains(Flag.LT) && score >= old.score())
            ? null : old.withScore(score);
    }

    private static KvReply pop(Keyspace keys, List<byte[]> arguments, boolean highest) {
        Words.require(arguments.size() <= 2);
        final boolean counted = arguments.size() == 2;
        return Replies.pairs(keys, counted ? KvReply.Shape.PAIRS : KvReply.Shape.ARRAY,
            take(keys, arguments.get(0), highest, counted ? Words.count(arguments.get(1)) : 1).walk(highest));
    }

    private static KvReply popAny(Keyspace keys, List<byte[]> arguments, boolean highest) {
        Blocking.millis(arguments.getLast());
        for (final byte[] key : arguments.subList(0, arguments.size() - 1)) {
            final Sequence<Element> taken = take(keys, key, highest, 1);
            if (taken.size() > 0) {
                final Element member = taken.get(0);
                return KvReply.Many.array(Replies.bulk(key), Replies.bulk(member.name()), Replies.score(member));
            }
        }
        return KvReply.Many.ABSENT;
    }

    private static KvReply popSeveral(Keyspace keys, List<byte[]> arguments, boolean blocks) {
        final MultiPop pop = MultiPop.read(arguments, blocks, "MIN", "MAX");
        return pop.run(keys, key -> take(keys, key, pop.fromLast(), pop.count()),
            member -> KvReply.Many.array(Replies.bulk(member.name()), Replies.score(member)));
    }

    private static Sequence<Element> take(Keyspace keys, byte[] key, boolean highest, long count) {
        final SortedSetValue set = TypedKeys.sortedSet(keys, key);
        final Sequence<Element> ranked = TypedKeys.ranked(keys, set);
        final Span span = Span.atEnd(highest, count, set.size());
        Replies.requireRoom(2L * span.length());
        TypedKeys.removeRanks(keys, key, set, ranked, span);
        return span.cut(ranked);
    }
}
