package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.balsa.node.BalsaNode;
import io.balsa.raft.Reading;
import io.balsa.typed.internal.codec.ReadResults;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a read is refused if its result holds a {@link StateMap}. */
class ReadResultsTest {
    private static final String REFUSAL = " holds a StateMap or a view of one, which later commands change; return the"
        + " freeze() of that map or index, a view of that, or a copy";

    private final StateMap<String, Long> sums = StateMap.of(String.class, Long.class);

    record Report(long count, Object part) {}

    private static List<Object> resultsAround(NavigableMap<String, Long> map) {
        return List.of(new Report(1, map), Optional.of(map.tailMap("n")), List.of("a", new Report(1, map.values())),
            new Object[] {null, map.keySet()}, Map.entry("a", map), new TreeMap<>(Map.of("a", List.of(map))),
            Collections.unmodifiableMap(map), new Report(1, Collections.unmodifiableMap(map).entrySet()),
            Collections.unmodifiableList(new ArrayList<>(Collections.nCopies(300, map))));
    }

    @Test
    void aLiveMapIsFoundAtAnyDepthAndAFrozenOnePasses() {
        for (final int size : new int[] {0, 300}) {
            LongStream.range(0, size).forEach(number -> sums.put("n" + number, number));
            for (final Object result : resultsAround(sums)) {
                assertEquals("it" + REFUSAL, assertThrows(IllegalArgumentException.class,
                    () -> ReadResults.refuseLiveMaps("it", result)).getMessage());
            }
            resultsAround(sums.freeze()).forEach(result -> ReadResults.refuseLiveMaps("it", result));
            assertEquals(size, List.copyOf(sums.keySet()).size(), "the caller's thread may walk the map again");
        }
    }

    @Test
    void cyclesLongChainsAndOtherClassesPass() {
        final List<Object> cycle = new ArrayList<>();
        cycle.add(new Report(1, cycle));
        Report chain = new Report(0, null);
        for (int link = 0; link < 100_000; link++) {
            chain = new Report(link, chain);
        }
        final Supplier<Integer> refersToTheMap = sums::size;
        final List<Object> result = List.of(cycle, chain, refersToTheMap, new long[1]);
        assertDoesNotThrow(() -> ReadResults.refuseLiveMaps("it", result));
    }

    @Test
    void theSearchOfAHugeResultEndsAndStillFindsAMapBesideIt() {
        final int[] reads = new int[1];
        final List<Object> rows = new ArrayList<>();
        for (int row = 0; row < 1000; row++) {
            rows.add(new ArrayList<>() {
                @Override
                public Iterator<Object> iterator() {
                    return Stream.<Object>generate(() -> new Report(reads[0]++, "")).limit(1000).iterator();
                }
            });
        }
        ReadResults.refuseLiveMaps("it", rows);
        assertTrue(reads[0] > 0 && reads[0] < 2000, reads[0] + " reads");
        assertThrows(IllegalArgumentException.class,
            () -> ReadResults.refuseLiveMaps("it", List.of(rows, new Report(1, sums))));
    }

    @Test
    @Tag("system")
    void aReadAndALookRefuseARecordAroundTheMap(@TempDir Path dir) {
        try (TypedNode<Long, Long> node =
            TypedNode.start(BalsaNode.development(dir), new OwnRepliesTest.Answering<Long>(command -> command) {
            })) {
            final Supplier<Report> report = () -> new Report(1, sums);
            assertEquals("the result of a read" + REFUSAL,
                assertThrows(IllegalArgumentException.class, () -> node.read(report, PATIENCE)).getMessage());
            assertEquals("the result of a look" + REFUSAL, assertThrows(IllegalArgumentException.class,
                () -> node.look(report, Reading.STALE, PATIENCE)).getMessage());
        }
    }
}
