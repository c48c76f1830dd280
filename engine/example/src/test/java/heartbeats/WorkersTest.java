package heartbeats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import java.util.stream.IntStream;

import heartbeats.Workers.Heartbeat;
import io.balsa.raft.testkit.SimLab;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.TypedNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Plays outages in simulated time. Each test begins with two listed workers. */
class WorkersTest {
    private static final long OUTAGE_MS = 20_000;
    private static final long ELECTION_MS = 2_000;
    private static final Set<String> BOTH = Set.of("ada", "bob");

    private final RecordCodec<Heartbeat> codec = RecordCodec.of(Heartbeat.class);
    private final Workers[] machines = new Workers[3];
    private final SimLab<Boolean> lab = new SimLab<>(SimLab.Options.of(3).withNoOpPerTerm(true), 1, server -> {
        machines[server] = new Workers();
        return TypedNode.stateMachine(machines[server]);
    }, false);

    @BeforeEach
    void listTwoWorkers() {
        lab.sleep(ELECTION_MS);
        beat("ada");
        beat("bob");
    }

    @AfterEach
    void closeTheLab() {
        lab.close();
    }

    @Test
    void aSilentWorkerExpiresWhileTheGroupServes() {
        lab.sleep(Workers.PERIOD - Workers.TICK);
        assertEquals(BOTH, listed());
        beat("ada");
        lab.sleep(2 * Workers.TICK);
        assertEquals(Set.of("ada"), listed());
    }

    @Test
    void aSurvivorCountsTheOutageAndGivesOneNewPeriod() {
        final int leader = leader();
        final int follower = (leader + 1) % 3;
        lab.crash(follower);
        beat("ada"); // the follower's log is shorter now, so the survivor wins
        final long before = now();
        lab.crash(leader);
        lab.sleep(OUTAGE_MS);
        restart(follower);
        lab.sleep(ELECTION_MS);
        assertTrue(now() - before > OUTAGE_MS, "the time has leapt");
        assertEquals(BOTH, listed());
        beat("ada");
        lab.sleep(Workers.PERIOD - ELECTION_MS - Workers.TICK);
        assertEquals(BOTH, listed(), "the new period lasts");
        beat("ada");
        lab.sleep(ELECTION_MS + 2 * Workers.TICK);
        assertEquals(Set.of("ada"), listed());
    }

    @Test
    void theTimeStandsStillWhileAllMembersAreDown() {
        final long before = now();
        IntStream.range(0, 3).forEach(lab::crash);
        lab.sleep(OUTAGE_MS);
        IntStream.range(0, 3).forEach(this::restart);
        lab.sleep(ELECTION_MS);
        assertTrue(now() - before < ELECTION_MS + Workers.TICK, "only the time since the restart counts");
        assertEquals(BOTH, listed());
    }

    @Test
    void aRestartedMemberCountsItsWaitForAMajority() {
        final int leader = leader();
        final int follower = (leader + 1) % 3;
        lab.crash(follower);
        beat("ada");
        final long before = now();
        lab.stop(leader); // after a clean stop, the next start applies the whole log at once
        lab.crash((leader + 2) % 3);
        restart(leader);
        lab.sleep(OUTAGE_MS);
        restart(follower);
        lab.sleep(ELECTION_MS);
        assertTrue(now() - before > OUTAGE_MS, "the time has leapt");
        assertEquals(BOTH, listed());
    }

    private void beat(String worker) {
        assertTrue(lab.start(leader(), codec.encode(new Heartbeat(worker))).leader());
        lab.sleep(100);
    }

    private void restart(int server) {
        lab.restart(server);
        lab.connect(server);
    }

    private int leader() {
        return IntStream.range(0, 3).filter(server -> lab.isUp(server) && lab.state(server).leader()).findFirst()
            .orElseThrow();
    }

    private long now() {
        return machines[leader()].now();
    }

    private Set<String> listed() {
        return machines[leader()].snapshot().ends().keySet();
    }
}
