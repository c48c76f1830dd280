package io.balsa.client.internal.caller;

import static io.balsa.client.internal.caller.LoadedPath.MS;
import static io.balsa.client.internal.caller.LoadedPath.NARROW;
import static io.balsa.client.internal.caller.LoadedPath.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

import io.balsa.client.ClientException;
import io.balsa.client.ClientException.Kind;
import io.balsa.client.internal.port.ScriptedMember;
import io.balsa.raft.Reading;
import io.balsa.raft.SubmitOutcome;
import io.balsa.raft.shared.member.StreamAgent;
import io.balsa.raft.spi.Codec;
import org.junit.jupiter.api.Test;

/** Checks what waits, what is dropped and what outlives its caller, between one client and its ports. */
@SuppressWarnings("FutureReturnValueIgnored") // some calls are only load
class FlowTest {
    private static final int MIB = 1 << 20;

    private final LoadedPath world = new LoadedPath(1);
    private final LoadedPath.Client client = world.connect();

    private List<CompletableFuture<?>> burst(int count, long timeoutNs) {
        return Stream.<CompletableFuture<?>>generate(() -> client.query(1, timeoutNs)).limit(count).toList();
    }

    private CompletableFuture<?> askForLongAnswer(long timeoutNs) {
        world.path.rate(NARROW);
        return client.agent.query("repeat", Codec.LONG.encode((long) MIB), Reading.LEADER, timeoutNs);
    }

    private StreamAgent<String> stream() {
        final CompletableFuture<StreamAgent<String>> opened = client.agent.openStream(Codec.STRING, SECOND);
        assertTrue(world.await(opened));
        return opened.join();
    }

    private void assertPathIsFree() {
        assertTrue(world.await(client.query(1, SECOND)));
    }

    private static Kind kindOf(CompletableFuture<?> failed) {
        return assertInstanceOf(ClientException.class, failed.exceptionNow()).kind();
    }

    @Test
    void aCancelledQuestionLeavesThePath() {
        world.path.rate(NARROW);
        final CompletableFuture<?> query = client.query(MIB, 60 * SECOND);
        world.run(100 * MS);
        query.cancel(false);
        assertPathIsFree();
        assertEquals(2, world.looks.begun);
    }

    @Test
    void aCancelledAnswerLeavesThePath() {
        final CompletableFuture<?> query = askForLongAnswer(60 * SECOND);
        world.run(100 * MS);
        query.cancel(false);
        assertPathIsFree();
    }

    @Test
    void aTimeoutNamesTheNarrowPath() {
        final CompletableFuture<?> query = askForLongAnswer(SECOND);
        assertFalse(world.await(query));
        assertTrue(query.exceptionNow().getMessage().contains("the path is narrow"), query::toString);
    }

    @Test
    void anAnswerIsDroppedAtItsDeadlineWithoutAWordOfItsClient() {
        final LoadedPath.Client other = world.connect();
        askForLongAnswer(SECOND);
        client.isMute = true;
        world.run(2 * SECOND);
        assertTrue(world.await(other.query(1, 20 * MS)));
    }

    @Test
    void aSilentClientKeepsItsAnswer() {
        client.isMute = true;
        assertTrue(world.await(askForLongAnswer(10 * SECOND)));
        assertEquals(2, world.looks.begun);
    }

    @Test
    void theRepliesOfAnEndedStreamLeaveThePath() {
        final StreamAgent<String> stream = stream();
        world.leader.outcomes = (id, command) -> new SubmitOutcome.Applied<>(10, "x".repeat(MIB));
        world.path.rate(NARROW);
        stream.submit(new byte[1], Duration.ofMinutes(1));
        world.run(100 * MS);
        stream.stop("ended");
        assertPathIsFree();
    }

    @Test
    void aQueuedCommandOutlivesItsCaller() {
        final StreamAgent<String> stream = stream();
        world.path.rate(NARROW);
        stream.submit(new byte[MIB / 2], Duration.ofMillis(100));
        world.run(10 * SECOND);
        assertEquals(1, world.leader.submitted.size());
    }

    @Test
    void theClosingOfASessionAndTheLastKeepAliveOutliveTheirClient() {
        final StreamAgent<String> stream = stream();
        world.looks.takeNs = SECOND / 2;
        burst(2, 60 * SECOND);
        world.path.rate(NARROW);
        client.query(MIB, 60 * SECOND);
        stream.close();
        world.run(MS);
        client.agent.end("closed");
        world.run(2 * SECOND);
        assertEquals(List.of(77L), world.leader.closed);
        assertEquals(2, world.looks.begun);
    }

