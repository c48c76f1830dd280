package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.ofKeys;
import static io.balsa.kv.command.CommandSpec.Trait.AMPLIFIES;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.LISTS;
import static io.balsa.kv.command.Effort.SEARCHES;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.List;

import io.balsa.kv.data.Element;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Sequence;
import io.balsa.kv.data.SortedSetValue;

/** Executes the commands on ranges of sorted sets. */
final class RangeCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("ZRANGE", STORE_TYPES, -4, reading(null, false)).costs(LISTS),
        ofKey("ZREVRANGE", STORE_TYPES, -4, reading(RangeKind.RANK, true)).costs(LISTS),
        ofKey("ZRANGEBYSCORE", STORE_TYPES, -4, reading(RangeKind.SCORE, false)).costs(LISTS),
        ofKey("ZREVRANGEBYSCORE", STORE_TYPES, -4, reading(RangeKind.SCORE, true)).costs(LISTS),
        ofKey("ZRANGEBYLEX", STORE_TYPES, -4, reading(RangeKind.LEX, false)).costs(LISTS),
        ofKey("ZREVRANGEBYLEX", STORE_TYPES, -4, reading(RangeKind.LEX, true)).costs(LISTS),
        ofKey("ZCOUNT", STORE_TYPES, 4, counting(RangeKind.SCORE, false)),
        ofKey("ZLEXCOUNT", STORE_TYPES, 4, counting(RangeKind.LEX, false)),
        ofKey("ZREMRANGEBYRANK", STORE_TYPES, 4, counting(RangeKind.RANK, true), WRITES),
        ofKey("ZREMRANGEBYSCORE", STORE_TYPES, 4, counting(RangeKind.SCORE, true), WRITES),
        ofKey("ZREMRANGEBYLEX", STORE_TYPES, 4, counting(RangeKind.LEX, true), WRITES),
        ofKeys("ZRANGESTORE", STORE_TYPES, -5, 2, RangeCommands::store, WRITES, GROWS, AMPLIFIES).costs(SEARCHES));

    private RangeCommands() {
    }

    private static CommandSpec.Body reading(RangeKind kind, boolean backwards) {
        return (keys, arguments) -> {
            final Query query = new Query(arguments, kind, backwards, false);
            return Replies.elements(keys, query.select(keys), query.withScores);
        };
    }

    private static KvReply store(Keyspace keys, List<byte[]> arguments) {
        final Query query = new Query(Words.afterFirst(arguments), null, false, true);
        final Iterable<Element> members = query.select(keys);
        members.forEach(member -> SetAlgebra.countCopy(keys.work(), member, true, true));
        return TypedKeys.overwrite(keys, arguments.get(0), SortedSetValue.of(members));
    }

    private static CommandSpec.Body counting(RangeKind kind, boolean removes) {
        return (keys, arguments) -> {
            final RangeKind.Range range = kind.read(arguments.get(1), arguments.get(2), false);
            final SortedSetValue set = TypedKeys.sortedSet(keys, arguments.get(0));
            final Sequence<Element> ranked = TypedKeys.ranked(keys, set);
            final Span span = range.in(ranked);
            if (removes) {
                TypedKeys.removeRanks(keys, arguments.get(0), set, ranked, span);
            }
            return new KvReply.Int(span.length());
        };
    }

    /** Holds a key, a range and the options of ZRANGE. */
    private static final class Query {
        private static final long UNLIMITED = -1;

        private final List<byte[]> arguments;
        private RangeKind kind;
        private boolean backwards;
        private boolean withScores;
        private long offset;
        private long count = UNLIMITED;

        /** Reads the options. They choose kind and direction where the command's name leaves the kind null. */
        Query(List<byte[]> arguments, RangeKind named, boolean namedBackwards, boolean stores) {
            this.arguments = arguments;
            kind = named == null ? RangeKind.RANK : named;
            backwards = namedBackwards;
            final Words words = new Words(arguments, 3);
            while (words.left() > 0) {
                if (!stores && words.take("WITHSCORES")) {
                    withScores = true;
                } else if (words.left() > 2 && words.take("LIMIT")) {
                    offset = Words.integer(words.next());
                    count = Words.integer(words.next());
                } else if (named == null && !backwards && words.take("REV")) {
                    backwards = true;
                } else {
                    Words.require(named == null && kind == RangeKind.RANK);
                    kind = words.isSecondOf("BYSCORE", "BYLEX") ? RangeKind.LEX : RangeKind.SCORE;
                }
            }
            if (count != UNLIMITED && kind == RangeKind.RANK) {
                throw new CommandException(
                    "syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
            }
            if (withScores && kind == RangeKind.LEX) {
                throw new CommandException("syntax error, WITHSCORES not supported in combination with BYLEX");
            }
        }

        Iterable<Element> select(Keyspace keys) {
            final RangeKind.Range range = kind.read(arguments.get(1), arguments.get(2), backwards);
            final Sequence<Element> ranked = TypedKeys.ranked(keys, TypedKeys.sortedSet(keys, arguments.get(0)));
            final Span span = range.in(ranked);
            return (kind == RangeKind.RANK ? span : span.limited(offset, count, backwards)).cut(ranked).walk(backwards);
        }
    }
}
