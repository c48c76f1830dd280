package io.balsa.kv.command;

import static io.balsa.kv.command.CommandSpec.Trait.GROWS;
import static io.balsa.kv.command.CommandSpec.Trait.WRITES;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.Value;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the store relies on in every command, and the bounds on their work. */
class CommandTableTest {
    private final PlainKeyspace keys = new PlainKeyspace();

    @Test
    @Tag("slow")
    void everyCommandKeepsItsTraitsAndActsAlikeOnRestoredValues() {
        final RandomWords random = new RandomWords(new Random(1));
        final Set<String> succeeded = new TreeSet<>();
        for (int i = 0; i < 12_000; i++) {
            final List<String> words = i % 3 == 0 ? random.nextDamaged() : random.next();
            final CommandSpec spec = CommandTable.find(words.getFirst());
            if (!spec.takes(words.size())) {
                continue;
            }
            final PlainKeyspace original = keys.copy();
            final KvReply reply = original.run(words);
            assertEquals(reply, restored(keys).run(words), words::toString);
            assertTrue(spec.has(WRITES) || original.changes() == 0, words::toString);
            assertTrue(spec.has(GROWS) || heapBytes(original) <= heapBytes(keys), words::toString);
            if (!(keys.run(words) instanceof KvReply.Failure)) {
                succeeded.add(spec.name());
            }
        }
        assertEquals(CommandTable.all().stream().map(CommandSpec::name).toList(), List.copyOf(succeeded));
    }

    private static PlainKeyspace restored(PlainKeyspace source) {
        final PlainKeyspace restored = new PlainKeyspace();
        for (final byte[] key : source.keysFrom(new byte[0])) {
            final Value value = source.get(key);
            final List<byte[]> parts = new ArrayList<>();
            value.parts().forEach(parts::add);
            final Value again = Value.of(value.type(), parts);
            assertEquals(value.partCount(), parts.size());
            assertEquals(value.digest(), again.digest());
            assertEquals(1, (double) value.heapBytes() / again.heapBytes(), 0.12); // packed runs may end elsewhere
            restored.put(key, again, source.expiresAt(key));
        }
        return restored;
    }

    private static long heapBytes(PlainKeyspace source) {
        long bytes = 0;
        for (final byte[] key : source.keysFrom(new byte[0])) {
            bytes += key.length + source.get(key).heapBytes();
        }
        return bytes;
    }

    private void fill() {
        List.of("SET k 1", "HSET h a 1", "SADD s a", "ZADD z 1 a", "RPUSH l a").forEach(keys::run);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET k 2 NX", "GETEX k PERSIST", "EXPIRE k 9 XX", "RENAME k k", "COPY k h", "HDEL h b",
        "HSETNX h a 2", "SADD s a", "SPOP s 0", "SMOVE s s a", "ZADD z 1 a", "ZADD z GT 0 a", "ZINCRBY z 0 a",
        "ZREMRANGEBYSCORE z 2 3", "LTRIM l 0 -1", "LREM l 0 b", "LPOP l 0", "BLPOP none 0", "SINTERSTORE none s x"})
    void aCommandWithoutEffectWritesNothing(String line) {
        fill();
        final int before = keys.changes();
        assertFalse(keys.run(line) instanceof KvReply.Failure);
        assertEquals(before, keys.changes());
    }

    @ParameterizedTest
    @CsvSource({"SRANDMEMBER s -9223372036854775807,more than 524288", "HRANDFIELD h -300000 WITHVALUES,more than",
        "SETRANGE k 9223372036854775807 x,limit is", "SETRANGE k 1048576 x,limit is",
        "INCRBYFLOAT k 1e999999999,valid float", "INCRBYFLOAT k 1e-99999,valid float", "LMPOP 4294967297 l LEFT,syntax",
        "SUNION s s s s s s s s s s s s s s s s s,more than 16 times"})
    void unboundedWorkIsRefused(String line, String reason) {
        fill();
        final String message = assertInstanceOf(KvReply.Failure.class, keys.run(line)).message();
        assertTrue(message.contains(reason), message);
    }

    @Test
    void optionsOfLaterVersionsAreTaken() {
        fill();
        assertEquals(KvReply.Many.array(KvReply.Int.ZERO, new KvReply.Real("1")), keys.run("ZRANK z a WITHSCORE"));
        assertEquals(KvReply.Many.ABSENT, keys.run("ZREVRANK z b WITHSCORE"));
        assertEquals(keys.run("SSCAN s 0"), keys.run("HSCAN h 0 NOVALUES"));
    }

    @Test
    void aSetOfTheSameMembersPopsOthersAtOtherTimes() {
        keys.run("SADD s a b c");
        assertEquals(3, IntStream.range(0, 50).mapToObj(millis -> keys.at(millis).run("SPOP s")).distinct().count());
    }

    @Test
    void aScanNamesOnceWhatStaysWhileOthersComeAndGo() {
        final List<String> staying = IntStream.range(0, 1000).mapToObj(i -> "stays" + i).sorted().toList();
        staying.forEach(name -> keys.run("SADD s " + name));
        final List<String> seen = new ArrayList<>();
        String cursor = "0";
        int steps = 0;
        do {
            final List<KvReply> step = ((KvReply.Many) keys.run("SSCAN s " + cursor + " MATCH st*")).items();
            cursor = new String(((KvReply.Bulk) step.get(0)).value(), US_ASCII);
            ((KvReply.Values) step.get(1)).values().forEach(name -> seen.add(new String(name, US_ASCII)));
            keys.run("SREM s a" + steps++);
            keys.run("SADD s a" + steps + " b" + steps);
        } while (!cursor.equals("0"));
        assertEquals(staying, seen.stream().sorted().toList());
        assertTrue(steps >= 100);
    }

    @Test
    void aRangeOfNamesOverSeveralScoresIsTheSameInEveryTree() {
        final Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            keys.run("ZADD z " + i + " " + random.nextInt(1000));
            assertEquals(restored(keys).run("ZLEXCOUNT z [3 [7"), keys.run("ZLEXCOUNT z [3 [7"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RANDOMKEY", "SRANDMEMBER s"})
    void chanceReachesAll(String line) {
        keys.run("MSET a 1 ab 1 a\u00ff 1 abc 1");
        keys.run("SADD s 1 2 3 4 5");
        assertEquals(5, Stream.generate(() -> keys.run(line)).limit(200).distinct().count());
    }

    @ParameterizedTest
    @CsvSource({"BLPOP,a b 1.5,1500,a b", "BLMOVE,a b LEFT LEFT 0,0,a", "BRPOPLPUSH,a b 0.0001,1,a",
        "BZMPOP,2 2 a b MIN COUNT 3,2000,a b", "BRPOP,a 1e-400,1,a"})
    void blockingCommandsTellTimeoutAndKeys(String name, String line, long millis, String awaited) {
        final List<byte[]> arguments = RandomWords.bytes(List.of(line.split(" ")));
        assertEquals(millis, Blocking.timeoutMillis(CommandTable.find(name), arguments));
        assertArrayEquals(RandomWords.bytes(List.of(awaited.split(" "))).toArray(),
            Blocking.awaitedKeys(CommandTable.find(name), arguments).toArray());
    }
}
