package io.balsa.kv.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

import io.balsa.kv.command.CommandSpec;
import io.balsa.kv.command.CommandTable;
import io.balsa.kv.command.RandomWords;
import io.balsa.kv.data.KvReply;
import io.balsa.kv.data.ValueType;
import io.balsa.raft.spi.Levels;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replays a recorded log for each level that has added commands. Members of different versions execute the same
 * entries, so replies, digests, the order of elements and even the choice of SPOP are stored format: a change to them
 * needs a new level.
 *
 * <p>A line holds, between tabs: the command in words, its entry, its reply, and the state hash after it. Each entry
 * follows a time entry. One line holds a snapshot instead.
 */
class StoredTypesTest {
    private static final String SNAPSHOT = "snapshot\t";
    private static final long START = 1_800_000_000_000L;
    private static final long SESSION = 2;
    private static final int SNAPSHOT_LINE = 1_000;

    private final KvStateMachine machine = new KvStateMachine();

    @ParameterizedTest
    @ValueSource(ints = {Levels.STORE_TYPES, Levels.STREAMS})
    void theRecordedLogGivesTheRecordedRepliesAndStates(int level) throws IOException {
        replay(lines(level), 0);
    }

    @ParameterizedTest
    @ValueSource(ints = {Levels.STORE_TYPES, Levels.STREAMS})
    void theRecordedSnapshotHoldsAllTypesAndGoesOnAlike(int level) throws IOException {
        final List<String> lines = lines(level);
        machine.restore(new ByteArrayInputStream(
            Base64.getDecoder().decode(lines.get(SNAPSHOT_LINE).substring(SNAPSHOT.length()))));
        assertEquals(EnumSet.range(ValueType.STRING, level < Levels.STREAMS ? ValueType.LIST : ValueType.STREAM),
            machine.view().map().values().stream().map(item -> item.value().type()).collect(Collectors.toSet()));
        assertFalse(machine.view().expiries().isEmpty());
        replay(lines, SNAPSHOT_LINE);
    }

    @Test
    void everyCommandIsRecorded() throws IOException {
        assertEquals(Set.of(), missingIn(lines(Levels.STREAMS)));
    }

    private static Set<String> missingIn(List<String> lines) {
        final Set<String> missing = new TreeSet<>(CommandTable.all().stream().map(CommandSpec::name).toList());
        lines.stream().filter(line -> !line.contains("\tFailure"))
            .forEach(line -> missing.remove(line.split("\\s", 2)[0]));
        return missing;
    }

    private static List<String> lines(int level) throws IOException {
        return lines("/level" + level + "/log.txt.gz");
    }

    private static List<String> lines(String resource) throws IOException {
        try (InputStream in = new GZIPInputStream(StoredTypesTest.class.getResourceAsStream(resource))) {
            return new String(in.readAllBytes(), US_ASCII).lines().toList();
        }
    }

    private void replay(List<String> lines, int first) throws IOException {
        for (int line = first; line < lines.size(); line++) {
            final String[] fields = lines.get(line).split("\t", -1);
            assertEquals(lines.get(line), line == SNAPSHOT_LINE ? snapshot()
                : apply(line, fields[0], new UnsafeBuffer(Base64.getDecoder().decode(fields[1]))));
        }
    }

    private String apply(int line, String words, DirectBuffer entry) {
        machine.onTime(2L * line + 1, START + 7L * line);
        final KvReply reply = machine.apply(2L * line + 2, 1, entry, 0, entry.capacity());
        return String.join("\t", words, Base64.getEncoder().encodeToString(entry.byteArray()), shown(reply),
            Long.toHexString(machine.stateHash()));
    }

    private String snapshot() throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.freeze().orElseThrow().writeTo(bytes);
        return SNAPSHOT + Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static String shown(KvReply reply) {
        return switch (reply) {
            case KvReply.Ok ok -> "OK";
            case KvReply.Text text -> "+" + text.text();
            case KvReply.Int number -> ":" + number.value();
            case KvReply.Real real -> "," + real.text();
            case KvReply.Bulk bulk -> "$" + shown(Collections.singletonList(bulk.value()));
            case KvReply.Values values -> "[" + shown(values.values()) + "]";
            case KvReply.Many many -> many.shape().name() + many.items().stream().map(StoredTypesTest::shown).toList();
            case KvReply.Failure failure -> "Failure " + failure.line();
        };
    }

    private static String shown(List<byte[]> words) {
        return words.stream()
            .map(word -> word == null ? "(nil)" : URLEncoder.encode(new String(word, ISO_8859_1), ISO_8859_1))
            .collect(Collectors.joining(" "));
    }

    /** Writes a recording to the file that the argument names. That of a released level is never replaced. */
    public static void main(String[] arguments) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
            out.write(String.join("\n", new StoredTypesTest().record()).getBytes(US_ASCII));
        }
    }

    private List<String> record() throws IOException {
        final RandomWords source = new RandomWords(new Random(1));
        final List<String> lines = new ArrayList<>(List.of(apply(0, "open", Commands.open())));
        long sequence = 0;
        while (lines.size() < 2 * SNAPSHOT_LINE || !missingIn(lines).isEmpty()) {
            final int line = lines.size();
            final List<byte[]> words = RandomWords.bytes(line % 50 == 0 ? List.of("PEXPIRE", source.word("key"), "99")
                : line % 5 == 0 ? source.nextDamaged() : source.next());
            if (line == SNAPSHOT_LINE) {
                lines.add(snapshot());
            } else if (CommandTable.find(words.getFirst()).takes(words.size())) {
                final Command command = logged(line % 17 != 0 ? Command.call(words) : new Transaction(
                    List.of(new KeyRevision(Commands.bytes(source.word("key")), 2L * line - 20)), List.of(words, words))
                    .command(), line);
                sequence++; // some replies stay unacknowledged, so the snapshot holds them
                lines.add(apply(line, shown(words),
                    Commands.execute(SESSION, sequence, Math.max(0, sequence - 100), command)));
            }
        }
        return lines;
    }

    private Command logged(Command command, int line) {
        return !command.runsAtLeader() ? command
            : new ScriptRun(machine.view().at(new Moment(START + 7L * line, 0)), null,
                new ScriptRun.Bounds(Long.MAX_VALUE, Levels.newest(), () -> false), 0)
                .effectsOf(command, Long.MAX_VALUE);
    }
}
