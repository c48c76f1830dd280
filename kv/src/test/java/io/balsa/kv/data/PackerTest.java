package io.balsa.kv.data;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.StreamSupport;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes packed values at random, and checks their contents and the memory that they count. */
class PackerTest {
    private final Random random = new Random(1);

    private byte[] word(int kinds, int longOneIn) {
        final int kind = random.nextInt(kinds);
        return Arrays.copyOf(Decimal.format(kind), random.nextInt(longOneIn) == 0 ? 60 + kind % 9 : 3 + kind % 12);
    }

    private static List<byte[]> parts(Value value) {
        return StreamSupport.stream(value.parts().spliterator(), false).toList();
    }

    @Test
    void aListCountsItsNodesAndStaysNearlyAsSmallAsANewOne() {
        final List<byte[]> model = new ArrayList<>();
        ListValue list = ListValue.EMPTY;
        for (int i = 0; i < 1_500; i++) {
            final int from = random.nextInt(model.size() + 1);
            if (i % 4 == 0) {
                final byte[] unwanted = word(i < 1_000 ? 300 : 40, 50);
                final int to = from + random.nextInt(model.size() - from + 1);
                list = list.without(unwanted, from, to);
                model.subList(from, to).removeIf(item -> Arrays.equals(item, unwanted));
            } else {
                final int to = Math.min(model.size(), from + random.nextInt(4));
                final List<byte[]> added = random.ints(random.nextInt(6)).mapToObj(any -> word(40, 50)).toList();
                list = list.spliced(from, to, added);
                model.subList(from, to).clear();
                model.addAll(from, added);
            }
            final ListValue fresh = ListValue.EMPTY.spliced(0, 0, model);
            assertArrayEquals(model.toArray(), parts(list).toArray());
            assertEquals(fresh.digest(), list.digest());
            assertEquals(ListValue.EMPTY.heapBytes() + list.items().heapBytes(0, list.size(), Packer.ITEMS),
                list.heapBytes());
            assertTrue(list.heapBytes() <= 1.12 * fresh.heapBytes() + 80);
        }
        assertTrue(list.size() > 500);
    }

    @ParameterizedTest
    @EnumSource(names = {"HASH", "SET", "ZSET"})
    @Tag("slow")
    void theLayoutOfATableFollowsFromItsContents(ValueType type) {
        TableValue table = (TableValue) Value.of(type, List.of(new byte[1], SortedSetValue.scorePart(2)));
        int changesOfLayout = 0;
        final int most = table.table().mostPacked();
        for (int i = 0; table.size() < most - 4; i++) {
            final byte[] name = Decimal.format(Long.MAX_VALUE - i);
            table = table.with(type == ValueType.HASH ? Element.field(name, name) : Element.member(name));
        }
        for (int i = 0; i < 3_000; i++) {
            final TableValue before = table;
            final byte[] name = word(10_000, most);
            if (table.size() > (i < 2_300 ? most - 4 : 5) + random.nextInt(8)) {
                table = table.without(table.elements().get(random.nextInt(table.size())));
                assertTrue(table.heapBytes() <= before.heapBytes());
            } else {
                final byte[] present = table.elements().get(random.nextInt(table.size())).name();
                table = table.with(type == ValueType.SET ? Element.member(name) : type == ValueType.ZSET
                    ? Element.scored(i % 2 == 0 ? name : present, random.nextInt(9) * random.nextGaussian())
                    : Element.field(i % 2 == 0 ? name : present, word(10_000, most)));
                assertTrue(table.heapBytes() - before.heapBytes() <= before.table().unpackingBytes() + 400);
            }
            final TableValue fresh = (TableValue) Value.of(type, parts(table));
            assertEquals(fresh.digest(), table.digest());
            assertEquals(fresh.table().isPacked(), table.table().isPacked());
            assertEquals((double) fresh.heapBytes(), (double) table.heapBytes(),
                table.table().isPacked() ? 0.12 * fresh.heapBytes() + 80 : 0);
            changesOfLayout += table.table().isPacked() == before.table().isPacked() ? 0 : 1;
        }
        assertTrue(changesOfLayout > 10, "only " + changesOfLayout + " changes of layout");
    }

    @Test
    void partsThatNoStreamHasAreRefused() {
        final byte[] head = new StreamEntry(new StreamId(5, 0), List.of()).encoded();
        final List<byte[]> pair = List.of(new byte[1], new byte[0]);
        final byte[] entry = new StreamEntry(new StreamId(4, -1), pair).encoded();
        assertEquals(2, Value.of(ValueType.STREAM, List.of(head, entry)).partCount());
        for (final List<byte[]> parts : List.of(List.of(entry), List.of(head, head), List.of(head, entry, entry),
            List.of(head, new StreamEntry(new StreamId(5, 1), pair).encoded()),
            List.of(head, Arrays.copyOf(entry, entry.length - 1)), List.of(new byte[] {-1}))) {
            assertThrows(IllegalArgumentException.class, () -> Value.of(ValueType.STREAM, parts));
        }
    }

    @Test
    void membersThatLookLikeNumbersKeepTheirSpelling() {
        for (final String text : List.of("0", "-0", "00", "01", "+1", "-1", "255", "256", "1.0", "", "4294967296",
            "9223372036854775807", "9223372036854775808", "-9223372036854775808")) {
            final byte[] name = text.getBytes(US_ASCII);
            assertArrayEquals(name, SetValue.EMPTY.with(Element.member(name)).find(name).name(), text);
        }
    }
}
