package io.balsa.kv.labs;

import static io.balsa.kv.command.CommandSpec.Trait.AMPLIFIES;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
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
import io.balsa.raft.testkit.linearizability.Recorder;
import io.balsa.raft.testkit.linearizability.Verdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Has clients send every command to simulated servers that crash, lose messages and catch up by snapshots. The history
 * must be linearizable. Odd seeds send lone commands, watched transactions and a script; even seeds send transactions
 * that tell their time, on keys that expire meanwhile. {@code -Dseeds=N} sets the length of the soak.
 */
class AllCommandsLabTest {
    private static final int SERVERS = 3;
    private static final int CLIENTS = 4;
    private static final int OPERATIONS = 150;
    private static final String INCREMENT = "local n = (redis.call('GET', KEYS[1]) or 0) + 1 "
        + "redis.call('SET', KEYS[1], n) return n";

    private final Set<String> unsent = new TreeSet<>(CommandTable.all().stream().map(CommandSpec::name).toList());
    private long snapshots;
    private int cancelled;

    @Test
    void theHistoryOfOneSeedIsLinearizable() {
        play(1);
    }

    @Test
    @Tag("system")
    void historiesAreLinearizable() {
        for (int seed = 1; seed <= 4 || !unsent.isEmpty(); seed++) {
            assertTrue(seed <= 20, () -> "never sent: " + unsent);
            play(seed);
        }
        assertTrue(snapshots > 0 && cancelled > 0, snapshots + " snapshots received, " + cancelled + " cancelled");
    }

    @Test
    @Tag("soak")
    @Timeout(3_600)
    void soak() {
        IntStream.range(100, 100 + Integer.getInteger("seeds", 200)).forEach(this::play);
    }

    private void play(int seed) {
        final SimLab.Options options = SimLab.Options.of(SERVERS).withPlainRaft(false).withNoOpPerTerm(true)
            .withSnapshotEveryBytes(4_000).withLimitMs(600_000);
        try (SimStore store = new SimStore(options, seed, false)) {
            new Run(store, seed % 2 == 0).play();
        } catch (RuntimeException | AssertionError broken) {
            throw new AssertionError("seed " + seed + ": " + broken.getMessage(), broken);
        }
    }

    private final class Run {
        private final SimStore store;
        private final boolean timed;
        private final RandomGenerator random;
        private final RandomWords source;
        private final Recorder<List<List<String>>, List<KvReply>> recorder;
        private int finished;

        Run(SimStore store, boolean timed) {
            this.store = store;
            this.timed = timed;
            this.random = store.lab().random();
            this.source = new RandomWords(random);
            this.recorder = new Recorder<>(store.lab()::nowNs);
        }

        void play() {
            final SimLab<?> lab = store.lab();
            lab.sleep(3_000); // the group elects a leader and learns the time
            lab.setUnreliable(true);
            IntStream.range(0, CLIENTS).forEach(client -> lab.fork("client " + client, () -> work(client)));
            while (finished < CLIENTS) {
                final int victim = random.nextInt(SERVERS);
                if (random.nextBoolean()) {
                    store.crash(victim);
                } else {
                    lab.disconnect(victim);
                }
                lab.sleep(random.nextInt(2_500));
                store.restart(victim);
                lab.sleep(1_500);
                snapshots += lab.snapshotsReceived(victim);
            }
            final Verdict verdict = LinearizabilityChecker.of(new KeyspaceModel(timed)).check(recorder.history());
            assertInstanceOf(Verdict.Linearizable.class, verdict, verdict::toString);
        }

        private void work(int client) {
            final SimClerk clerk = store.clerk();
            for (int i = 0; i < OPERATIONS; i++) {
                if (timed) {
                    final List<String> expire = List.of("PEXPIRE", source.word("key"), "" + random.nextInt(2_000));
                    transact(client, clerk, List.of(), List.of(List.of("TIME"), List.of("PTTL", KeyspaceModel.CLOCK),
                        draw(), draw(), draw(), expire, List.of("SET", KeyspaceModel.CLOCK, "", "NX", "EX", "86400")));
                } else if (i % 5 == 0) {
                    watch(client, clerk);
                } else if (i % 10 == 1) {
                    call(client, clerk, List.of("INCR", "counter"), List.of("EVAL", INCREMENT, "1", "counter"));
                } else {
                    final List<String> words = draw();
                    call(client, clerk, words, words);
                }
            }
            finished++;
        }

        /** SPOP and XADD with * depend on the time, and the time that a run reads may be behind that of its entry. */
        private List<String> draw() {
            return Stream.generate(source::next).filter(words -> timed
                ? !CommandTable.find(words.getFirst()).has(AMPLIFIES) : !words.getFirst().equals("SPOP")
                    && !words.contains("TIMED"))
                .findFirst().orElseThrow();
        }

        private KvReply call(int client, SimClerk clerk, List<String> meant, List<String> sent) {
            final int operation = recorder.invoked(client, List.of(meant));
            final KvReply reply = clerk.execute(Command.call(RandomWords.bytes(sent)));
            recorder.returned(operation, List.of(reply));
            unsent.remove(meant.getFirst());
            return reply;
        }

        private void watch(int client, SimClerk clerk) {
            final List<String> read = List.of("DUMP", source.word("key"));
            final KeyRevision watched = new KeyRevision(Commands.bytes(read.get(1)), clerk.revision());
            final KvReply seen = call(client, clerk, read, read);
            final List<KvReply> replies = transact(client, clerk, List.of(watched), List.of(read, draw(), draw()));
            assertTrue(replies.isEmpty() || replies.getFirst().equals(seen), "a watched key has changed");
        }

        private List<KvReply> transact(int client, SimClerk clerk, List<KeyRevision> watched,
                                       List<List<String>> commands) {
            final int operation = recorder.invoked(client, commands);
            final Transaction all = new Transaction(watched, commands.stream().map(RandomWords::bytes).toList());
            final List<KvReply> replies = ((KvReply.Many) clerk.execute(all.command())).items();
            if (replies.isEmpty()) {
                recorder.failed(operation);
                cancelled++;
            } else {
                recorder.returned(operation, replies);
                commands.forEach(words -> unsent.remove(words.getFirst()));
            }
            return replies;
        }
    }
}
