package io.balsa.kv.data;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Holds members with scores. Its parts are members and scores in turn, a score as a big-endian double. */
public final class SortedSetValue implements TableValue {
    public static final SortedSetValue EMPTY = of(List.of());

    private final ElementTable table;
    /** Null while the table is packed: its few members are sorted when they are asked for. */
    private final Sequence<Element> ranked;

    private SortedSetValue(ElementTable table, Sequence<Element> ranked) {
        this.table = table;
        this.ranked = ranked;
    }

    /**
     * Makes a sorted set of members in any order.
     *
     * @throws IllegalArgumentException when a name occurs twice
     */
    public static SortedSetValue of(Iterable<Element> members) {
        final List<Element> all = new ArrayList<>();
        members.forEach(all::add);
        final ElementTable table = ElementTable.of(all, ElementTable.PACKED_RANKS);
        return new SortedSetValue(table, table.isPacked() ? null : byScore(all));
    }

    private static SortedSetValue of(ElementTable table) {
        return new SortedSetValue(table, table.isPacked() ? null : byScore(table));
    }

    private static Sequence<Element> byScore(ElementTable table) {
        return byScore(listOf(table.elements()));
    }

    private static Sequence<Element> byScore(List<Element> members) {
        members.sort(Element::compareByScore);
        return Sequence.of(members);
    }

    private static List<Element> listOf(Sequence<Element> members) {
        final List<Element> all = new ArrayList<>(members.size());
        members.forEach(all::add);
        return all;
    }

    static double scoreOf(byte[] part) {
        final double score = part.length == Double.BYTES ? ByteBuffer.wrap(part).getDouble() : Double.NaN;
        if (Double.isNaN(score)) {
            throw new IllegalArgumentException("a score is not a number");
        }
        return score;
    }

    /** Returns the part that stands for a score. */
    public static byte[] scorePart(double score) {
        return ByteBuffer.allocate(Double.BYTES).putDouble(score).array();
    }

    /** Returns the members by score, and those of one score by name. */
    public Sequence<Element> ranked() {
        return ranked == null ? byScore(table) : ranked;
    }

    /** Counts those of the {@link #ranked} members that stand before this one. */
    public static int rank(Sequence<Element> ranked, Element member) {
        return ranked.countLeading(other -> Element.compareByScore(other, member) < 0);
    }

    @Override
    public ElementTable table() {
        return table;
    }

    @Override
    public SortedSetValue with(Element added) {
        final ElementTable after = table.with(added);
        if (ranked == null) {
            return of(after);
        }
        final Element old = table.find(added);
        final Sequence<Element> others = old == null ? ranked : ranked.removed(rank(ranked, old));
        return new SortedSetValue(after, others.inserted(rank(others, added), added));
    }

    @Override
    public SortedSetValue without(Element present) {
        final ElementTable after = table.without(present);
        return after.isPacked() ? of(after) : new SortedSetValue(after, ranked.removed(rank(ranked, present)));
    }

    /**
     * Removes the members from one rank up to another, which is left out.
     *
     * @param all what {@link #ranked} has returned, so that a packed set is sorted once
     */
    public SortedSetValue withoutRanks(Sequence<Element> all, int from, int to) {
        final Sequence<Element> rest = all.slice(0, from).followedBy(all.slice(to, size()));
        final ElementTable after = table.isRebuiltWithout(to - from)
            ? ElementTable.of(listOf(rest), table.mostPacked()) : table.withoutEach(all.slice(from, to));
        return new SortedSetValue(after, after.isPacked() ? null : rest);
    }

    @Override
    public ValueType type() {
        return ValueType.ZSET;
    }

    @Override
    public long heapBytes() {
        return HeapCost.HERE.object(2, 0) + table.heapBytes()
            + (ranked == null ? 0 : size() * HeapCost.HERE.sequenceNode());
    }

    @Override
    public int partCount() {
        return 2 * size();
    }

    @Override
    public Iterable<byte[]> parts() {
        return table.parts(member -> List.of(member.name(), scorePart(member.score())));
    }
}
