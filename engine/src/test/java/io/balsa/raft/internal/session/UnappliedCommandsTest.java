package io.balsa.raft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;

import io.balsa.raft.CommandId;
import org.junit.jupiter.api.Test;

class UnappliedCommandsTest {
    @Test
    void aCopyIsFoundExactlyWhileItsOriginalWaitsInThisTerm() {
        final Random random = new Random(1);
        final UnappliedCommands unapplied = new UnappliedCommands();
        final Map<CommandId, Long> model = new HashMap<>();
        final long[] sessions = {1, 3, 1 + (1 << 20), -1}; // two share a slot
        final long[] highest = {10, 10, 30, 10};
        long term = 1;
        long last = 0;
        long applied = 0;
        int client = 0;
        for (int step = 0; step < 50_000; step++) {
            if (random.nextInt(500) == 0) {
                term++;
                last = applied;
                model.clear();
            } else if (random.nextInt(10) == 0) {
                applied = random.nextLong(applied, last + 1);
            } else if (random.nextInt(20) == 0) {
                last++; // an entry of another kind
            }
            client = random.nextInt(4) == 0 ? random.nextInt(sessions.length) : client;
            final long sequence = random.nextInt(8) == 0 ? highest[client] - random.nextInt(10) : ++highest[client];
            final CommandId id = new CommandId(sessions[client], sequence);
            final long atSender = Math.max(0, last - random.nextInt(40));
            final boolean isOriginal = model.getOrDefault(id, 0L) <= Math.max(applied, atSender);
            assertEquals(isOriginal, unapplied.add(id.session(), sequence, last + 1, term, applied, atSender),
                id::toString);
            if (isOriginal) {
                model.put(id, ++last);
            }
        }
    }

    @Test
    void aLeaderThatAppliesNothingForgetsTheOldestCommands() {
        final UnappliedCommands unapplied = new UnappliedCommands();
        assertTrue(unapplied.add(1, 1, 1, 1, 0, 0));
        assertFalse(unapplied.add(1, 1, 1 + UnappliedCommands.MAX_ENTRIES, 1, 0, 0));
        assertTrue(unapplied.add(1, 1, 2 + UnappliedCommands.MAX_ENTRIES, 1, 0, 0));
    }
}
