package io.balsa.kv.command;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import io.balsa.kv.data.Decimal;
import io.balsa.kv.data.Element;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Limits;
import io.balsa.kv.data.Scores;

/** Builds replies, and refuses those of too many values before they take the memory. */
final class Replies {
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

    static <E> KvReply array(Iterable<E> source, Function<E, KvReply> reply) {
        return new KvReply.Many(KvReply.Shape.ARRAY, collect(source, reply));
    }

    static <E> KvReply strings(Iterable<E> source, Function<E, byte[]> string) {
        return new KvReply.Values(collect(source, string));
    }

    static KvReply set(Iterable<Element> members) {
        return new KvReply.Many(KvReply.Shape.SET, collect(members, member -> bulk(member.name())));
    }

    /** Answers names, alone or in pairs with their values or scores. */
    static KvReply elements(Iterable<Element> elements, boolean inPairs) {
        return inPairs ? pairs(KvReply.Shape.PAIRS, elements) : strings(elements, Element::name);
    }

    static KvReply pairs(KvReply.Shape shape, Iterable<Element> elements) {
        final List<KvReply> items = new ArrayList<>();
        for (final Element element : elements) {
            requireRoom(items.size() + 2L);
            items.add(bulk(element.name()));
            items.add(element.value() == null ? score(element) : bulk(element.value()));
        }
        return new KvReply.Many(shape, items);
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

    private static <E, R> List<R> collect(Iterable<E> source, Function<E, R> convert) {
        final List<R> items = new ArrayList<>();
        for (final E element : source) {
            requireRoom(items.size() + 1L);
            items.add(convert.apply(element));
        }
        return items;
    }
}
