package io.balsa.raft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;

import org.junit.jupiter.api.Test;

class RepliesTest {
    @Test
    void repliesInAnyOrderAreKeptAsInASortedMap() {
        final Random random = new Random(1);
        final Replies replies = new Replies();
        final NavigableMap<Long, Reply> model = new TreeMap<>();
        long lowest = 1;
        for (int round = 0; round < 500; round++) {
            final int width = 1 << random.nextInt(9);
            for (int i = 0; i < width; i++) {
                final long sequence = lowest + (random.nextBoolean() ? i : random.nextInt(width));
                assertSame(model.get(sequence), replies.get(sequence));
                if (!model.containsKey(sequence)) {
                    model.put(sequence, new Reply(sequence, round, null));
                    replies.add(model.get(sequence));
                }
            }
            final List<Reply> before = List.copyOf(model.values());
            final List<Reply> copy = replies.copy().asList();
            lowest += random.nextInt(2 * width);
            while (!model.isEmpty() && model.firstKey() < lowest) {
                assertSame(model.pollFirstEntry().getValue(), replies.pollUpTo(lowest - 1));
            }
            assertNull(replies.pollUpTo(lowest - 1));
            assertEquals(model.size(), replies.size());
            assertEquals(before, copy);
        }
    }
}
