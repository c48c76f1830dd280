package io.balsa.kv.data;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ListValueTest {
    @Test
    @Tag("slow")
    void splicesActAsOnAnArrayAndKeepTheTreeLow() {
        final Random random = new Random(1);
        final List<byte[]> model = new ArrayList<>();
        ListValue list = ListValue.EMPTY;
        for (int i = 0; i < 1_500; i++) {
            final int from = i % 3 == 0 ? model.size() : random.nextInt(model.size() + 1);
            final int to = Math.min(model.size(), from + random.nextInt(i % 50 == 0 ? 200 : 2));
            final List<byte[]> added =
                random.longs(random.nextInt(i % 40 == 0 ? 150 : 4)).mapToObj(Decimal::format).toList();
            list = list.spliced(from, to, added);
            model.subList(from, to).clear();
            model.addAll(from, added);

            final List<byte[]> backwards = new ArrayList<>();
            list.items().walk(true).forEach(backwards::add);
            assertArrayEquals(model.reversed().toArray(), backwards.toArray());
            assertEquals(ListValue.EMPTY.spliced(0, 0, model).digest(), list.digest());
            assertTrue(list.items().height() <= 1.45 * Math.log(model.size() + 2.0) / Math.log(2));
        }
    }

    @Test
    void theDigestShowsTheOrder() {
        final List<byte[]> items = List.of(Decimal.format(1), Decimal.format(2));
        assertNotEquals(Value.of(ValueType.LIST, items).digest(), Value.of(ValueType.LIST, items.reversed()).digest());
    }
}
