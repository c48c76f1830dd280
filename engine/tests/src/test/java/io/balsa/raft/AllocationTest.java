package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.function.IntConsumer;

import com.sun.management.ThreadMXBean;
import io.balsa.raft.spi.StateMachine;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A committed entry or a read costs no garbage, from the offer to the completion, on all three nodes together. */
@Tag("slow")
class AllocationTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int BATCH = 64;
    /** Past the thresholds of the optimising compiler, for which the JVM makes a class's strings on this thread. */
    private static final int WARM_UP = 20_000;
    private static final int MEASURED = 1_000;
    private static final int SPANS = 7;
    private static final Long REPLY = 1L;
    private static final StateMachine<Long> MACHINE = (index, term, command, offset, length) -> REPLY;

    private final AgentGroup group = new AgentGroup(3, 4 * BATCH, 128, 1 << 20, MACHINE);
    private final UnsafeBuffer command = new UnsafeBuffer(new byte[100]);
    private final AgentGroup.Answers answers = new AgentGroup.Answers();
    private int served;
    private final ReadCompletion reader = new CountReader(new long[2], sum -> {
        assertEquals(0, sum, "the read was refused");
        served++;
    });

    @Test
    @DisplayName("0 bytes per committed entry: offer, append, replicate, acknowledge, commit, apply, complete")
    void noGarbagePerCommittedEntry() {
        final RaftAgent<Long> leader = group.elect(1);
        final long bytes = medianBytes(batches -> commit(leader, batches));
        assertEquals(BATCH * (WARM_UP + SPANS * MEASURED), answers.committed);
        assertEquals(0, bytes, "median bytes for " + BATCH * MEASURED + " entries on three nodes");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void noGarbagePerLinearizableReadAtALeaderOrAFollower(int id) {
        for (int member = 1; member <= 3; member++) {
            group.restarts(member, MACHINE, MemoryStorage::foundedToday);
        }
        group.elect(1);
        group.runsFor(500); // the group leaves level 1, at which a follower refuses such reads
        assertEquals(0, medianBytes(batches -> read(group.agent(id), batches)),
            "median bytes for " + BATCH * MEASURED + " reads on three nodes");
    }

    private static long medianBytes(IntConsumer batches) {
        batches.accept(WARM_UP);
        // Garbage of entries, cycles or heartbeats shows in every span; a late compilation shows in one.
        final long[] allocated = new long[SPANS];
        for (int span = 0; span < SPANS; span++) {
            final long before = THREADS.getCurrentThreadAllocatedBytes();
            batches.accept(MEASURED);
            allocated[span] = THREADS.getCurrentThreadAllocatedBytes() - before;
        }
        Arrays.sort(allocated);
        return allocated[SPANS / 2];
    }

    private void read(RaftAgent<Long> member, int batches) {
        for (int batch = 0; batch < batches; batch++) {
            final int wanted = served + BATCH;
            for (int i = 0; i < BATCH; i++) {
                assertEquals(RaftNode.ACCEPTED, member.offerRead(Reading.ANYWHERE, reader));
            }
            while (served < wanted) {
                group.cycle();
            }
        }
    }

    private void commit(RaftAgent<Long> leader, int batches) {
        for (int batch = 0; batch < batches; batch++) {
            final int wanted = answers.committed + BATCH;
            for (int i = 0; i < BATCH; i++) {
                leader.offer(command, 0, 100, answers);
            }
            while (answers.committed < wanted) {
                group.cycle();
            }
        }
    }
}
