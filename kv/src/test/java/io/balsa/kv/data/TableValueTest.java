package io.balsa.kv.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

class TableValueTest {
    /** The place of the refusal shows that no parts wait in a list. */
    @Test
    void eachElementIsMadeBeforeTheNextIsRead() {
        final AtomicInteger read = new AtomicInteger();
        assertThrows(IllegalArgumentException.class, () -> TableValue.read(ValueType.ZSET, 10_000,
            () -> SortedSetValue.scorePart(read.incrementAndGet() == 6 ? Double.NaN : read.get())));
        assertEquals(6, read.get());
    }
}
