package io.balsa.typed;

import static io.balsa.typed.SampleMaps.codec;
import static java.util.Comparator.comparing;
import static java.util.Comparator.naturalOrder;
import static java.util.Comparator.nullsFirst;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Comparator;
import java.util.Map;
import java.util.Objects;

import org.junit.jupiter.api.Test;

/** Adds a component to the record of a {@link StateMap}'s keys, as the manual says. */
class GrownKeyTest {
    private static final int KEYS = 5_000;

    record FormerLine(String cart, String item) implements Comparable<FormerLine> {
        @Override
        public int compareTo(FormerLine other) {
            return comparing(FormerLine::cart).thenComparing(FormerLine::item).compare(this, other);
        }
    }

    record Line(String cart, String item, String size) implements Comparable<Line> {
        private static final Comparator<Line> ORDER =
            comparing(Line::cart).thenComparing(Line::item).thenComparing(Line::size, nullsFirst(naturalOrder()));

        Line {
            Objects.requireNonNull(cart);
            Objects.requireNonNull(item);
        }

        @Override
        public int compareTo(Line other) {
            return ORDER.compare(this, other);
        }
    }

    @Test
    void oldKeysKeepTheirOrderHashAndBytes() {
        final StateMap<FormerLine, Long> former = StateMap.of(FormerLine.class, Long.class);
        for (long i = 0; i < KEYS; i++) {
            former.put(new FormerLine("cart" + i % 70, "item" + i), i);
        }
        final byte[] snapshot = codec(FrozenMap.class, FormerLine.class, Long.class).encodeExact(former.freeze());
        final RecordCodec<Map<Line, Long>> snapshots = codec(FrozenMap.class, Line.class, Long.class);
        final StateMap<Line, Long> lines = StateMap.of(Line.class, Long.class);
        lines.restore(snapshots.decode(snapshot));
        assertEquals(former.hash(), lines.hash());
        assertArrayEquals(snapshot, snapshots.encodeExact(lines.freeze()));

        lines.put(new Line("cart0", "item0", "L"), -1L);
        assertEquals(new Line("cart0", "item0", "L"), lines.higherKey(lines.firstKey()));
        former.forEach((key, value) -> assertEquals(value, lines.get(new Line(key.cart(), key.item(), null))));
    }
}
