package io.balsa.kv.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TableValueTest {
    /** The place of the refusal shows that no parts wait in a list. */
    @Test
    void eachElementIsMadeBeforeTheNextIsRead() {
        final AtomicInteger read = new AtomicInteger();
        assertThrows(IllegalArgumentException.class, () -> TableValue.read(ValueType.ZSET, 10_000,
            () -> SortedSetValue.scorePart(read.incrementAndGet() == 6 ? Double.NaN : read.get())));
        assertEquals(6, read.get());
    }

    /** Each repack makes a new table. The sizes are of one run, of several, and of a set that is not packed. */
    @ParameterizedTest
    @ValueSource(ints = {3, ElementTable.PACKED_ELEMENTS, ElementTable.PACKED_ELEMENTS + 1})
    void onlyANewMemberRepacksASet(int members) {
        SetValue set = SetValue.EMPTY;
        int repacks = 0;
        for (int i = 0; i < 3 * members; i++) {
            final SetValue after = set.with(Element.member(Decimal.format(i % members)));
            repacks += after.table().equals(set.table()) ? 0 : 1;
            set = after;
        }
        assertEquals(members, set.size());
        assertEquals(members, repacks);
    }
}
