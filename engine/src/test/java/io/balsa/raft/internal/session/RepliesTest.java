package io.balsa.raft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Test;

class RepliesTest {
    @Test
    void repliesInAnyOrderAreKeptAsInASortedMap() {
        final Random random = new Random(1);
        final Replies replies = new Replies();
        final NavigableMap<Long, String> model = new TreeMap<>();
        final Map<Long, Long> fingerprints = new HashMap<>();
        long lowest = 1;
        for (int round = 0; round < 500; round++) {
            final int width = 1 << random.nextInt(9);
            for (int i = 0; i < width; i++) {
                final long sequence = lowest + (random.nextBoolean() ? i : random.nextInt(width));
                assertEquals(model.get(sequence), describe(replies.get(sequence)));
                if (!model.containsKey(sequence)) {
                    final byte[] bytes = anyBytes(random, round > 50);
                    model.put(sequence, describe(new Reply(sequence, round, bytes)));
                    fingerprints.put(sequence, round > 20 && random.nextBoolean() ? sequence : CommandFingerprint.NONE);
                    assertSame(replies.add(sequence, round, bytes, fingerprints.get(sequence)),
                        replies.apartAt(replies.rankOf(sequence)));
                }
            }
            final List<String> before = List.copyOf(model.values());
            final Replies copy = replies.copy();
            lowest += random.nextInt(2 * width);
            model.headMap(lowest).clear();
            replies.removeFirst(replies.rankOf(lowest));
            if (random.nextBoolean()) {
                replies.trim();
                assertTrue(replies.capacity() < 4 * (replies.size() + 1));
            }
            assertEquals(List.copyOf(model.values()), describeAll(replies));
            assertEquals(before, describeAll(copy));
            for (final Replies held : List.of(replies, copy)) {
                IntStream.range(0, held.size()).mapToLong(held::sequenceAt)
                    .forEach(sequence -> assertEquals(fingerprints.get(sequence), held.fingerprint(sequence)));
            }
        }
    }

    private static byte[] anyBytes(Random random, boolean mayLieApart) {
        final byte[] bytes = new byte[random.nextInt(mayLieApart ? 20 : 16)];
        random.nextBytes(bytes);
        final int choice = random.nextInt(10);
        return choice == 0 ? null : choice == 1 && mayLieApart ? Reply.LOST : bytes;
    }

    private static List<String> describeAll(Replies replies) {
        return IntStream.range(0, replies.size()).mapToObj(rank -> describe(replies.at(rank))).toList();
    }

    private static String describe(Reply reply) {
        return reply == null ? null : reply.sequence() + " at " + reply.index() + ": "
            + (reply.bytes() == Reply.LOST ? "lost" : Arrays.toString(reply.bytes()));
    }
}
