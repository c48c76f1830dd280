package io.balsa.raft.spi;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

import org.junit.jupiter.api.Test;

class DurationsTest {
    private final DurationRecorder recorder = new DurationRecorder();

    @Test
    void aBucketIncludesItsUpperBound() {
        LongStream.of(-5, 10_000, 10_001, 71_000_000_000L).forEach(recorder::record);

        final Durations all = recorder.read();
        assertEquals(List.of(2L, 1L, 1L), List.of(all.count(0), all.count(1), all.count(Durations.BUCKETS - 1)));
        assertEquals(71_000_020_001L, all.sumNs());
        assertEquals(OptionalLong.of(70_000_000_000L), all.quantileNs(1));
    }

    @Test
    void quantilesOfAnIntervalIgnoreWhatCameBefore() {
        recorder.record(1_000_000_000);
        final Durations before = recorder.read();
        LongStream.rangeClosed(1, 1_000).forEach(micros -> recorder.record(micros * 1_000));

        assertEquals(OptionalLong.of(990_000), recorder.read().since(before).quantileNs(0.99));
        assertEquals(OptionalLong.empty(), before.since(before).quantileNs(0.5));
        assertEquals(1, before.since(recorder.read()).count(), "a recorder that started anew");
    }
}
