package io.balsa.kv.command;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToLongFunction;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Element;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.Scores;
import io.balsa.kv.data.Sequence;

/** Builds replies, counts their {@link Work}, and refuses those that are too large before they take the memory. */
final class Replies {
    /** From so many elements on, a slice weighs less than a list of its items. */
    private static final int LONG_SLICE = 64;

    private Replies() {
    }

    static KvReply flag(boolean set) {
        return set ? KvReply.Int.ONE : KvReply.Int.ZERO;
    }

    static KvReply bulk(byte[] value) {
        return value == null ? KvReply.Bulk.ABSENT : new KvReply.Bulk(value);
    }

    /** Answers the score of a member, which may be null. */
    static KvReply score(Element member) {
        return member == null ? KvReply.Bulk.ABSENT : new KvReply.Real(Scores.format(member.score()));
    }

    /** Answers one reply for each element. Each is counted with all that it holds, so {@code reply} counts nothing. */
    static <E> KvReply array(Keyspace keys, Iterable<E> source, Function<E, KvReply> reply) {
        return new KvReply.Many(KvReply.Shape.ARRAY, Items.ofReplies(keys).addAll(source, reply));
    }

    static <E> KvReply strings(Keyspace keys, Iterable<E> source, Function<E, byte[]> string) {
        return new KvReply.Values(Items.ofStrings(keys).addAll(source, string));
    }

    /** Answers items of a list. */
    static KvReply slice(Keyspace keys, Sequence<byte[]> slice, boolean backwards) {
        return new KvReply.Values(Items.ofStrings(keys).walk(slice, backwards, item -> item));
    }

    /** Answers one reply for each element of a slice, as {@link #array} does. */
    static <E> KvReply slice(Keyspace keys, Sequence<E> slice, boolean backwards, Function<E, KvReply> reply) {
        return new KvReply.Many(KvReply.Shape.ARRAY, Items.ofReplies(keys).walk(slice, backwards, reply));
    }

    static KvReply set(Keyspace keys, Iterable<Element> members) {
        return new KvReply.Many(KvReply.Shape.SET,
            Items.ofReplies(keys).addAll(members, member -> bulk(member.name())));
    }

    /** Answers names, alone or in pairs with their values or scores. */
    static KvReply elements(Keyspace keys, Iterable<Element> elements, boolean inPairs) {
        return inPairs ? pairs(keys, KvReply.Shape.PAIRS, elements) : strings(keys, elements, Element::name);
    }

    static KvReply pairs(Keyspace keys, KvReply.Shape shape, Iterable<Element> elements) {
        final Items<KvReply> items = Items.ofReplies(keys);
        for (final Element element : elements) {
            items.add(bulk(element.name()));
            items.add(element.value() == null ? score(element) : bulk(element.value()));
        }
        return new KvReply.Many(shape, items.list());
    }

    static KvReply scanStep(long cursor, List<byte[]> found) {
        return KvReply.Many.array(bulk(Decimal.format(cursor)), new KvReply.Values(found));
    }

    static void requireRoom(long values) {
        if (values > Limits.REPLY_VALUES) {
            throw new CommandException("the reply would hold more than " + Limits.REPLY_VALUES
                + " values; ask for fewer, or scan");
        }
    }

    /**
     * Collects the items of one array. Past the longest reply it only counts them: the store refuses that reply by
     * its length, and too many values remain an error of another kind.
     */
    static final class Items<R> {
        private final Work work;
        private final ToLongFunction<R> size;
        private final List<R> list = new ArrayList<>();
        private long count;
        private long bytes;

        private Items(Work work, ToLongFunction<R> size) {
            this.work = work;
            this.size = size;
        }

        static Items<KvReply> ofReplies(Keyspace keys) {
            return new Items<>(keys.work(), reply -> Long.BYTES + reply.keptBytes());
        }

        static Items<byte[]> ofStrings(Keyspace keys) {
            return new Items<>(keys.work(), KvReply.Values::bytesOf);
        }

        void add(R item) {
            if (count(item)) {
                list.add(item);
            }
        }

        /** Counts an item, and tells whether the reply has room for it. */
        private boolean count(R item) {
            requireRoom(++count);
            final long itemBytes = size.applyAsLong(item);
            work.read(itemBytes);
            if (work.isTooLong(bytes)) {
                return false;
            }
            work.hold(itemBytes);
            bytes += itemBytes;
            return true;
        }

        <E> List<R> addAll(Iterable<E> source, Function<E, R> convert) {
            for (final E element : source) {
                add(convert.apply(element));
            }
            return list;
        }

        /**
         * Returns an item for each element. Entries without a bound on memory date from when replies shared their
         * strings with the state, so their replies hold a long slice itself instead of copies.
         */
        private <E> List<R> walk(Sequence<E> slice, boolean backwards, Function<E, R> convert) {
            if (work.boundsMemory() || slice.size() < LONG_SLICE) {
                return addAll(slice.walk(backwards), convert);
            }
            final List<R> items = new SequenceList<>(slice, backwards, convert);
            items.forEach(this::count);
            return items;
        }

        List<R> list() {
            return list;
        }
    }
}
