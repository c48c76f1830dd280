package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.keyless;
import static io.balsa.kv.command.CommandSpec.ofKey;
import static io.balsa.kv.command.CommandSpec.Trait.BLOCKS;
import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static io.balsa.kv.command.Effort.LISTS;
import static io.balsa.raft.spi.Levels.STREAMS;

import java.util.ArrayList;
import java.util.List;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.StreamEntry;
import io.balsa.kv.data.StreamId;
import io.balsa.kv.data.StreamValue;

/** Executes the commands on streams. There are no consumer groups. */
final class StreamCommands {
    static final List<CommandSpec> ALL = List.of(
        ofKey("XLEN", STREAMS, 2,
            (keys, arguments) -> new KvReply.Int(TypedKeys.stream(keys, arguments.get(0)).size())),
        ofKey("XRANGE", STREAMS, -4, (keys, arguments) -> range(keys, arguments, false)).costs(LISTS),
        ofKey("XREVRANGE", STREAMS, -4, (keys, arguments) -> range(keys, arguments, true)).costs(LISTS),
        keyless(StreamRead.NAME, STREAMS, -4, StreamCommands::read, BLOCKS).costs(LISTS),
        ofKey("XADD", STREAMS, -5, StreamCommands::add, WRITES, GROWS),
        ofKey("XTRIM", STREAMS, -4, StreamCommands::trim, WRITES),
        ofKey("XDEL", STREAMS, -3, StreamCommands::delete, WRITES));

    /** The longest entry that is packed, with a node. */
    private static final long COPIED_ENTRY_BYTES = 160;

    private StreamCommands() {
    }

    private static KvReply add(Keyspace keys, List<byte[]> arguments) {
        final Words words = new Words(arguments, 1);
        final StreamTrim trim = new StreamTrim();
        boolean creates = true;
        while (true) {
            if (words.take("NOMKSTREAM")) {
                creates = false;
            } else if (!trim.take(words)) {
                break;
            }
        }
        final byte[] asked = words.left() > 0 ? words.next() : new byte[] {'*'};
        final boolean byTime = StreamIds.is(asked, '*');
        final boolean isOpen = StreamIds.isOpen(asked);
        final StreamId named = byTime ? null : isOpen ? StreamIds.firstOfOpen(asked) : StreamIds.exact(asked);
        trim.check(false);
        Words.requireArity(words.left() > 0 && words.left() % 2 == 0, "xadd");
        if (!isOpen && StreamId.LOWEST.equals(named)) {
            throw new CommandException("The ID specified in XADD must be greater than 0-0");
        }
        if (!creates && keys.get(arguments.get(0)) == null) {
            return KvReply.Bulk.ABSENT;
        }
        final StreamValue stream = TypedKeys.stream(keys, arguments.get(0));
        final StreamEntry entry =
            new StreamEntry(newId(keys, stream.lastId(), named, isOpen), words.several(words.left()));
        if (entry.length() > Limits.COMMAND_BYTES) {
            throw new CommandException(
                "an entry of " + entry.length() + " bytes, the limit is " + Limits.COMMAND_BYTES);
        }
        keys.put(arguments.get(0), trim.trimmed(stream.with(entry)));
        return Replies.bulk(entry.id().text());
    }

    /** Returns the id that was named, or the next by the date for null. Ids rise even when the date falls. */
    private static StreamId newId(Keyspace keys, StreamId last, StreamId named, boolean isOpen) {
        if (last.equals(StreamId.HIGHEST)) {
            throw new CommandException("The stream has exhausted the last possible ID, unable to add more items");
        }
        final StreamId wanted = named == null ? new StreamId(keys.now(), 0) : named;
        if (wanted.isAbove(last)) {
            return wanted;
        }
        if (named == null || (isOpen && last.next().millis() == named.millis() && last.millis() == named.millis())) {
            return last.next();
        }
        throw new CommandException("The ID specified in XADD is equal or smaller than the target stream top item");
    }

    private static KvReply trim(Keyspace keys, List<byte[]> arguments) {
        final Words words = new Words(arguments, 1);
        final StreamTrim trim = new StreamTrim();
        while (words.left() > 0) {
            Words.require(trim.take(words));
        }
        trim.check(true);
        final StreamValue before = TypedKeys.stream(keys, arguments.get(0));
        return shortened(keys, arguments.get(0), before, trim.trimmed(before));
    }

