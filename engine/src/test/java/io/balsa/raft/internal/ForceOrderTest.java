package io.balsa.raft.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.balsa.raft.internal.ForceOrder.Plan;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists who forces and what goes first. A member is "needed" if the others are no majority. */
class ForceOrderTest {
    private static final long MS = 1_000_000;

    private final ForceOrder order = new ForceOrder(50 * MS);
    private final ForceOrder.Facts facts = new ForceOrder.Facts();

    private Plan choose(long atMs, String member, long applied, long committed, long durable, long last) {
        facts.leads = member.contains("leader");
        facts.othersAreMajority = !member.contains("needed");
        facts.callersWait = member.contains("caller");
        facts.isCallAway = member.contains("away");
        facts.ownsThread = !member.contains("hosted");
        facts.loopCanForce = facts.ownsThread && !member.contains("slow disk") && last > durable;
        facts.reads += member.contains("read") ? 1 : 0;
        facts.heartbeats += member.contains("heartbeat") ? 1 : 0;
        facts.appliedIndex = applied;
        facts.commitIndex = committed;
        facts.persistedIndex = durable;
        facts.lastIndex = last;
        return order.choose(facts, atMs * MS);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # member                  | applied | committed | durable | last | plan
        leader                    | 1       | 1         | 1       | 2    | PARALLEL
        leader                    | 0       | 1         | 1       | 2    | PARALLEL
        leader                    | 0       | 64        | 64      | 99   | PARALLEL
        needed leader             | 1       | 1         | 1       | 99   | LOOP_FIRST
        needed leader             | 0       | 1         | 1       | 2    | PARALLEL
        needed leader             | 0       | 0         | 1       | 2    | PARALLEL
        needed leader, read       | 1       | 1         | 1       | 2    | PARALLEL
        needed leader, slow disk  | 1       | 1         | 1       | 2    | PARALLEL
        needed follower, caller   | 1       | 1         | 1       | 2    | LOOP_FIRST
        needed follower, caller   | 0       | 1         | 1       | 2    | PARALLEL
        follower                  | 1       | 1         | 1       | 2    | LOOP_FIRST
        follower                  | 0       | 63        | 63      | 126  | LOOP_FIRST
        follower                  | 0       | 63        | 63      | 127  | LOG_THREAD_FIRST
        follower                  | 0       | 64        | 64      | 65   | HEAD_START
        follower                  | 0       | 1         | 2       | 2    | PARALLEL
        follower                  | 0       | 2         | 1       | 2    | PARALLEL
        follower, slow disk       | 0       | 1         | 1       | 2    | LOG_THREAD_FIRST
        hosted follower           | 0       | 1         | 1       | 2    | LOG_THREAD_FIRST
        follower, caller          | 1       | 1         | 1       | 2    | PARALLEL
        follower, caller          | 0       | 1         | 1       | 2    | PARALLEL
        follower, away            | 0       | 1         | 1       | 2    | PARALLEL
        follower, away            | 1       | 1         | 1       | 2    | PARALLEL
        follower                  | 0       | 63        | 3000    | 4000 | LOG_THREAD_FIRST
        follower                  | 0       | 64        | 3000    | 4000 | HEAD_START
        follower                  | 0       | 2048      | 3000    | 4000 | HEAD_START
        follower                  | 0       | 2049      | 3000    | 4000 | PARALLEL
        follower                  | 0       | 64        | 4000    | 4000 | PARALLEL
        follower, read            | 0       | 64        | 3000    | 4000 | PARALLEL
        hosted follower           | 0       | 64        | 3000    | 4000 | PARALLEL
        """)
    void theFirstCycle(String member, long applied, long committed, long durable, long last, Plan plan) {
        assertEquals(plan, choose(0, member, applied, committed, durable, last));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # earlier | ms later | member              | plan
        caller    | 59999    | follower            | PARALLEL
        caller    | 60000    | follower            | LOOP_FIRST
        read      | 59999    | follower            | PARALLEL
        read      | 19       | needed leader       | PARALLEL
        read      | 20       | needed leader       | LOOP_FIRST
        heartbeat | 24       | follower, heartbeat | PARALLEL
        heartbeat | 25       | follower, heartbeat | LOOP_FIRST
        """)
    void callersAndReadsKeepTheLoopFreeForAWhile(String earlier, long laterMs, String member, Plan plan) {
        choose(0, earlier, 1, 1, 1, 1);
        assertEquals(plan, choose(laterMs, member, 1, 1, 1, 2));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # ms later | member         | applied | committed | durable | last | plan
        4          | hosted         | 0       | 2         | 2       | 4    | LOG_THREAD_FIRST
        5          | hosted         | 0       | 2         | 2       | 4    | PARALLEL
        1          | hosted         | 0       | 2         | 3       | 4    | PARALLEL
        1          | hosted         | 0       | 3         | 2       | 4    | PARALLEL
        1          | follower       | 1       | 3         | 3       | 4    | PARALLEL
        1          | follower       | 2       | 3         | 3       | 4    | LOOP_FIRST
        1          | hosted, caller | 0       | 2         | 2       | 3    | PARALLEL
        1          | hosted leader  | 0       | 2         | 2       | 4    | PARALLEL
        """)
    void anApplyWaitsForOneBatchAndABoundedTime(long laterMs, String member, long applied, long committed,
                                                long durable, long last, Plan plan) {
        assertEquals(Plan.LOG_THREAD_FIRST, choose(0, "slow disk", 0, 2, 2, 3));
        assertEquals(plan, choose(laterMs, member, applied, committed, durable, last));
        assertEquals(plan == Plan.LOG_THREAD_FIRST ? 5 * MS : Long.MAX_VALUE, order.dueNs());
    }

    @Test
    void eachBatchGetsOneHeadStart() {
        assertEquals(Plan.HEAD_START, choose(0, "follower", 0, 500, 500, 1000));
        assertEquals(Plan.PARALLEL, choose(0, "follower", 250, 500, 500, 1000));
        assertEquals(Plan.HEAD_START, choose(0, "follower", 250, 500, 500, 1500));
    }
}
