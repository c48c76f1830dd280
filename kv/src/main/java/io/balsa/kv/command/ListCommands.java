package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ListValue;

/** Executes the commands that find the items of a list by position or by value. */
final class ListCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("LLEN", 2, (keys, arguments) -> new KvReply.Int(TypedKeys.list(keys, arguments.get(0)).size())),
        ofKey("LINDEX", 3, ListCommands::get),
        ofKey("LRANGE", 4, ListCommands::range),
        ofKey("LPOS", -3, ListCommands::find),
        ofKey("LSET", 4, ListCommands::set, WRITES, GROWS),
        ofKey("LINSERT", 5, ListCommands::insert, WRITES, GROWS),
        ofKey("LTRIM", 4, ListCommands::trim, WRITES),
        ofKey("LREM", 4, ListCommands::remove, WRITES));

    private ListCommands() {
    }

    private static Span position(ListValue list, byte[] text) {
        final long index = Words.integer(text);
        return Span.ofIndexes(index, index, list.size());
    }

    private static Span span(Keyspace keys, List<byte[]> arguments) {
        return Span.ofIndexes(Words.integer(arguments.get(1)), Words.integer(arguments.get(2)),
            TypedKeys.list(keys, arguments.get(0)).size());
    }

    private static KvReply get(Keyspace keys, List<byte[]> arguments) {
        final ListValue list = TypedKeys.list(keys, arguments.get(0));
        final Span span = list.size() == 0 ? Span.EMPTY : position(list, arguments.get(1));
        return Replies.bulk(span.length() == 0 ? null : list.items().get(span.from()));
    }

    private static KvReply range(Keyspace keys, List<byte[]> arguments) {
        return Replies.strings(span(keys, arguments).cut(TypedKeys.list(keys, arguments.get(0)).items()), item -> item);
    }

    private static KvReply find(Keyspace keys, List<byte[]> arguments) {
        final Words words = new Words(arguments, 2);
        long rank = 1;
        long count = -1;
        long reach = 0;
        while (words.left() > 0) {
            switch (words.option()) {
                case "RANK" -> rank = rank(words.next());
                case "COUNT" -> count = Words.atLeast(0, words.next(), "COUNT can't be negative");
                case "MAXLEN" -> reach = Words.atLeast(0, words.next(), "MAXLEN can't be negative");
                default -> throw Words.syntaxError();
            }
        }
        final ListValue list = TypedKeys.list(keys, arguments.get(0));
        final Span searched = Span.atEnd(rank < 0, allForZero(reach), list.size());
        final List<Integer> found =
            positions(list, searched, arguments.get(1), rank, count < 0 ? 1 : allForZero(count));
        if (count >= 0) {
            return Replies.array(found, position -> new KvReply.Int(position));
        }
        return found.isEmpty() ? KvReply.Bulk.ABSENT : new KvReply.Int(found.getFirst());
    }

    private static long rank(byte[] text) {
        final long rank = Words.negatable(text);
        if (rank == 0) {
            throw new CommandException("RANK can't be zero: use 1 to start from the first match, 2 from the second ... "
                + "or use negative to start from the end of the list");
        }
        return rank;
    }

    private static long allForZero(long count) {
        return count == 0 ? Long.MAX_VALUE : count;
    }

    /** Returns up to so many positions of an item, from the match of this rank on; backwards for a negative rank. */
    private static List<Integer> positions(ListValue list, Span searched, byte[] item, long rank, long count) {
        final List<Integer> found = new ArrayList<>();
        final Iterator<byte[]> items = searched.cut(list.items()).walk(rank < 0).iterator();
        long matches = 0;
        for (int seen = 0; items.hasNext() && found.size() < count; seen++) {
            if (Arrays.equals(items.next(), item) && ++matches >= Math.abs(rank)) {
                found.add(rank < 0 ? searched.to() - 1 - seen : searched.from() + seen);
            }
        }
        return found;
    }

    private static KvReply set(Keyspace keys, List<byte[]> arguments) {
        final ListValue list = TypedKeys.list(keys, arguments.get(0));
        if (list.size() == 0) {
            throw new CommandException("no such key");
        }
        final Span span = position(list, arguments.get(1));
        if (span.length() == 0) {
            throw new CommandException("index out of range");
        }
        keys.put(arguments.get(0), list.spliced(span.from(), span.to(), List.of(arguments.get(2))));
        return KvReply.Ok.OK;
    }

    private static KvReply insert(Keyspace keys, List<byte[]> arguments) {
        final boolean after = new Words(arguments, 1).isSecondOf("BEFORE", "AFTER");
        final ListValue list = TypedKeys.list(keys, arguments.get(0));
        final List<Integer> pivot = positions(list, new Span(0, list.size()), arguments.get(2), 1, 1);
        if (pivot.isEmpty()) {
            return new KvReply.Int(list.size() == 0 ? 0 : -1);
        }
        final int place = pivot.getFirst() + (after ? 1 : 0);
        keys.put(arguments.get(0), list.spliced(place, place, List.of(arguments.get(3))));
        return new KvReply.Int(list.size() + 1L);
    }

    private static KvReply trim(Keyspace keys, List<byte[]> arguments) {
        final Span kept = span(keys, arguments);
        final ListValue list = TypedKeys.list(keys, arguments.get(0));
        TypedKeys.resize(keys, arguments.get(0), list,
            list.spliced(kept.to(), list.size(), List.of()).spliced(0, kept.from(), List.of()));
        return KvReply.Ok.OK;
    }

    private static KvReply remove(Keyspace keys, List<byte[]> arguments) {
        final long count = Math.max(Words.integer(arguments.get(1)), -Long.MAX_VALUE);
        final ListValue list = TypedKeys.list(keys, arguments.get(0));
        final byte[] unwanted = arguments.get(2);
        final List<Integer> found =
            positions(list, new Span(0, list.size()), unwanted, count < 0 ? -1 : 1, allForZero(Math.abs(count)));
        if (!found.isEmpty()) {
            final Span affected = new Span(Collections.min(found), Collections.max(found) + 1);
            final List<byte[]> kept = new ArrayList<>();
            for (final byte[] item : affected.cut(list.items())) {
                if (!Arrays.equals(item, unwanted)) {
                    kept.add(item);
                }
            }
            TypedKeys.resize(keys, arguments.get(0), list, list.spliced(affected.from(), affected.to(), kept));
        }
        return new KvReply.Int(found.size());
    }
}
