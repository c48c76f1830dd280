package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.Locale;
import java.util.SplittableRandom;

import io.balsa.raft.internal.StopSnapshot;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures in virtual time how many periodic writes of three members meet another one, before and after a rolling
 * restart. The properties {@code overlap.rolls}, {@code overlap.writeMs} and {@code overlap.maxGapMs} vary the run.
 *
 * <p>With a write of 3 s in every 60 s and {@code -Doverlap.rolls=50}, none of 150 writes overlaps before the restart.
 * After it 40 do with up to 60 s between the stops, and 75 with up to 5 s ({@code -Doverlap.maxGapMs=5000}).
 */
@Tag("slow")
class SnapshotOverlapTest {
    private static final int INTERVAL_MS = 60_000;
    private static final int STEP_MS = 20;
    private static final int COMMANDS_PER_STEP = 2;
    private static final int COMMAND_BYTES = 8;

    private final int writeMs = Integer.getInteger("overlap.writeMs", 3000);
    private final int[] writingMs = new int[3];
    private final boolean[] hasMet = new boolean[3];
    private AgentGroup group;

    private static final class Count {
        int writes;
        int overlapping;
    }

    @Test
    void turnsKeepTheWritesApartUntilARoll() {
        final SplittableRandom random = new SplittableRandom(1);
        final Count before = new Count();
        final Count after = new Count();
        final long everyBytes = (long) INTERVAL_MS / STEP_MS * COMMANDS_PER_STEP * (COMMAND_BYTES + 13);
        for (int roll = 0; roll < Integer.getInteger("overlap.rolls", 1); roll++) {
            group = new AgentGroup(3, 1 << 15, COMMAND_BYTES, 1 << 20, id -> new Ledger(0),
                config -> config.snapshotEveryBytes(everyBytes).stateHashEvery(0));
            group.cyclesTake(STEP_MS);
            group.elect(1);
            Arrays.fill(writingMs, 0);
            Arrays.fill(hasMet, false);
            run(2 * INTERVAL_MS, before);
            final int first = random.nextInt(3);
            final int stride = 1 + random.nextInt(2);
            for (int i = 0; i < 3; i++) {
                run(random.nextInt(Integer.getInteger("overlap.maxGapMs", INTERVAL_MS)), new Count());
                restart(1 + (first + i * stride) % 3);
            }
            run(5 * INTERVAL_MS / 2, new Count()); // Each member times a write, and takes its turn by that.
            run(INTERVAL_MS, after);
        }
        System.out.printf(Locale.ROOT, "overlapping writes: %d of %d before a roll, %d of %d after%n",
            before.overlapping, before.writes, after.overlapping, after.writes);
        assertTrue(before.writes > 0);
        assertEquals(0, before.overlapping);
        assertTrue(after.writes > 0, "periodic snapshots go on");
    }

    /** A request freezes as a {@link StopSnapshot} does, and needs no long log. */
    private void restart(int id) {
        group.offLoop(id).release();
        group.runsUntil(group.agent(id).takeSnapshot()::isDone, "it has written");
        group.restarts(id, new Ledger(0));
        writingMs[id - 1] = 0;
    }

    private void run(int millis, Count count) {
        for (int ms = 0; ms < millis; ms += STEP_MS) {
            int writers = 0;
            for (int id = 1; id <= 3; id++) {
                group.offLoop(id).hold();
                writers += group.offLoop(id).waiting();
                if (group.agent(id).leadership().leads()) {
                    AgentGroup.offer(group.agent(id), COMMANDS_PER_STEP, COMMAND_BYTES);
                }
            }
            for (int i = 0; i < 3; i++) {
                if (group.offLoop(i + 1).waiting() > 0) {
                    hasMet[i] |= writers > 1;
                    advanceWrite(i, count);
                }
            }
            group.cycle();
        }
    }

    private void advanceWrite(int member, Count count) {
        writingMs[member] += STEP_MS;
        if (writingMs[member] >= writeMs) {
            group.offLoop(member + 1).runNext();
            count.writes++;
            count.overlapping += hasMet[member] ? 1 : 0;
            writingMs[member] = 0;
            hasMet[member] = false;
        }
    }
}
