package io.balsa.kv.labs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import io.balsa.kv.command.RandomWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.server.route.SimClerk;
import io.balsa.kv.server.route.SimStore;
import io.balsa.kv.store.Command;
import io.balsa.kv.store.Commands;
import io.balsa.kv.store.KeyRevision;
import io.balsa.kv.store.Transaction;
import io.balsa.raft.testkit.SimLab;
import io.balsa.raft.testkit.linearizability.LinearizabilityChecker;
import io.balsa.raft.testkit.linearizability.Model;
import io.balsa.raft.testkit.linearizability.Recorder;
import io.balsa.raft.testkit.linearizability.Verdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Has the leader's real runner execute contended scripts beside plain writes, transactions and expiries, alone and in
 * pipelines, while leaders crash or are cut off and requests are lost and repeated. The history must be linearizable.
 * {@code -Dseeds=N} sets the soak's length.
 */
class ScriptsLabTest {
    private static final int SERVERS = 3;
    private static final int CLIENTS = 6;
    /** More operations under way at once would pass the checker's budget. */
    private static final int PIPELINING_CLIENTS = 2;
    private static final int ROUNDS = 60;
    private static final int MAX_PIPELINE_LENGTH = 3;
    /** The reply of a transaction whose watched key has changed. */
    private static final long CANCELLED = -1;
    private static final String READ = "local a, b = tonumber(redis.call('get', 'a') or 0), "
        + "tonumber(redis.call('hget', 'b', 'f') or 0) ";

    /** Each reply is a number that shows all that the operation has read. */
    private enum Operation {
        ADD("local a = (redis.call('get', 'a') or 0) + 1 redis.call('set', 'a', a) return a"),
        COPY(READ + "redis.call('hset', 'b', 'f', a) return a * 10000 + b"),
        CLEAR(READ + "redis.call('del', 'b') return a * 10000 + b"),
        PEEK(READ + "return a * 10000 + b"),
        FAIL(READ + "return redis.error_reply('NO ' .. a * 10000 + b)"),
        WINDOW("local n = (redis.call('get', 'w') or 0) + 1 redis.call('set', 'w', n, 'keepttl') "
            + "if n == 1 then redis.call('pexpire', 'w', 40) end redis.call('time') return n"),
        MULTI(ADD.script),
        FLUSHALL(""),
        INCR(""),
        WATCH(ADD.script),
        GET("");

        private final String script;

        Operation(String script) {
            this.script = script;
        }
    }

    private record State(long a, long b, long window) {
    }

    /** Lets the window expire at any moment. */
    private record Counters() implements Model<State, Operation, Long> {
        @Override
        public State initialState() {
            return new State(0, 0, 0);
        }

        @Override
        public Optional<State> step(State state, Operation operation, Long reply) {
            if (operation == Operation.WATCH && reply == CANCELLED) {
                return Optional.of(state);
            }
            final State before = operation == Operation.WINDOW && reply == 1 ? new State(state.a, state.b, 0) : state;
            final long expected = switch (operation) {
                case ADD, MULTI, WATCH, INCR -> before.a + 1;
                case FLUSHALL -> 0;
                case COPY, CLEAR, PEEK, FAIL -> before.a * 10_000 + before.b;
                case WINDOW -> before.window + 1;
                case GET -> before.a;
            };
            return reply == expected ? Optional.of(stepUnseen(before, operation)) : Optional.empty();
        }

        @Override
        public State stepUnseen(State state, Operation operation) {
            return switch (operation) {
                case ADD, MULTI, WATCH, INCR -> new State(state.a + 1, state.b, state.window);
                case FLUSHALL -> initialState();
                case COPY -> new State(state.a, state.a, state.window);
                case CLEAR -> new State(state.a, 0, state.window);
                case WINDOW -> new State(state.a, state.b, state.window + 1);
                case PEEK, FAIL, GET -> state;
            };
        }
    }

    @Test
    void historiesAreLinearizable() {
        play(1);
    }

    @Test
    @Tag("slow")
    void soAreThoseOfMoreSeeds() {
        IntStream.rangeClosed(2, 4).forEach(ScriptsLabTest::play);
    }

    @Test
    void scriptsThatReadTheTimeShareSlowCommits() {
        final int clients = 32;
        final int calls = 8;
        final int commitMs = 150;
        try (SimStore store = new SimStore(options(), 1, false)) {
            final SimLab<?> lab = store.lab();
            final List<Integer> finished = new ArrayList<>();
            lab.sleep(3_000);
            IntStream.range(0, SERVERS).forEach(server -> lab.slowDownLog(server, commitMs));
            IntStream.range(0, clients).forEach(client -> lab.fork("client " + client, () -> {
                final SimClerk clerk = store.clerk();
                for (int i = 0; i < calls; i++) {
                    clerk.evaluate(Command.call(words("EVAL", "redis.call('time') " + Operation.ADD.script, "0")));
                }
                finished.add(client);
            }));
            lab.sleep(6 * calls * commitMs);
            assertEquals(clients, finished.size());
            assertEquals("" + clients * calls, store.clerk().get("a"));
        }
    }

    @Test
    @Tag("soak")
    @Timeout(3_600)
    void soak() {
        IntStream.range(100, 100 + Integer.getInteger("seeds", 200)).forEach(ScriptsLabTest::play);
    }

