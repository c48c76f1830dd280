package io.balsa.kv.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.kv.ManualClock;
import io.balsa.kv.server.FakeCluster.Fate;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the entries in each batch that the leader proposes. Each batch has to wait for a commit of its own. */
final class SharedCommitsTest extends AtLevel2 {
    private static final int JOBS = 200;
    private static final String LONG = "x".repeat(20_000);

    /** Prepares the values, and asks the leader for its count of requests. */
    private RespSocket observer;
    private List<Object> replies;

    @BeforeEach
    void observe() throws IOException {
        cluster.level = Levels.newest();
        observer = nodes.client(0);
        push("active", JOBS);
        say(observer, "RPUSH large " + LONG + "; SADD members " + LONG + "; SADD one x");
    }

    @AfterEach
    void stopObserving() throws IOException {
        observer.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removalsFromAShortListShareCommits(boolean isForwarded) throws IOException {
        assertEquals(batches(12, 16, 8), run(client(isForwarded), repeat(JOBS, "LREM active 1 #")));
        assertEquals(Collections.nCopies(JOBS, 1L), replies);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionsShareCommits(boolean isForwarded) throws IOException {
        assertEquals(batches(12, 16, 8),
            run(client(isForwarded), repeat(JOBS, "MULTI; LREM active 1 #; INCR done; EXEC")));
        for (int job = 0; job < JOBS; job++) {
            assertEquals(List.of(1L, job + 1L), replies.get(4 * job + 3));
        }
    }

    /** The last read of each batch bypasses the log. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadBetweenWritesSharesTheirCommitAndSeesOnlyTheEarlierOnes(boolean isForwarded) throws IOException {
        assertEquals(batches(12, 31, 15), run(client(isForwarded), repeat(JOBS, "HSET user seen #; HGETALL user")));
        for (int job = 0; job < JOBS; job++) {
            assertEquals(List.of("seen", "" + job), replies.get(2 * job + 1));
        }
    }

    @ParameterizedTest
    @CsvSource({"false, COMMIT_AND_LOSE", "true, COMMIT_AND_LOSE", "false, LOSE", "true, LOSE",
        "false, LOSE_AND_COMMIT_LATE", "true, LOSE_AND_COMMIT_LATE", "false, REFUSE_NOT_LEADER",
        "true, REFUSE_NOT_LEADER"})
    void aRetryInTheMiddleOfABatchKeepsTheOrderAndRunsNothingTwice(boolean isForwarded, Fate fate) throws IOException {
        cluster.fates.addAll(List.of(Fate.COMMIT, Fate.COMMIT, fate, Fate.COMMIT, fate));
        assertRunsOnceInOrder(client(isForwarded));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeOfLeaderInTheMiddleOfABatchKeepsTheOrderAndRunsNothingTwice(boolean isForwarded) throws IOException {
        final long last = cluster.applied() + 5;
        cluster.fates.addAll(List.of(Fate.COMMIT, Fate.COMMIT));
        cluster.fates.addAll(Collections.nCopies(3, Fate.COMMIT_AND_LOSE));
        cluster.beforeApply = () -> cluster.lead(cluster.applied() + 1 < last ? 0 : 1);
        assertRunsOnceInOrder(client(isForwarded));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void searchesOfALongListTakeACommitEach(boolean isForwarded) throws IOException {
        push("long", 1_000);
        assertEquals(Collections.nCopies(40, 1), run(client(isForwarded), repeat(40, "LREM long 1 none")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"LRANGE large 0 -1", "LPOS large x", "SRANDMEMBER one -5", "RANDOMKEY"})
    void aCostlyReadStaysOutOfTheLog(String read) throws IOException {
        assertEquals(List.of(1, 1, 1), run(leader, repeat(3, "INCR n; " + read)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SRANDMEMBER one -5", "KEYS *", "LRANGE large 0 -1", "RENAME one two; SMEMBERS two"})
    void aCostlyTransactionEndsItsBatch(String commands) throws IOException {
        assertEquals(List.of(1, 1, 1), run(leader, repeat(3, "MULTI; " + commands + "; EXEC")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RENAME large k", "BALSA.IF k 0 RENAMENX large k", "MULTI; RENAME large k; EXEC",
        "COPY large k", "EVAL return(redis.call('RENAME','large','k')) 0", "RPUSH k LONG", "LMOVE large k LEFT LEFT",
        "RPOPLPUSH large k"})
    void aSearchAfterAGrowthEndsItsBatch(String growth) throws IOException {
        final int before = cluster.offered.get();
        final List<Integer> batches = run(leader, growth.replace("LONG", LONG) + "; " + repeat(3, "LREM k 1 none"));
        assertEquals(4, cluster.offered.get() - before);
        assertEquals(List.of(1, 1), batches.subList(Math.max(0, batches.size() - 2), batches.size()));
    }

    @Test
    void theGrowthOfOtherKeysAndMovesFromAShortListEndNoBatch() throws IOException {
        assertEquals(List.of(21), run(leader,
            "RPUSH other " + LONG.substring(10_000) + "; " + repeat(10, "RPOPLPUSH active k; LREM k 1 none")));
    }

    @ParameterizedTest
    @CsvSource({"false, APPEND s y", "true, APPEND s y", "false, SETRANGE s 5 y", "true, SETRANGE s 5 y",
        "false, MULTI; APPEND s y; EXEC"})
    void theLengthOfARewrittenStringEndsABatch(boolean isForwarded, String write) throws IOException {
        observer.ask("SET", "s", "x".repeat(900_000));
        assertEquals(batches(2, 10, 2), run(client(isForwarded), repeat(22, write)));
    }

    @ParameterizedTest
    @CsvSource({"SETRANGE s 900000 y, 10", "RENAME t s, 17", "COPY t s, 17"})
    void aStringThatTheBatchMakesLongEndsItToo(String growth, int entries) throws IOException {
        observer.ask("SET", "t", "x".repeat(900_000));
        assertEquals(entries, run(leader, growth + "; " + repeat(20, "APPEND s y")).getFirst());
    }

    @Test
    void appendsToShortStringsAndExpiriesOfLongOnesShareOneCommit() throws IOException {
        observer.ask("SET", "s", "x".repeat(900_000));
        assertEquals(List.of(420), run(leader, repeat(400, "APPEND k y") + "; " + repeat(20, "PERSIST s")));
    }

    @Test
    void aValueThatAnotherClientEnlargesCostsSixteenSearchesAtMost() throws IOException {
        cluster.shutGate();
        final int before = cluster.offered.get();
        send(follower, "RENAME large k");
        cluster.awaitOffered(before + 1);
        send(leader, repeat(20, "MULTI; LREM k 1 none; LRANGE k 0 -1; EXEC"));
        cluster.awaitOffered(before + 1 + 16);
        final List<Integer> offeredBefore = Collections.synchronizedList(new ArrayList<>());
        cluster.beforeApply = () -> offeredBefore.add(cluster.offered.get() - before - 1);
        cluster.openGate();
        assertEquals("+OK", follower.read());
        for (int i = 0; i < 20; i++) {
            assertEquals(List.of(0L, List.of(LONG)), leader.read(4).getLast());
        }
        for (int applied = 0; applied < 20; applied++) { // the first entry is the RENAME
            assertTrue(offeredBefore.get(applied + 1) <= Math.max(16, applied + 1), offeredBefore::toString);
        }
    }

    @Test
    void repliesThatAnotherClientEnlargesCountAgainstTheNodesMemory() throws IOException {
        final long startNs = System.nanoTime(); // by this time no client has stalled
        say(observer, repeat(4, "RPUSH huge " + "x".repeat(500_000)));
        try (RespServer small = FakeNodes.serve(cluster, 0, new RespServer.Settings(Duration.ofMinutes(1), 4, 4 << 20),
            new ManualClock(), () -> startNs);
             RespSocket reader = new RespSocket(small.port());
             RespSocket other = new RespSocket(small.port())) {
            say(reader, "DEL opens-its-session");
            cluster.shutGate();
            final int before = cluster.offered.get();
            send(leader, "RENAME huge k");
            cluster.awaitOffered(before + 1);
            send(reader, repeat(40, "MULTI; LRANGE k 0 -1; EXEC"));
            cluster.awaitOffered(before + 1 + 16);
            cluster.openGate();
            Poll.await("the client that does not read is evicted", () -> info(other, "evicted_clients") == 1);
            Poll.await("its memory is free", () -> info(other, "mem_clients_normal") == 0);
            assertEquals(4L, other.ask("LLEN", "k"));
        }
    }

    private void assertRunsOnceInOrder(RespSocket client) throws IOException {
        send(client, repeat(20, "LINSERT active BEFORE 0 new; LPOS active 0"));
        for (long i = 1; i <= 20; i++) {
            assertEquals(List.of(JOBS + i, i), client.read(2));
        }
        assertEquals(JOBS + 20L, client.ask("LLEN", "active"));
    }

    /**
     * Sends a pipeline, keeps its {@code replies}, and returns the number of entries in each batch. The leader adds a
     * batch to its count of requests once it is answered, so the count is the same for all entries of one batch.
     */
    private List<Integer> run(RespSocket client, String commands) throws IOException {
        final Map<Long, Integer> entries = new ConcurrentSkipListMap<>();
        final AtomicLong ownRequests = new AtomicLong();
        cluster.beforeApply = () -> entries.merge(
            info(observer, "total_commands_processed") - ownRequests.getAndIncrement(), 1, Integer::sum);
        replies = client.read(send(client, commands));
        cluster.beforeApply = () -> {};
        return List.copyOf(entries.values());
    }

    private static long info(RespSocket client, String field) {
        try {
            return Long.parseLong(client.ask("INFO").toString().lines().filter(line -> line.startsWith(field + ":"))
                .findFirst().orElseThrow().substring(field.length() + 1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends commands that are separated by semicolons, and returns their number. */
    private static int send(RespSocket client, String commands) throws IOException {
        final String[] lines = commands.split("; ", -1);
        for (final String line : lines) {
            client.add(line.split(" ", -1));
        }
        client.send();
        return lines.length;
    }

    /** Repeats {@code commands}, with the number of the round in place of each #. */
    private static String repeat(int rounds, String commands) {
        return String.join("; ", IntStream.range(0, rounds).mapToObj(i -> commands.replace("#", "" + i)).toList());
    }

    private static List<Integer> batches(int full, int entries, int rest) {
        return Stream.concat(Collections.nCopies(full, entries).stream(), Stream.of(rest)).toList();
    }

    private void push(String key, int items) throws IOException {
        say(observer, "RPUSH " + key + " " + repeat(items, "#").replace(";", ""));
    }

    private RespSocket client(boolean isForwarded) {
        return isForwarded ? follower : leader;
    }
}
