package io.balsa.kv.server.route;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;

import io.balsa.harness.Poll;
import io.balsa.kv.resp.Call;
import io.balsa.kv.resp.Request;
import io.balsa.kv.server.AtLevel2;
import io.balsa.kv.store.KvStateMachine;
import io.balsa.raft.Reading;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads stale at a node whose state was stored two hours ago, and which has applied no time of a live leader. */
final class ReadsBeforeTheGapTest extends AtLevel2 {
    private static final long HOUR = 3_600_000;

    private final KvStateMachine machine = cluster.machines.get(0);

    @BeforeEach
    void storeKeys() throws IOException {
        final long storedMs = System.currentTimeMillis() - 2 * HOUR;
        for (final KvStateMachine each : cluster.machines) {
            each.onLevel(Levels.GAPS);
            each.onDate(storedMs);
            each.onLatestDate(storedMs);
        }
        cluster.tellTime(START + 1, storedMs);
        say(leader, "SET ended v EX 3600; SET lasting v EX 36000; SET past v PXAT " + (storedMs + HOUR)
            + "; SET plain v");
    }

    @Test
    void aStaleReadGoesByTheNodesOwnClockUntilTheGapIsCounted() throws IOException {
        assertEquals("[ended, lasting, past, plain]", say(leader, "KEYS *"));
        say(leader, "BALSA.READS STALE");
        assertEquals("[lasting, plain]", say(leader, "KEYS *"));
        assertEquals("1", say(leader, "EXISTS ended lasting past"));
        machine.onGapCounted();
        assertEquals("[ended, lasting, past, plain]", say(leader, "KEYS *"));
    }

    @Test
    void aStaleWatchWaitsUntilTheGapIsCounted() throws IOException {
        assertTrue(assertInstanceOf(Route.Result.Refused.class, staleRevision()).mayRetry());
        machine.onGapCounted();
        assertInstanceOf(Route.Result.Answered.class, staleRevision());
    }

    private Route.Result staleRevision() throws IOException {
        final Call call = new Call.Revision();
        final ConnectionReads reads = new ConnectionReads();
        reads.choose(Reading.STALE);
        reads.admit(new Request.Plain(call));
        return new LocalRoute(cluster.member(0), machine, new GrowthGate(machine), null, reads, () -> true)
            .submit(call).await(System.nanoTime() + Poll.PATIENCE.toNanos());
    }
}
