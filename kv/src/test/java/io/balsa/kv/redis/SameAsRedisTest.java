package io.balsa.kv.redis;

import static io.balsa.kv.command.CommandSpec.Trait.BLOCKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.RandomWords;
import io.balsa.raft.testkit.internal.MemoryDir;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the same random commands to a node and to a redis-server 7.0, and compares the replies; {@link Tolerated} lists
 * the differences. {@code -Dseed=N} draws other commands, {@code -Dcommands=N} another number for each protocol.
 */
@Tag("processes")
class SameAsRedisTest {
    private static final int COMMANDS = Integer.getInteger("commands", 100_000);
    private static final int PIPELINE = 60;
    private static final int SHOWN = 25;
    private static final int KEY_DRAWS = 2_000;

    private final Random random = new Random();
    private final RandomWords source = new RandomWords(random);

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    @Timeout(900)
    void randomCommandsAreAnsweredAlike(int protocol, @TempDir(factory = MemoryDir.class) Path dir) throws IOException {
        random.setSeed(10 * Long.getLong("seed", 1) + protocol);
        final List<String> differences = new ArrayList<>();
        try (Server redis = Server.redis(dir); Server balsa = Server.balsa(dir)) {
            assertEquals(redis.ask("HELLO", "" + protocol).kind(), balsa.ask("HELLO", "" + protocol).kind());
            int sent = 0;
            while (sent < COMMANDS && differences.size() < SHOWN) {
                final List<List<String>> round = round();
                final Optional<String> difference = firstDifference(round, play(redis, round), play(balsa, round));
                if (difference.isPresent()) {
                    differences.add(difference.get().replaceAll("[^ -~]", "?"));
                    assertEquals(redis.ask("FLUSHALL"), balsa.ask("FLUSHALL"));
                }
                sent += round.size();
            }
        }
        assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
    }

    /** A node may refuse to name the keys of a damaged command, but it must never name other keys than Redis. */
    @Test
    void theKeysOfEveryCommandAreNamedAlike(@TempDir(factory = MemoryDir.class) Path dir) throws IOException {
        random.setSeed(Long.getLong("seed", 1));
        final List<List<String>> commands = new ArrayList<>();
        final Set<String> missing = new HashSet<>();
        CommandTable.all().forEach(spec -> missing.add(spec.name()));
        for (int i = 0; i < KEY_DRAWS || (!missing.isEmpty() && i < 100 * KEY_DRAWS); i++) {
            final List<String> words = source.next();
            if (missing.remove(words.getFirst()) || i < KEY_DRAWS) {
                commands.add(words);
            }
        }
        assertEquals(Set.of(), missing);
        Stream.of("WATCH a b", "EVAL text 0", "EVAL text 0 a", "EVAL_RO text 1 a b", "EVALSHA sha 2 a b",
            "EVALSHA_RO sha 2 a b c", "ECHO a", "XREAD STREAMS STREAMS b 0 0")
            .forEach(line -> commands.add(List.of(line.split(" "))));
        try (Server redis = Server.redis(dir); Server balsa = Server.balsa(dir)) {
            for (final List<String> words : commands) {
                if (redis.ask("COMMAND", "INFO", words.getFirst()).items().getFirst().kind() == '_') {
                    assertEquals(List.of(words.get(1)), keys(balsa, words).orElseThrow(), "Redis lacks " + words);
                } else {
                    assertEquals(keys(redis, words), keys(balsa, words), words::toString);
                    assertEquals(hasMovableKeys(redis, words), hasMovableKeys(balsa, words), words::toString);
                }
            }
            for (int i = 0; i < KEY_DRAWS; i++) {
                final List<String> words = source.nextDamaged();
                final Optional<List<String>> named = keys(balsa, words);
                if (named.isPresent() && !Tolerated.isLeftOut(words)) {
                    assertEquals(keys(redis, words), named, words::toString);
                }
            }
        }
    }

    /** Returns the answer to COMMAND GETKEYS, or nothing if that is an error. */
    private static Optional<List<String>> keys(Server server, List<String> words) throws IOException {
        final Reply reply =
            server.ask(Stream.concat(Stream.of("COMMAND", "GETKEYS"), words.stream()).toArray(String[]::new));
        return reply.kind() == '-' ? Optional.empty() : Optional.of(reply.items().stream().map(Reply::text).toList());
    }

