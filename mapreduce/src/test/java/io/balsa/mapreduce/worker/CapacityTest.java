package io.balsa.mapreduce.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A processor adds a slot only where a task has room. */
final class CapacityTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        # processors, -Xmx in MiB, descriptors, task memory in MiB, slots
        1,     256, 65536,   96,   1
        2,     256,   256,   48,   2
        64,    256, 65536,   48,   2
        64,    256, 65536,    1,   2
        64,   1024, 65536,   48,   8
        128, 16384, 65536,   48, 128
        128, 16384,  4096,   48,  21
        64,   1024, 65536,  200,   2
        64,    256, 65536, 1024,   1
        """)
    void slotsFitTheProcess(int processors, long heap, long descriptors, long taskMemory, int slots) {
        final long withoutSurvivorSpace = (heap << 20) / 9 * 8;
        assertEquals(slots, new Capacity(processors, withoutSurvivorSpace, descriptors).slots(taskMemory << 20));
    }
}
