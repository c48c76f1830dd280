package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.LISTS;
import static io.balsa.kv.command.Effort.SEARCHES;
import static io.balsa.raft.spi.Levels.STORE_TYPES;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ListValue;

/** Executes the commands that find the items of a list by position or by value. */
final class ListCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("LLEN", STORE_TYPES, 2,
            (keys, arguments) -> new KvReply.Int(TypedKeys.list(keys, arguments.get(0)).size())),
        ofKey("LINDEX", STORE_TYPES, 3, ListCommands::get),
        ofKey("LRANGE", STORE_TYPES, 4, ListCommands::range).costs(LISTS),
        ofKey("LPOS", STORE_TYPES, -3, ListCommands::find).costs(SEARCHES),
        ofKey("LSET", STORE_TYPES, 4, ListCommands::set, WRITES, GROWS),
        ofKey("LINSERT", STORE_TYPES, 5, ListCommands::insert, WRITES, GROWS).costs(SEARCHES),
        ofKey("LTRIM", STORE_TYPES, 4, ListCommands::trim, WRITES),
        ofKey("LREM", STORE_TYPES, 4, ListCommands::remove, WRITES).costs(SEARCHES));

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
        return Replies.slice(keys, span(keys, arguments).cut(TypedKeys.list(keys, arguments.get(0)).items()), false);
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
        final Replies.Items<KvReply> found = Replies.Items.ofReplies(keys);
        search(keys.work(), list, searched, arguments.get(1), rank, count < 0 ? 1 : allForZero(count),
            (position, gapBytes) -> found.add(new KvReply.Int(position)));
        if (count >= 0) {
            return new KvReply.Many(KvReply.Shape.ARRAY, found.list());
        }
        return found.list().isEmpty() ? KvReply.Bulk.ABSENT : found.list().getFirst();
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

    /**
     * Names up to so many positions of an item, from the match of this rank on; backwards for a negative rank.
     *
     * @return how many it has named
     */
    private static int search(Work work, ListValue list, Span searched, byte[] item, long rank, long count,
                              Matches matches) {
        final Iterator<byte[]> items = searched.cut(list.items()).walk(rank < 0).iterator();
        long skipped = 0;
        long gapBytes = 0;
        int found = 0;
        for (int seen = 0; found < count && items.hasNext(); seen++) {
            final byte[] next = items.next();
            work.read(next.length);
            if (Arrays.equals(next, item) && ++skipped >= Math.abs(rank)) {
                matches.add(rank < 0 ? searched.to() - 1 - seen : searched.from() + seen, gapBytes);
                found++;
                gapBytes = 0;
            } else {
                gapBytes += Work.NODE_BYTES + next.length;
            }
        }
        return found;
    }

    /** Takes the matches of a search, each with the size of the items between it and the one before. */
    @FunctionalInterface
    private interface Matches {
        void add(int position, long gapBytes);
    }

    /** Finds the span from the first match to the last, and counts what their removal copies of the rest. */
    private static final class Reach implements Matches {
        private final Work work;
        private int from = Integer.MAX_VALUE;
        private int to;

        Reach(Work work) {
            this.work = work;
        }

        @Override
        public void add(int position, long gapBytes) {
            work.keep(Math.min(gapBytes, Work.EDIT_BYTES));
            from = Math.min(from, position);
            to = Math.max(to, position + 1);
        }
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
        keys.work().keepEdit(list.size());
        keys.put(arguments.get(0), list.spliced(span.from(), span.to(), List.of(arguments.get(2))));
        return KvReply.Ok.OK;
    }

    private static KvReply insert(Keyspace keys, List<byte[]> arguments) {
        final boolean after = new Words(arguments, 1).isSecondOf("BEFORE", "AFTER");
        final ListValue list = TypedKeys.list(keys, arguments.get(0));
        final Reach pivot = new Reach(keys.work());
        if (search(keys.work(), list, new Span(0, list.size()), arguments.get(2), 1, 1, pivot) == 0) {
            return new KvReply.Int(list.size() == 0 ? 0 : -1);
        }
        final int place = after ? pivot.to : pivot.from;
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
        final Reach reach = new Reach(keys.work());
        final int found = search(keys.work(), list, new Span(0, list.size()), unwanted, count < 0 ? -1 : 1,
            allForZero(Math.abs(count)), reach);
        if (found > 0) {
            TypedKeys.resize(keys, arguments.get(0), list, list.without(unwanted, reach.from, reach.to));
        }
        return new KvReply.Int(found);
    }
}
