package io.balsa.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Checks the words of a file of options, and its refusals. Expected words are joined by commas. */
final class OptionsFileTest {
    @TempDir
    private Path dir;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'secret\\d+\\w'  | a backslash
        "secret\\temp"   | a backslash
        'secret\\"'      | a backslash
        'secret\\        | a backslash
        secret#2/balsa x | a # within
        'secret'#2       | a # within
        k='secret'       | a quote within
        'secret'/x       | a quote within
        secret's x       | a quote is not closed
        --dir ~/secret   | only a shell expands ~/
        """)
    void textThatAShellReadsOtherwiseIsRefusedWithItsLine(String line, String mistake) {
        for (final String end : List.of("\n", "\r\n", "\r")) {
            final String message = assertThrows(IllegalArgumentException.class,
                () -> read("# it's a comment" + end + end + line)).getMessage();
            assertTrue(message.startsWith(file() + ":3: " + mistake), message);
            assertFalse(message.contains("secret"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        \\d+ '\\\\d+'     | \\d+,\\d+
        'disk#2' #a#'\\d' | disk#2
        "it's" 'it\\'s'   | it's,it's
        a '' b            | a,,b
        ./~/a '~/b' ~c ~  | ./~/a,~/b,~c,~
        """)
    void theAdvisedFormsAreRead(String line, String words) throws IOException {
        assertEquals(words, read(line));
    }

    @Test
    void byteOrderMarksAreSkipped() throws IOException {
        assertEquals("--id,0", read("\uFEFF# first\n\uFEFF--id 0"));
    }

    @Test
    void theProgramReportsTheMistake() throws IOException {
        Files.writeString(file(), "# caf\u00E9\n~/a", ISO_8859_1);
        assertEquals(
            file() + ":2: only a shell expands ~/; write the home folder in full, or ./~/ for a folder called ~",
            assertThrows(ParameterException.class, () -> program().parseArgs("@" + file())).getMessage());
    }

    @Test
    void aWordInLatin1AndAFileInUtf16AreRefused() throws IOException {
        Files.writeString(file(), "# caf\u00E9\r\ncaf\u00E9\r\nx", ISO_8859_1);
        assertEquals(file() + ":2: a value has bytes that are not UTF-8; save the file as UTF-8",
            assertThrows(ParameterException.class, () -> program().parseArgs("@" + file())).getMessage());
        Files.writeString(file(), "--id 0", UTF_16);
        assertEquals("the file of options @" + file() + " is binary or in UTF-16; save it as UTF-8",
            assertThrows(ParameterException.class, () -> program().parseArgs("@" + file())).getMessage());
    }

    private static CommandLine program() {
        return new VerbatimCommandLine(CommandSpec.create().name("mr"), CommandLine.defaultFactory())
            .setUnmatchedArgumentsAllowed(true);
    }

    private Path file() {
        return dir.resolve("options");
    }

    private String read(String text) throws IOException {
        return String.join(",", OptionsFile.read(Files.writeString(file(), text).toString()));
    }
}
