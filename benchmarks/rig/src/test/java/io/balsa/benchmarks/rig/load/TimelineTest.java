package io.balsa.benchmarks.rig.load;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TimelineTest {
    private static final long SECOND_NS = 1_000_000_000;

    @Test
    void aBurstIsDueAtOnceAlsoWhenReadFromItsFile(@TempDir Path dir) throws IOException {
        final Timeline timeline = Timeline.read(new Timeline(0, 1, 3, 7 * SECOND_NS).writeTo(dir));

        assertArrayEquals(new long[] {0, 0, 0, 3, 3, 3, 6},
            IntStream.range(0, timeline.count()).mapToLong(at -> timeline.dueNs(at) / SECOND_NS).toArray());
        assertEquals(new Span(0, 9 * SECOND_NS), timeline.span());
    }
}