    private static KvReply delete(Keyspace keys, List<byte[]> arguments) {
        if (keys.get(arguments.get(0)) == null) {
            return KvReply.Int.ZERO;
        }
        final StreamValue before = TypedKeys.stream(keys, arguments.get(0));
        StreamValue after = before;
        int previous = 0;
        for (final byte[] word : Words.afterFirst(arguments)) {
            final StreamId id = StreamIds.exact(word);
            final Span found = new Span(after.countBelow(id), after.countUpTo(id));
            keys.work().step(2L * Work.LOOKUP_STEPS);
            if (found.length() > 0) {
                // Of the entries that stay between two deleted ones, those near either are copied.
                final int between = found.from() < previous ? previous - found.to() : found.from() - previous;
                keys.work().keep(Math.min(Work.EDIT_BYTES, COPIED_ENTRY_BYTES * between));
                previous = found.from();
            }
            after = after.without(found.from(), found.to());
        }
        return shortened(keys, arguments.get(0), before, after);
    }

    private static KvReply shortened(Keyspace keys, byte[] key, StreamValue before, StreamValue after) {
        TypedKeys.resize(keys, key, before, after);
        return new KvReply.Int(before.size() - after.size());
    }

    private static KvReply range(Keyspace keys, List<byte[]> arguments, boolean backwards) {
        final StreamId start = StreamIds.start(arguments.get(backwards ? 2 : 1));
        final StreamId end = StreamIds.end(arguments.get(backwards ? 1 : 2));
        final Words words = new Words(arguments, 3);
        long count = Long.MAX_VALUE;
        while (words.take("COUNT")) {
            count = Words.integer(words.next());
        }
        words.end();
        final StreamValue stream = TypedKeys.stream(keys, arguments.get(0));
        if (count <= 0) {
            return keys.get(arguments.get(0)) == null ? KvReply.Many.array() : KvReply.Many.ABSENT;
        }
        final Span span = Span.between(stream.countBelow(start), stream.countUpTo(end)).limited(0, count, backwards);
        return new Listing().of(keys, span.cut(stream.entries()).walk(backwards));
    }

    private static KvReply read(Keyspace keys, List<byte[]> arguments) {
        final StreamRead read = StreamRead.of(arguments);
        final Listing listing = new Listing();
        final FittingEntries fitting = new FittingEntries(keys);
        final List<KvReply> found = new ArrayList<>();
        for (int i = 0; i < read.keys().size(); i++) {
            final StreamValue stream = TypedKeys.stream(keys, read.keys().get(i));
            final Span span = unread(stream, read.ids().get(i)).limited(0, read.count(), false);
            if (span.length() > 0 && keys.work().mayShorten()) {
                fitting.add(read.keys().get(i), span.cut(stream.entries()),
                    StreamIds.is(read.ids().get(i), StreamRead.LAST));
            } else if (span.length() > 0) {
                found.add(Replies.bulk(read.keys().get(i)));
                found.add(listing.of(keys, span.cut(stream.entries())));
            }
        }
        found.addAll(fitting.take());
        return found.isEmpty() ? KvReply.Many.ABSENT : new KvReply.Many(KvReply.Shape.KEYED, found);
    }

    private static Span unread(StreamValue stream, byte[] id) {
        if (StreamIds.is(id, '>')) {
            throw new CommandException("The > ID can be specified only when calling XREADGROUP using the GROUP <group> "
                + "<consumer> option.");
        }
        if (StreamIds.is(id, StreamRead.NEW)) {
            return Span.EMPTY;
        }
        return StreamIds.is(id, StreamRead.LAST) ? Span.atEnd(true, 1, stream.size())
            : Span.between(stream.countUpTo(StreamIds.exact(id)), stream.size());
    }

    static KvReply replyOf(byte[] encoded) {
        final StreamEntry entry = StreamEntry.of(encoded);
        return KvReply.Many.array(Replies.bulk(entry.id().text()), new KvReply.Values(entry.words()));
    }

    static CommandException tooLong() {
        return new CommandException(
            "the reply would pass " + Limits.REPLY_BYTES + " bytes; ask for fewer entries with COUNT");
    }

    /** Builds the entries of one reply. Their words are copies, so it stops as soon as they pass the limit. */
    private static final class Listing {
        private long bytes;

        KvReply of(Keyspace keys, Iterable<byte[]> entries) {
            return Replies.array(keys, entries, encoded -> {
                final KvReply reply = replyOf(encoded);
                bytes += reply.keptBytes();
                if (bytes > Limits.REPLY_BYTES) {
                    throw tooLong();
                }
                return reply;
            });
        }
    }
}
