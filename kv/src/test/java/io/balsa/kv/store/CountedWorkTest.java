package io.balsa.kv.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.RandomWords;
import io.balsa.kv.command.Work;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.wire.OpCode;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries with the mark of counted work, beside those without. */
final class CountedWorkTest {
    private static final long AMPLE = 1L << 30;
    private static final long SESSION = 2;

    private final KvStateMachine machine = new KvStateMachine();
    private long index;
    private long sequence;

    @BeforeEach
    void open() {
        machine.onTime(++index, 1_800_000_000_000L);
        apply(Commands.open());
    }

    @Test
    void searchesThatEndEarlyAreCheapOnlyInAMarkedEntry() {
        addNumbers("RPUSH queue", 40_000);
        addNumbers("SADD all", 40_000);
        execute(call("SADD one 1"));
        for (final String line : List.of("LREM queue 1 %d", "SINTER one all")) {
            final Command many =
                transaction(IntStream.range(0, 500).mapToObj(i -> line.replace("%d", "" + i)).toList());
            assertEquals(Execution.TOO_COSTLY, execute(many));
            assertEquals(500, ((KvReply.Many) execute(many.allowing(AMPLE))).items().size());
        }
        assertEquals(new KvReply.Int(39_500), execute(call("LLEN queue")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"APPEND text x", "LPOS list v", "SRANDMEMBER set -999999"})
    void anEntryWithoutTheMarkIsBoundedByAnEstimate(String costly) {
        List.of("SETRANGE text 999999 v", "SADD set v", "RPUSH list" + " v".repeat(20_000))
            .forEach(line -> execute(call(line)));
        final List<String> lines = new ArrayList<>(List.of("SET a 1"));
        lines.addAll(Collections.nCopies(1_000, costly));
        assertRefused("the commands would search", transaction(lines));
    }

    @Test
    @Tag("slow")
    void thePatternsOfAMarkedEntryShareItsSteps() {
        execute(call("SET " + "a".repeat(65_000) + " 1"));
        final List<String> lines = new ArrayList<>(List.of("SET x 1"));
        lines.addAll(Collections.nCopies(80, "KEYS *" + "a".repeat(240) + "b"));
        assertRefused("steps", transaction(lines).allowing(AMPLE));
    }

    @Test
    void anEntryThatNeedsMoreThanItsAllowanceIsUndoneAndASmallerOneRuns() {
        execute(call("RPUSH queue" + " x item".repeat(5_000)));
        assertRefused("64 KiB", call("LREM queue 0 x").allowing(64 << 10));
        assertRefused("64 KiB", transaction(List.of("SET k v", "LRANGE queue 0 -1")).allowing(64 << 10));
        assertEquals(new KvReply.Int(1_000), execute(call("LREM queue 1000 x").allowing(64 << 10)));
        assertEquals(new KvReply.Int(4_000), execute(call("LREM queue 0 x")));
    }

    /** A group stays at level 1, and so without a time, while a founder is down. */
    @Test
    void aStateWithoutATimeTakesAllowancesAndKeyHoldersAndKeepsItsFormat() throws IOException {
        final KvStateMachine founder = new KvStateMachine();
        final CommandEncoder encoder = new CommandEncoder();
        encoder.actFor(Caller.KEY_HOLDER);
        final int opening = encoder.open();
        founder.apply(SESSION, 1, encoder.buffer(), 0, opening);
        final Command fill =
            new Command(OpCode.MSET, RandomWords.bytes(IntStream.range(0, 2_000).mapToObj(i -> "key" + i).toList()));
        final List<KvReply> replies = new ArrayList<>();
        for (final Command command : List.of(fill.allowing(16 << 10), fill.allowing(AMPLE))) {
            final int length = encoder.execute(SESSION, ++sequence, 0, command);
            replies.add(founder.apply(SESSION + sequence, 1, encoder.buffer(), 0, length));
        }
        assertTrue(assertInstanceOf(KvReply.Failure.class, replies.getFirst()).message().contains("16 KiB"));
        assertEquals(1_000, founder.view().map().size());

        final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        founder.freeze().orElseThrow().writeTo(snapshot);
        assertEquals(1, snapshot.toByteArray()["BKV".length()]);
        final KvStateMachine restored = new KvStateMachine();
        restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));
        assertEquals(founder.stateHash(), restored.stateHash());
    }

    @Test
    void aLongReplyAboutASmallValueExceedsTheAllowanceToo() {
        execute(call("SADD one 1"));
        assertRefused("64 KiB", transaction(List.of("DEL x", "srandmember one -5000")).allowing(64 << 10));
        assertInstanceOf(KvReply.Many.class, execute(transaction(List.of("SRANDMEMBER one -5")).allowing(64 << 10)));
    }

    @Test
    void aDumpOfAStreamCountsItsWords() {
        execute(call("XADD s 1-1" + " ".repeat(10_000)));
        assertEquals(20_158, counts(machine.view(), call("DUMP s")).getFirst());
    }

    @Test
    void aDeletionFromAStreamCountsTheEntriesThatStayBetween() {
        IntStream.rangeClosed(1, 2_000).forEach(i -> execute(call("XADD s " + i + " f " + "v".repeat(100))));
        assertRefused("64 KiB", deletion(i -> 2 * i));
        assertRefused("64 KiB", deletion(i -> 2_002 - 2 * i));
        assertEquals(new KvReply.Int(1_000), execute(deletion(i -> 2_001 - i)));
        assertEquals(new KvReply.Int(1_000), execute(deletion(i -> i)));
    }

    @Test
    void removalsFromAPackedTableCountTheRunsThatTheyCopy() {
        addNumbers("SADD set", 500);
        assertEquals(2_048, counts(machine.view(), call("SREM set 1")).getLast());
        assertEquals(2_048 + 2 * 640, counts(machine.view(), call("SREM set 1 2 3")).getLast());
    }

    private static Command deletion(IntUnaryOperator id) {
        final StringBuilder line = new StringBuilder("XDEL s");
        IntStream.rangeClosed(1, 1_000).map(id).forEach(each -> line.append(' ').append(each));
        return call(line.toString()).allowing(64 << 10);
    }

    @ParameterizedTest
    @CsvSource({"ZRANK z 5, 100", "ZCOUNT z 0 1, 100", "ZRANGE z 0 0, 101", "ZPOPMIN z, 103", "ZADD z 1 #, 101",
        "HSET h 1 # 1 v 1 # 1 v, 400", "HSET h 1 v, 0"})
    void sortingOrRebuildingAPackedTableCountsItsElements(String line, long steps) {
        for (int i = 0; i < 100; i++) {
            execute(call("ZADD z " + i + " " + i));
            execute(call("HSET h " + i + " v"));
        }
        assertEquals(steps, counts(machine.view(), call(line.replace("#", "x".repeat(65)))).getFirst());
    }

    @Test
    void theAllowanceBoundsTheRepliesThatSessionsKeep() {
        execute(call("SET k " + "v".repeat(100_000)));
        final long before = machine.heapBytes();
        for (int i = 0; i < 20; i++) {
            final long client = ((KvReply.Int) apply(Commands.open())).value();
            apply(Commands.execute(client, 1, 0, call("GET k").allowing(1 << 20)));
        }
        assertEquals(600_000, (double) (machine.heapBytes() - before), 20_000);
    }

    @Test
    void aLongReplyCostsNoOtherSessionItsShortOne() {
        execute(call("SET k " + "v".repeat(700_000)));
        execute(call("RPUSH jobs first second"));
        final DirectBuffer pop = Commands.execute(((KvReply.Int) apply(Commands.open())).value(), 1, 0,
            call("LPOP jobs").allowing(1 << 20));
        final KvReply job = apply(pop);
        for (int i = 0; i < 2; i++) {
            final long client = ((KvReply.Int) apply(Commands.open())).value();
            apply(Commands.execute(client, 1, 0, call("GET k").allowing(1 << 20)));
        }
        assertEquals(job, apply(pop));
    }

    @Test
    void aDeleteOfManyKeysCountsThePathsThatItCopies() {
        final List<byte[]> keys = RandomWords.bytes(IntStream.range(0, 2_000).mapToObj(i -> "key" + i).toList());
        final Command fill = new Command(OpCode.MSET, keys);
        assertRefused("16 KiB", fill.allowing(16 << 10));
        execute(fill);
        assertRefused("16 KiB", new Command(OpCode.DEL, keys).allowing(16 << 10));
        assertEquals(new KvReply.Int(1_000), execute(new Command(OpCode.DEL, keys).allowing(1 << 20)));
    }

    /** These counts are part of what an entry means. */
    @ParameterizedTest
    @CsvSource({
        "LREM list 1 0, 1, 2048", "LREM list 0 999, 1000, 4096", "LPOS list 9, 11, 24", "LRANGE list 0 9, 10, 250",
        "SINTER one set, 6, 85", "SUNION one set, 5004, 86923", "SDIFF one set, 8, 40", "KEYS *t, 8, 55",
        "SPOP set 100, 500, 26341", "DUMP list, 1000, 11670", "LSET list 5 v, 0, 4096"})
    void countsNeverChange(String line, long steps, long bytes) {
        addNumbers("RPUSH list", 1_000);
        addNumbers("SADD set", 1_000);
        execute(call("SADD one 1"));
        assertEquals(List.of(steps, bytes), counts(machine.view(), call(line)));
    }

    @Test
    @Tag("slow")
    void everyCommandCountsAlikeAtAMemberThatHasRestoredASnapshot() throws IOException {
        final RandomWords source = new RandomWords(new Random(1));
        final Set<String> missing = new TreeSet<>(CommandTable.all().stream().map(CommandSpec::name).toList());
        while (!missing.isEmpty()) {
            for (int key = 0; key < 3; key++) { // they grow and shrink, so that their layout has a history
                addNumbers("LPUSH list" + key, 200);
                addNumbers("SADD set" + key, 520);
                execute(call("LREM list" + key + " 0 77"));
                execute(call("SPOP set" + key + " 30"));
            }
            final List<Command> commands =
                IntStream.range(0, 200).mapToObj(i -> Command.call(RandomWords.bytes(source.next()))).toList();
            commands.forEach(this::execute);
            final ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            machine.freeze().orElseThrow().writeTo(snapshot);
            final KvStateMachine restored = new KvStateMachine();
            restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));
            for (final Command command : commands) {
                if (missing.remove(command.name()) || command.needs(Needs.EFFORT)) {
                    assertEquals(counts(machine.view(), command), counts(restored.view(), command), command.name());
                }
            }
        }
    }

    /** Returns the least steps and bytes with which a command runs. */
    private static List<Long> counts(KvView view, Command command) {
        return List.of(least(view, command, steps -> Work.ofEntry(steps, AMPLE)),
            least(view, command, bytes -> Work.ofEntry(AMPLE, bytes)));
    }

    private static long least(KvView view, Command command, LongFunction<Work> bound) {
        long low = 0;
        long high = 1 << 18;
        while (low < high) {
            final long middle = (low + high) / 2;
            final Draft draft = Draft.scratch(view, 1);
            draft.countIn(bound.apply(middle));
            if (new Execution(draft).run(command) instanceof KvReply.Failure why
                && why.message().contains("nothing was changed")) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void assertRefused(String reason, Command command) {
        final long digest = machine.view().digest();
        final KvReply reply = execute(command);
        assertTrue(reply instanceof KvReply.Failure why && why.message().contains(reason), reply::toString);
        assertEquals(digest, machine.view().digest());
    }

    private void addNumbers(String start, int count) {
        final StringBuilder line = new StringBuilder(start);
        IntStream.range(0, count).forEach(i -> line.append(' ').append(i));
        execute(call(line.toString()));
    }

    private static List<byte[]> words(String line) {
        return RandomWords.bytes(List.of(line.split(" ", -1)));
    }

    private static Command call(String line) {
        return Command.call(words(line));
    }

    private static Command transaction(List<String> lines) {
        return new Transaction(List.of(), lines.stream().map(CountedWorkTest::words).toList()).command();
    }

    private KvReply execute(Command command) {
        sequence++;
        return apply(Commands.execute(SESSION, sequence, sequence - 1, command));
    }

    private KvReply apply(DirectBuffer entry) {
        return machine.apply(++index, 1, entry, 0, entry.capacity());
    }
}