    @Test
    void patientCallersQueue() {
        world.looks.takeNs = MS;
        assertTrue(burst(8000, 10 * SECOND).stream().allMatch(world::await));
        assertEquals(8001, world.leader.readings.size());
    }

    @Test
    void waitingQueriesOutlastAnOutage() {
        world.looks.takeNs = 3 * SECOND;
        final List<CompletableFuture<?>> queries = burst(1000, 5 * SECOND);
        world.run(SECOND);
        world.looks.takeNs = 0;
        assertTrue(queries.stream().allMatch(world::await));
    }

    @Test
    void aFullWindowLeavesAMemberWithoutProgress() {
        world.looks.takeNs = 10 * MS;
        final List<CompletableFuture<?>> queries = Stream.<CompletableFuture<?>>generate(
            () -> client.agent.query("echo", new byte[1], Reading.ANYWHERE, 60 * SECOND)).limit(500).toList();
        world.run(SECOND);
        world.leader.readsHang = true;
        world.leader.leaderSilenceNs = () -> SECOND;
        world.run(6 * ScriptedMember.TIMEOUT_NS);
        assertTrue(queries.stream().allMatch(query -> query.isDone() && world.await(query)));
    }

    @Test
    void theWindowOpensOnALongRoundTrip() {
        world.hopNs = 200 * MS;
        assertTrue(burst(1000, 6 * SECOND).stream().allMatch(world::await));
    }

    @Test
    void stuckQueriesHoldUpNoOthersForLong() {
        world.leader.readsHang = true;
        burst(4, 60 * SECOND);
        world.run(10 * MS);
        world.leader.readsHang = false;
        assertTrue(world.await(client.agent.query("echo", new byte[1], Reading.STALE, 10 * MS)));
        assertTrue(burst(100, SECOND).stream().allMatch(world::await));
    }

    @Test
    void aQueryWithoutATurnTellsOverloadFromAnOutage() {
        world.looks.takeNs = 50 * MS;
        final CompletableFuture<?> shed = burst(100, SECOND).getLast();
        world.run(2 * SECOND);
        assertEquals(Kind.OVERLOADED, kindOf(shed));
        world.hopNs = 60 * SECOND;
        final CompletableFuture<?> unheard = burst(100, SECOND).getLast();
        world.run(2 * SECOND);
        assertEquals(Kind.TIMEOUT, kindOf(unheard));
    }

    @Test
    void aBurstOfAnUnknownQueryIsToldSo() {
        final List<CompletableFuture<?>> queries = Stream.<CompletableFuture<?>>generate(
            () -> client.agent.query("unknown", new byte[1], Reading.LEADER, 2 * SECOND)).limit(300).toList();
        world.run(3 * SECOND);
        assertEquals(List.of(Kind.NOT_SERVED), queries.stream().map(FlowTest::kindOf).distinct().toList());
    }

    @Test
    void aFullWindowLeavesAClosingPortAtOnce() {
        world.members.forEach(member -> member.advertise("n:1", "n:2", "n:3"));
        world.looks.takeNs = 10 * MS;
        final List<CompletableFuture<?>> queries = Stream.<CompletableFuture<?>>generate(
            () -> client.agent.query("echo", new byte[1], Reading.ANYWHERE, 60 * SECOND)).limit(500).toList();
        world.run(SECOND);
        world.leader.closePort();
        world.run(40 * MS);
        assertTrue(queries.stream().allMatch(query -> query.isDone() && world.await(query)));
    }

    @Test
    void theBytesOfWaitingRequestsAreBounded() {
        final List<CompletableFuture<?>> queries = Stream.<CompletableFuture<?>>generate(
            () -> client.query(MIB, SECOND)).limit(OpenCalls.MAX_BYTES / MIB).toList();
        assertEquals(Kind.OVERLOADED, kindOf(queries.getLast()));
        queries.reversed().forEach(query -> query.cancel(false));
        assertTrue(world.await(client.query(MIB, SECOND)));
    }

    @Test
    void feedBatchesFollowThePath() {
        final FeedPace pace = new FeedPace();
        for (int batch = 0; batch < 6; batch++) {
            pace.onBatch(pace.bytes(), pace.bytes(), 400 * MS);
        }
        pace.onBatch(MIB, 100, 5 * SECOND);
        assertEquals(MIB, pace.bytes());
        pace.onBatch(MIB, MIB, 2 * SECOND);
        assertEquals(MIB / 2, pace.bytes());
        pace.onNoAnswer();
        assertEquals(32 << 10, pace.bytes());
    }
}
