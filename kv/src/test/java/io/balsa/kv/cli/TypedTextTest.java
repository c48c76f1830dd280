package io.balsa.kv.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Checks what the commands get of a user's text. In a line, {@code %} marks the places of that text. */
final class TypedTextTest {
    private Path file;

    @BeforeEach
    void writeFile(@TempDir Path dir) throws IOException {
        file = Files.writeString(dir.resolve("ops"), "city");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put % %", "get --raw %", "mget % % %", "append % %", "delete %", "cas % % %", "incr %",
        "scan %", "user delete %", "backup verify %", "status --user %", "cluster --dir %"})
    void textArrivesAsTyped(String line) {
        for (final String text : List.of("@" + file, "@@x", "@", "\"a b\"", "${sys:user.dir}", "a,b", "get", "-5",
            "_NULL_")) {
            assertArrives(line, text);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"put % %", "get --raw %", "mget % % %", "append % %", "delete %", "cas % % %", "incr %",
        "scan %", "user delete %", "status --user %"})
    void textThatIsNoPathMayBeEmpty(String line) {
        assertArrives(line, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"put -- % %", "mget -- % % %", "cas -- % % %", "scan -- %"})
    void behindTwoDashesEveryWordIsText(String line) {
        for (final String text : List.of("@" + file, "-Very", "-h", "--help", "--", "--timeout=1s")) {
            assertArrives(line, text);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status %", "put k v %", "get k %", "incr k %", "member remove % 3", "backup save f %"})
    void aFileOfOptionsIsReadWhereNoTextCanStand(String line) throws IOException {
        Files.writeString(file, "# how long\n--timeout 7s\r\n--user '@two words'\n");
        final ParseResult parsed = parse(line, "@" + file);
        assertEquals(Duration.ofSeconds(7), parsed.matchedOptionValue("--timeout", Duration.ZERO));
        assertEquals("@two words", parsed.matchedOptionValue("--user", ""));
    }

    @Test
    void aFileMayHoldAddressesACommandOrAnotherFile() throws IOException {
        assertEquals(List.of("city"),
            parse("status --cluster %", "@" + file).matchedOption("--cluster").stringValues());
        final Path outer = Files.writeString(file.resolveSibling("outer"), "delete '@" + file + "'");
        assertEquals("@" + file, parse("%", "@" + outer).matchedPositionalValue(0, ""));
        Files.writeString(file, "--id 4 --resp-port 0");
        Files.writeString(outer, "--dir d '@" + file + "'");
        assertEquals(4, parse("node %", "@" + outer).matchedOptionValue("--id", 0));
        Files.writeString(file, "'@" + outer + "'");
        assertTrue(assertThrows(ParameterException.class, () -> parse("node %", "@" + outer)).getMessage()
            .contains("includes itself"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"put %", "put k v %", "get k %", "incr k %", "member add 3 %"})
    void helpStaysHelpBeforeAndBehindTheText(String line) {
        List.of("-h", "--help", "-hV", "-help").forEach(word -> assertTrue(parse(line, word).isUsageHelpRequested()));
    }

    private static void assertArrives(String line, String text) {
        assertEquals(line.chars().filter(each -> each == '%').count(), parse(line, text).matchedArgs().stream()
            .distinct().map(argument -> argument.<Object>getValue())
            .flatMap(value -> value instanceof String[] many ? Stream.of(many) : Stream.of(String.valueOf(value)))
            .filter(text::equals).count(), text);
    }

    private static ParseResult parse(String line, String text) {
        final String[] words = Stream.of(line.split(" ")).map(word -> word.replace("%", text)).toArray(String[]::new);
        return Main.commandLine(words).parseArgs(words).asCommandLineList().getLast().getParseResult();
    }
}
