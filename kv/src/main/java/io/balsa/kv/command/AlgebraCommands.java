package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.keyless;
import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.ofKeys;
import static io.balsa.kv.command.CommandSpec.Trait.AMPLIFIES;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.SEARCHES;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.kv.command.SetAlgebra.Aggregate;
import io.balsa.kv.command.SetAlgebra.Operand;
import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Element;
import io.balsa.kv.data.ElementTable;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.SetValue;
import io.balsa.kv.data.SortedSetValue;

/** Executes the unions, intersections and differences of sets and sorted sets. */
final class AlgebraCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKeys("SUNION", STORE_TYPES, -2, -1, ofSets(SetAlgebra.UNION)).costs(SEARCHES),
        ofKeys("SINTER", STORE_TYPES, -2, -1, ofSets(SetAlgebra.INTER)).costs(SEARCHES),
        ofKeys("SDIFF", STORE_TYPES, -2, -1, ofSets(SetAlgebra.DIFF)).costs(SEARCHES),
        ofKeys("SUNIONSTORE", STORE_TYPES, -3, -1, storingSet(SetAlgebra.UNION), WRITES, GROWS, AMPLIFIES)
            .costs(SEARCHES),
        ofKeys("SINTERSTORE", STORE_TYPES, -3, -1, storingSet(SetAlgebra.INTER), WRITES, GROWS, AMPLIFIES)
            .costs(SEARCHES),
        ofKeys("SDIFFSTORE", STORE_TYPES, -3, -1, storingSet(SetAlgebra.DIFF), WRITES, GROWS, AMPLIFIES)
            .costs(SEARCHES),
        keyless("SINTERCARD", STORE_TYPES, -3, AlgebraCommands::countInSets).costs(SEARCHES),
        keyless("ZUNION", STORE_TYPES, -3, ofSortedSets(SetAlgebra.UNION, false)).costs(SEARCHES),
        keyless("ZINTER", STORE_TYPES, -3, ofSortedSets(SetAlgebra.INTER, false)).costs(SEARCHES),
        keyless("ZDIFF", STORE_TYPES, -3, ofSortedSets(SetAlgebra.DIFF, false)).costs(SEARCHES),
        ofKey("ZUNIONSTORE", STORE_TYPES, -4, ofSortedSets(SetAlgebra.UNION, true), WRITES, GROWS, AMPLIFIES)
            .costs(SEARCHES),
        ofKey("ZINTERSTORE", STORE_TYPES, -4, ofSortedSets(SetAlgebra.INTER, true), WRITES, GROWS, AMPLIFIES)
            .costs(SEARCHES),
        ofKey("ZDIFFSTORE", STORE_TYPES, -4, ofSortedSets(SetAlgebra.DIFF, true), WRITES, GROWS, AMPLIFIES)
            .costs(SEARCHES),
        keyless("ZINTERCARD", STORE_TYPES, -3, AlgebraCommands::countInSortedSets).costs(SEARCHES));

    /** Keeps the work of one command within a multiple of the state. */
    private static final int MENTIONS_OF_A_KEY = 16;

    private AlgebraCommands() {
    }

    private static CommandSpec.Body ofSets(SetAlgebra operation) {
        return (keys, arguments) -> Replies.set(keys, combine(keys, arguments, operation));
    }

    private static CommandSpec.Body storingSet(SetAlgebra operation) {
        return (keys, arguments) -> {
            final List<Element> members = combine(keys, Words.afterFirst(arguments), operation);
            members.forEach(member -> SetAlgebra.countCopy(keys.work(), member, false, true));
            return TypedKeys.overwrite(keys, arguments.get(0), new SetValue(ElementTable.of(members)));
        };
    }

    /** With MIN every member keeps the one score that members of plain sets have. */
    private static List<Element> combine(Keyspace keys, List<byte[]> names, SetAlgebra operation) {
        return operation.apply(keys.work(), operands(keys, names, false), Aggregate.MIN);
    }

    private static CommandSpec.Body ofSortedSets(SetAlgebra operation, boolean stores) {
        final String command = "z" + operation.name().toLowerCase(Locale.ROOT) + (stores ? "store" : "");
        return (keys, arguments) -> {
            final Words words = new Words(arguments, stores ? 1 : 0);
            final List<Operand> operands = countedOperands(keys, words, command);
            Aggregate aggregate = Aggregate.SUM;
            boolean withScores = false;
            while (words.left() > 0) {
                if (operation != SetAlgebra.DIFF && words.take("WEIGHTS")) {
                    weigh(operands, words.several(operands.size()));
                } else if (operation != SetAlgebra.DIFF && words.take("AGGREGATE")) {
                    aggregate = aggregate(words.option());
                } else {
                    Words.require(!stores && words.take("WITHSCORES"));
                    withScores = true;
                }
            }
            final List<Element> members = operation.apply(keys.work(), operands, aggregate);
            members.forEach(member -> SetAlgebra.countCopy(keys.work(), member, true, stores));
            final SortedSetValue result = SortedSetValue.of(members);
            return stores ? TypedKeys.overwrite(keys, arguments.get(0), result)
                : Replies.elements(keys, result.ranked(), withScores);
        };
    }

    private static void weigh(List<Operand> operands, List<byte[]> weights) {
        for (int i = 0; i < operands.size(); i++) {
            final double weight = Words.score(weights.get(i), "weight value is not a float");
            operands.set(i, new Operand(operands.get(i).set(), weight));
        }
    }

    private static Aggregate aggregate(String option) {
        return switch (option) {
            case "SUM", "MIN", "MAX" -> Aggregate.valueOf(option);
            default -> throw Words.syntaxError();
        };
    }

    private static KvReply countInSets(Keyspace keys, List<byte[]> arguments) {
        if (Decimal.isNumber(arguments.get(0)) && Decimal.parse(arguments.get(0)) >= arguments.size()) {
            throw new CommandException("Number of keys can't be greater than number of args");
        }
        final Words words = new Words(arguments, 0);
        final List<byte[]> names = words.countedKeys();
        final long limit = limit(words);
        return new KvReply.Int(SetAlgebra.countCommon(keys.work(), operands(keys, names, false), limit));
    }

    private static KvReply countInSortedSets(Keyspace keys, List<byte[]> arguments) {
        final Words words = new Words(arguments, 0);
        final List<Operand> operands = countedOperands(keys, words, "zintercard");
        return new KvReply.Int(SetAlgebra.countCommon(keys.work(), operands, limit(words)));
    }

    private static long limit(Words words) {
        long limit = 0;
        while (words.take("LIMIT")) {
            limit = Words.atLeast(0, words.next(), "LIMIT can't be negative");
        }
        words.end();
        return limit == 0 ? Long.MAX_VALUE : limit;
    }

    private static List<Operand> countedOperands(Keyspace keys, Words words, String command) {
        final long count = Words.integer(words.next());
        if (count < 1) {
            throw new CommandException("at least 1 input key is needed for '" + command + "' command");
        }
        return operands(keys, words.several(count), true);
    }

    private static List<Operand> operands(Keyspace keys, List<byte[]> names, boolean takesSorted) {
        final List<Operand> operands = new ArrayList<>(names.size());
        final Map<byte[], Integer> mentions = new TreeMap<>(Arrays::compareUnsigned);
        for (final byte[] name : names) {
            if (mentions.merge(name, 1, Integer::sum) > MENTIONS_OF_A_KEY) {
                throw new CommandException("the key '" + Words.quoted(name) + "' is named more than "
                    + MENTIONS_OF_A_KEY + " times; name it once");
            }
            operands.add(new Operand(
                takesSorted && keys.get(name) instanceof SortedSetValue sorted ? sorted : TypedKeys.set(keys, name),
                1));
        }
        return operands;
    }
}
