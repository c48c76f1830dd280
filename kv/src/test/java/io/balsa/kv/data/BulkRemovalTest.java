package io.balsa.kv.data;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;

import com.sun.management.ThreadMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the removal of many elements with single removals, which members up to 1.2.0 make for the same entry. */
final class BulkRemovalTest {
    private static final int LARGE = 20_000;

    private final Random random = new Random(1);

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 127, 128, 129, 511, 512, 513})
    void theRestHasTheSameElementsDigestAndLayout(int kept) {
        for (final int count : List.of(1, 2, kept / 2, kept / 2 + 1, 2 * kept, 600)) {
            for (int longNames = 0; longNames < 3; longNames++) {
                final List<Element> members = members(kept + count, longNames);
                final SetValue set = new SetValue(ElementTable.of(members));
                assertAsBySingleRemovals(set, members.subList(0, count), set.withoutAll(members.subList(0, count)));

                final SortedSetValue sorted =
                    SortedSetValue.of(members.stream().map(member -> member.withScore(random.nextInt(50))).toList());
                for (final int from : List.of(0, random.nextInt(kept), kept)) {
                    assertAsBySingleRemovals(sorted, sorted.ranked().slice(from, from + count),
                        sorted.withoutRanks(sorted.ranked(), from, from + count));
                }
            }
        }
    }

    @Test
    void noNodeIsCopiedForTheMembersThatGo() {
        final List<Element> members = members(LARGE, 0);
        final SortedSetValue sorted = SortedSetValue.of(members);
        assertCopiesLittle(() -> sorted.withoutRanks(sorted.ranked(), 0, LARGE - 100));
        final SetValue set = new SetValue(ElementTable.of(members));
        assertCopiesLittle(() -> set.withoutAll(members.subList(100, LARGE)));
    }

    @Test
    void aTrimmedListOrStreamReadsOnlyItsRest() {
        final List<byte[]> items = members(LARGE, 0).stream().map(Element::name).toList();
        final ListValue list = ListValue.EMPTY.spliced(0, 0, items);
        assertEquals(ListValue.EMPTY.spliced(0, 0, items.subList(LARGE - 100, LARGE)).digest(),
            assertCopiesLittle(() -> list.spliced(0, LARGE - 100, List.of())).digest());
        final StreamValue stream = streamFrom(0);
        assertEquals(streamFrom(LARGE - 100).digest(),
            assertCopiesLittle(() -> stream.without(0, LARGE - 100)).digest());
    }

    private static StreamValue streamFrom(int first) {
        StreamValue stream = StreamValue.EMPTY;
        for (int i = first; i < LARGE; i++) {
            stream = stream.with(new StreamEntry(new StreamId(i, 1), List.of(new byte[1], new byte[1])));
        }
        return stream;
    }

    private static Value assertCopiesLittle(Supplier<Value> removal) {
        final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        final Value unused = removal.get(); // loads the classes
        final long before = threads.getCurrentThreadAllocatedBytes();
        final Value rest = removal.get();
        final long bytes = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(bytes < 24 * LARGE, bytes + " bytes");
        return rest;
    }

    private List<Element> members(int count, int longNames) {
        final List<Element> members = new ArrayList<>(IntStream.range(0, count)
            .mapToObj(i -> Element.member(("m".repeat(i < longNames ? 70 : 1) + i).getBytes(US_ASCII))).toList());
        Collections.shuffle(members, random);
        return members;
    }

    private static void assertAsBySingleRemovals(TableValue before, Iterable<Element> removed, TableValue actual) {
        TableValue expected = before;
        for (final Element element : removed) {
            expected = expected.without(element);
        }
        assertEquals(describe(expected), describe(actual));
    }

    /** Leaves out the bytes of a packed table, since the borders of its runs depend on its history. */
    private static List<Object> describe(TableValue value) {
        return List.of(value.digest(), value.table().mostPacked(), value.table().isPacked() ? 0 : value.heapBytes(),
            names(value.elements()), value instanceof SortedSetValue sorted ? names(sorted.ranked()) : List.of());
    }

    private static List<String> names(Sequence<Element> elements) {
        return StreamSupport.stream(elements.spliterator(), false).map(each -> new String(each.name(), US_ASCII))
            .toList();
    }
}