    private static SimLab.Options options() {
        return SimLab.Options.of(SERVERS).toBuilder().plainRaft(false).noOpPerTerm(true)
            .snapshotEveryBytes(20_000).limitMs(600_000).build();
    }

    private static void play(int seed) {
        try (SimStore store = new SimStore(options(), seed, false)) {
            play(store);
        } catch (RuntimeException | AssertionError broken) {
            throw new AssertionError("seed " + seed + ": " + broken.getMessage(), broken);
        }
    }

    private static void play(SimStore store) {
        final SimLab<?> lab = store.lab();
        final RandomGenerator random = lab.random();
        final Recorder<Operation, Long> recorder = new Recorder<>(lab::nowNs);
        final List<Integer> finished = new ArrayList<>();
        final AtomicInteger deposed = new AtomicInteger();
        lab.sleep(3_000); // the group elects a leader and learns the time
        IntStream.range(0, CLIENTS).forEach(client -> lab.fork("client " + client, () -> {
            final SimClerk clerk = store.clerk();
            for (int i = 0; i < ROUNDS || deposed.get() < 2; i++) {
                final List<Operation> round = drawRound(random, client < PIPELINING_CLIENTS ? MAX_PIPELINE_LENGTH : 1);
                final int[] invoked = IntStream.range(0, round.size())
                    .map(at -> recorder.invoked(client + at * CLIENTS, round.get(at))).toArray();
                final List<Long> replies = perform(clerk, round);
                IntStream.range(0, invoked.length).forEach(at -> recorder.returned(invoked[at], replies.get(at)));
            }
            finished.add(client);
        }));
        while (finished.size() < CLIENTS) {
            lab.setUnreliable(random.nextInt(3) > 0);
            IntStream.range(0, SERVERS).forEach(server -> lab.slowDownLog(server, random.nextInt(30)));
            lab.sleep(100 + random.nextInt(1_500));
            final int leader = IntStream.range(0, SERVERS)
                .filter(server -> lab.status(server).map(status -> status.leaderId() == server).orElse(false))
                .findFirst().orElse(-1);
            if (leader >= 0) {
                depose(store, leader);
                deposed.incrementAndGet();
            }
        }
        final Verdict verdict = LinearizabilityChecker.of(new Counters()).check(recorder.history());
        assertInstanceOf(Verdict.Linearizable.class, verdict, verdict::toString);
    }

    /** A leader that is merely cut off goes on running scripts, and may lead again with what it has listed. */
    private static void depose(SimStore store, int leader) {
        final SimLab<?> lab = store.lab();
        final boolean crashes = lab.random().nextBoolean();
        if (crashes) {
            store.crash(leader);
        } else {
            lab.disconnect(leader);
        }
        lab.sleep(lab.random().nextInt(1_500));
        if (crashes) {
            store.restart(leader);
        } else {
            lab.connect(leader);
        }
    }

    /** Returns one operation, or several writes. */
    private static List<Operation> drawRound(RandomGenerator random, int longest) {
        final List<Operation> round = random.ints(1 + random.nextInt(longest), 0, Operation.values().length)
            .mapToObj(at -> Operation.values()[at]).toList();
        return round.contains(Operation.GET) || round.contains(Operation.WATCH) ? round.subList(0, 1) : round;
    }

    private static List<Long> perform(SimClerk clerk, List<Operation> round) {
        return switch (round.getFirst()) {
            case GET -> List.of(Long.parseLong("0" + clerk.get("a")));
            case WATCH -> List.of(addUnlessChanged(clerk));
            default -> clerk.pipeline(round.stream().map(ScriptsLabTest::commandOf).toList()).stream()
                .map(ScriptsLabTest::numberOf).toList();
        };
    }

    private static long addUnlessChanged(SimClerk clerk) {
        final KeyRevision watch = new KeyRevision(words("a").getFirst(), clerk.revision());
        final long seen = Long.parseLong("0" + clerk.get("a"));
        final long sum = numberOf(clerk.evaluate(
            new Transaction(List.of(watch), List.of(words("EVAL", Operation.WATCH.script, "0"))).command()));
        assertTrue(sum == CANCELLED || sum == seen + 1, sum + " follows the watched " + seen);
        return sum;
    }

    private static Command commandOf(Operation operation) {
        return switch (operation) {
            case INCR -> Commands.incrby("a", 1);
            case FLUSHALL -> Command.call(words("FLUSHALL"));
            case MULTI -> new Transaction(List.of(),
                List.of(words("INCR", "a"), words("DECR", "a"), words("EVAL", operation.script, "0"))).command();
            default -> Command.call(words(operation == Operation.PEEK ? "EVAL_RO" : "EVAL", operation.script, "0"));
        };
    }

    private static List<byte[]> words(String... words) {
        return RandomWords.bytes(List.of(words));
    }

    private static long numberOf(KvReply reply) {
        return switch (reply) {
            case KvReply.Failure failure -> Long.parseLong(failure.line().substring(3));
            case KvReply.Many many -> many.equals(KvReply.Many.ABSENT) ? CANCELLED : numberOf(many.items().getLast());
            case KvReply.Ok ok -> 0;
            default -> ((KvReply.Int) reply).value();
        };
    }
}
