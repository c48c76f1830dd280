package io.balsa.benchmarks.drill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;

import io.balsa.raft.testkit.linearizability.KeyValue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the drill's checks pass correct groups, and fail on a lost, a doubled and a stale operation. */
final class PlantedBugsTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final Journal journal = new Journal(nowNs::get, line -> {});
    private final Rounds rounds = new Rounds("group", journal);
    private final Map<String, String> values = new HashMap<>();

    @ParameterizedTest
    @EnumSource
    void theStoresClientsFindIt(Bug bug) throws Exception {
        final StoreClient client = new StoreClient(1, new BuggyStore(this::execute, bug), rounds,
            new Latencies("store", nowNs::get), nowNs::get, new Random(1));
        final Rounds.Access access = access(key -> values.getOrDefault(key, ""), key -> {
            values.remove(key);
            values.remove(Workload.twin(key));
        });
        for (int step = 0; step < 500; step++) {
            nowNs.addAndGet(Rounds.ROUND_NS / 100);
            client.step();
            rounds.judgeOld(access);
        }
        rounds.judgeAll(access);
        assertJudged(bug);
        assertTrue(rounds.checked() > 1_000);
        assertEquals(Map.of(), values, "the keys of judged rounds are removed");
    }

    @ParameterizedTest
    @EnumSource
    void theServicesHistoryShowsIt(Bug bug) throws Exception {
        final Ledger ledger = new Ledger(bug);
        final Rounds.Round round = rounds.current();
        final String key = round.key("text");
        for (int sequence = 1; sequence <= Bug.EVERY; sequence++) {
            final String text = sequence + ";";
            final int write = round.recorder().invoked(1, KeyValue.append(key, text));
            ledger.apply(Ledger.ORDERS.decode(Ledger.ORDERS.encode(new Ledger.Append(key, text, 1, sequence))));
            round.recorder().returned(write, "");
            round.recorder().returned(round.recorder().invoked(1, KeyValue.get(key)), ledger.text(key));
        }
        rounds.judgeAll(access(ledger::text, gone -> ledger.apply(new Ledger.Remove(gone))));
        assertJudged(bug);
    }

    @Test
    void aWriteThatIsLostAfterItsRoundIsFound() throws Exception {
        final Rounds.Round round = rounds.current();
        round.recorder().returned(round.recorder().invoked(1, KeyValue.put(round.key("a"), "1;")), "");
        final Rounds.Access forgetful = access(key -> "", key -> {});
        nowNs.set(2 * Rounds.ROUND_NS);
        rounds.judgeOld(forgetful);
        assertJudged(Bug.NONE);
        nowNs.set(3 * Rounds.ROUND_NS);
        rounds.judgeOld(forgetful);
        assertJudged(Bug.LOST);
    }

    @ParameterizedTest
    @EnumSource(names = {"TRANSACTION", "SCRIPT"})
    void halfOfAnAtomicWriteIsFound(Workload workload) throws Exception {
        final Rounds.Round round = rounds.current();
        round.recorder().unknown(round.recorder().invoked(1, workload.write(round.key(workload.stem(0)), "1;")));
        rounds.judgeAll(access(key -> workload.value(List.of("1;", "")), key -> {}));
        assertJudged(Bug.LOST);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "LOST"})
    @Tag("slow")
    void manyConcurrentAppendsWithoutAReadAreDecided(Bug bug) throws Exception {
        final Rounds.Round round = rounds.current();
        final StringBuilder value = new StringBuilder();
        for (int burst = 0; burst < 30; burst++) {
            final List<Integer> writes = new ArrayList<>();
            final int end = value.length();
            for (int client = 0; client < 6; client++) {
                final String text = "c" + client + "." + burst + ";";
                writes.add(round.recorder().invoked(client, KeyValue.append(round.key("text"), text)));
                value.insert(end, bug == Bug.LOST && text.equals("c3.20;") ? "" : text);
            }
            writes.forEach(write -> round.recorder().returned(write, ""));
        }
        rounds.judgeAll(access(key -> value.toString(), key -> {}));
        assertJudged(bug);
    }

    private void assertJudged(Bug bug) {
        final List<String> findings = journal.findings();
        assertEquals(bug == Bug.NONE, findings.isEmpty(), findings::toString);
        assertTrue(findings.stream().allMatch(text -> text.contains("is not linearizable")), findings::toString);
    }

    /** Does what the workloads ask of the store. A list is kept as one string. */
    private StoreConnection.Answer execute(List<List<String>> commands) {
        final List<String> reply = new ArrayList<>();
        for (List<String> words : commands) {
            switch (words.getFirst()) {
                case "SET" -> values.put(words.get(1), words.get(2));
                case "APPEND", "RPUSH" -> values.merge(words.get(1), words.get(2), String::concat);
                case "EVAL" -> words.subList(3, 5).forEach(key -> values.merge(key, words.get(5), String::concat));
                case "GET", "LRANGE" -> reply.add(values.getOrDefault(words.get(1), ""));
                case "MGET" -> words.subList(1, 3).forEach(key -> reply.add(values.getOrDefault(key, "")));
                default -> assertTrue(Set.of("MULTI", "EXEC").contains(words.getFirst()), words::toString);
            }
        }
        return new StoreConnection.Done(reply);
    }

    private static Rounds.Access access(Function<String, String> reader, Consumer<String> remover) {
        return new Rounds.Access() {
            @Override
            public String read(String key) {
                return reader.apply(key);
            }

            @Override
            public void remove(String key) {
                remover.accept(key);
            }
        };
    }
}
