package io.balsa.kv.data;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Holds members with scores. Its parts are members and scores in turn, a score as a big-endian double. */
public final class SortedSetValue implements TableValue {
    public static final SortedSetValue EMPTY = new SortedSetValue(ElementTable.EMPTY, Sequence.empty());

    private final ElementTable table;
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
        final List<Element> ranked = new ArrayList<>();
        members.forEach(ranked::add);
        final ElementTable table = ElementTable.of(ranked);
        ranked.sort(Element::compareByScore);
        return new SortedSetValue(table, Sequence.of(ranked));
    }

    static SortedSetValue ofParts(List<byte[]> parts) {
        final List<Element> members = new ArrayList<>(parts.size() / 2);
        for (int i = 0; i < parts.size(); i += 2) {
            final byte[] part = parts.get(i + 1);
            final double score = part.length == Double.BYTES ? ByteBuffer.wrap(part).getDouble() : Double.NaN;
            if (Double.isNaN(score)) {
                throw new IllegalArgumentException("a score is not a number");
            }
            members.add(Element.scored(parts.get(i), score));
        }
        return of(members);
    }

    /** Returns the part that stands for a score. */
    public static byte[] scorePart(double score) {
        return ByteBuffer.allocate(Double.BYTES).putDouble(score).array();
    }

    /** Returns the members by score, and those of one score by name. */
    public Sequence<Element> ranked() {
        return ranked;
    }

    /** Counts the members before this one. */
    public int rank(Element member) {
        return rank(ranked, member);
    }

    private static int rank(Sequence<Element> ranked, Element member) {
        return ranked.countLeading(other -> Element.compareByScore(other, member) < 0);
    }

    @Override
    public ElementTable table() {
        return table;
    }

    @Override
    public SortedSetValue with(Element added) {
        final Element old = table.find(added);
        final Sequence<Element> others = old == null ? ranked : ranked.removed(rank(old));
        return new SortedSetValue(table.with(added), others.inserted(rank(others, added), added));
    }

    @Override
    public SortedSetValue without(Element present) {
        return new SortedSetValue(table.without(present), ranked.removed(rank(present)));
    }

    @Override
    public ValueType type() {
        return ValueType.ZSET;
    }

    @Override
    public long heapBytes() {
        return HeapCost.HERE.object(2, 0) + table.heapBytes() + size() * HeapCost.HERE.sequenceNode();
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