    private static boolean hasMovableKeys(Server server, List<String> words) throws IOException {
        final Reply flags = server.ask("COMMAND", "INFO", words.getFirst()).items().getFirst().items().get(2);
        return flags.items().stream().anyMatch(flag -> flag.text().equals("movablekeys"));
    }

    /** Draws a pipeline. It ends at an SPOP, whose members have to be put back. */
    private List<List<String>> round() {
        final List<List<String>> round = new ArrayList<>();
        do {
            if (random.nextInt(15) == 0) {
                addTransaction(round);
            } else {
                round.add(draw(words -> !blocks(words) || (waitsBriefly(words) && random.nextInt(4) == 0)));
            }
        } while (round.size() < PIPELINE && !pops(round.getLast()));
        return round.stream().flatMap(words -> Tolerated.mayStoreExpired(words)
            ? Stream.of(words, List.of("EXISTS", words.get(1))) : Stream.of(words)).toList();
    }

    private void addTransaction(List<List<String>> round) {
        if (random.nextBoolean()) {
            round.add(List.of("WATCH", source.word("key"), source.word("key"), source.word("key")));
            for (int left = random.nextInt(6); left > 0; left--) {
                round.add(random.nextInt(20) == 0 ? List.of("UNWATCH")
                    : draw(words -> !blocks(words) && !pops(words) && !Tolerated.disturbsWatch(words)));
            }
        }
        round.add(List.of("MULTI"));
        for (int left = random.nextInt(10); left > 0; left--) {
            round.add(draw(words -> !pops(words)));
        }
        round.add(List.of(random.nextInt(10) == 0 ? "DISCARD" : "EXEC"));
    }

    private List<String> draw(Predicate<List<String>> wanted) {
        return Stream.generate(() -> random.nextInt(5) == 0 ? source.nextDamaged() : source.next())
            .filter(words -> !Tolerated.isLeftOut(words)).filter(wanted).findFirst().orElseThrow();
    }

    private static boolean blocks(List<String> words) {
        return CommandTable.find(words.getFirst()).has(BLOCKS)
            && (!words.getFirst().equals("XREAD") || words.contains("BLOCK"));
    }

    private static boolean waitsBriefly(List<String> words) {
        if (words.getFirst().equals("XREAD")) {
            return words.get(words.indexOf("BLOCK") + 1).equals("10");
        }
        return (words.getFirst().endsWith("MPOP") ? words.get(1) : words.getLast()).equals("0.01");
    }

    private static boolean pops(List<String> words) {
        return words.getFirst().equals("SPOP");
    }

    private static List<Reply> play(Server server, List<List<String>> round) throws IOException {
        final List<Reply> replies = server.pipeline(round);
        if (pops(round.getLast())) {
            final Reply popped = replies.getLast();
            for (final Reply member : popped.kind() == '$' ? List.of(popped) : popped.items()) {
                assertEquals("1", server.ask("SADD", round.getLast().get(1), member.text()).text());
            }
        }
        return replies;
    }

    private static Optional<String> firstDifference(List<List<String>> commands, List<Reply> redis, List<Reply> balsa) {
        return IntStream.range(0, commands.size())
            .mapToObj(i -> difference(commands.subList(0, i), commands.get(i), redis.get(i), balsa.get(i)))
            .flatMap(Optional::stream).findFirst();
    }

    private static Optional<String> difference(List<List<String>> before, List<String> words, Reply redis,
                                               Reply balsa) {
        final boolean executes = words.getFirst().equals("EXEC");
        if (executes && redis.kind() == balsa.kind() && redis.text().equals(balsa.text())) {
            return firstDifference(before.subList(before.size() - redis.items().size(), before.size()), redis.items(),
                balsa.items());
        }
        return Tolerated.agree(words, redis, balsa) ? Optional.empty()
            : Optional.of(words + ": Redis " + redis + ", Balsa " + balsa
                + (executes ? ", after " + before.subList(Math.max(0, before.size() - 16), before.size()) : ""));
    }
}
