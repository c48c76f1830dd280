package io.balsa.kv.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

import io.balsa.aeron.ClientKey;
import io.balsa.aeron.ClientKeys;
import io.balsa.aeron.ClusterKey;
import io.balsa.harness.Child;
import io.balsa.harness.Launch;
import io.balsa.kv.Certificates;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads secrets and settings as editors leave them, and follows the advice where one is refused. */
class EditedFilesTest {
    private static final String KEY = "A".repeat(43) + "=";
    private static final Set<String> NAMES = Set.of("resp-port");

    @TempDir
    private Path dir;
    private final List<String> warnings = new ArrayList<>();

    @Test
    void aMarkAndEmptyLinesAreNoPartOfASecret() throws IOException {
        assertEquals("sesame", CredentialOptions.password(file("\uFEFFsesame\r\n\r\n"), warnings::add));
        assertEquals(ClusterKey.parse(KEY), ClusterKey.read(file("\uFEFF" + KEY + "\u00A0\r\n")));
        assertEquals(List.of(), warnings);
    }

    @Test
    void aBlankAtTheEndOfAPasswordCountsAndIsPointedOut() throws IOException {
        assertEquals("sesame ", CredentialOptions.password(file("sesame \n"), warnings::add));
        assertEquals("open sesame", CredentialOptions.password(file("open sesame\n"), warnings::add));
        assertEquals(1, warnings.size());
        assertTrue(warnings.getFirst().contains("ends with a blank"));
    }

    @Test
    void aSecretInUtf16IsReadOnceItIsSavedAsUtf8() throws IOException {
        final Path file = Files.writeString(file(""), KEY, UTF_16);
        assertRefused("save it as UTF-8", () -> ClusterKey.read(file));
        assertRefused("save it as UTF-8", () -> CredentialOptions.password(file));

        Files.writeString(file, Files.readString(file, UTF_16));
        assertEquals(ClusterKey.parse(KEY), ClusterKey.read(file));
        assertEquals(KEY, CredentialOptions.password(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "x-UTF-16LE-BOM", "UTF-16LE", "UTF-16BE"})
    void everyKindOfFileInUtf16IsNamedSo(Charset encoding) throws IOException {
        final Path file = Files.writeString(file(""), KEY, encoding);
        for (final Executable reading : readingsOf(file)) {
            assertRefused(file + " is binary or in UTF-16; save it as UTF-8", reading);
        }
    }

    @Test
    void aValueInLatin1IsRefusedWithItsLine() throws IOException {
        final String advice = ": a value has bytes that are not UTF-8; save the file as UTF-8";
        final Path file = latin1("# settings\nresp-port = \"a #caf\u00E9\"");
        assertRefused(file + ":2" + advice, () -> SettingsFile.read(file, NAMES));
        latin1("\ntrader " + KEY + " query caf\u00E9-");
        assertRefused(file + ", line 2" + advice, () -> ClientKeys.read(file));
        latin1("resp-port\u00A0= 1");
        for (final Executable reading : readingsOf(file)) {
            assertRefused(advice, reading);
        }
    }

    @Test
    void aCommentInLatin1IsHarmless() throws IOException {
        final String comment = " # caf\u00E9\r\n";
        assertEquals("1",
            SettingsFile.read(latin1(comment + "resp-port = 1" + comment), NAMES).get("resp-port").value());
        assertEquals(ClusterKey.parse(KEY), ClusterKey.read(latin1(comment + KEY + comment)));
        assertEquals(ClientKey.parse(KEY), ClientKey.read(latin1(comment + KEY + comment)));
        assertEquals(ClientKeys.parse("trader " + KEY + " query").toString(),
            ClientKeys.read(latin1(comment + "trader " + KEY + " query" + comment)).toString());
    }

    @Test
    @Tag("system")
    void aPasswordMayComeFromAPipe() throws Exception {
        final Path pipe = dir.resolve("pipe");
        Launch.of("mkfifo", pipe).run().expect(0);
        try (Child writer = Launch.of("sh", "-c", "echo sesame >\"$0\"", pipe).start()) {
            assertEquals("sesame", CredentialOptions.password(pipe));
            assertEquals(0, writer.awaitExit());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', value = {"RESP_PORT = 1 | write 'RESP_PORT' as 'resp-port'",
        "resp-port = | 'resp-port' has no value", "resp-port = # later | 'resp-port' has no value",
        "SecretKey== | write 'name = value'"})
    void aWrongLineOfSettingsIsExplained(String line, String advice) throws IOException {
        final Path wrong = file(line);
        assertRefused(advice, () -> SettingsFile.read(wrong, NAMES));
        assertEquals("1", SettingsFile.read(file("resp-port = 1"), NAMES).get("resp-port").value());
    }

    @Test
    void aNoBreakSpaceIsABlankInSettings() throws IOException {
        assertEquals("0",
            SettingsFile.read(file("\u00A0resp-port\u00A0=\u00A00\u00A0"), NAMES).get("resp-port").value());
    }

    private static List<Executable> readingsOf(Path file) {
        return List.of(() -> SettingsFile.read(file, NAMES), () -> ClusterKey.read(file), () -> ClientKey.read(file),
            () -> ClientKeys.read(file), () -> CredentialOptions.password(file));
    }

    private Path latin1(String text) throws IOException {
        return Files.writeString(file(""), text, ISO_8859_1);
    }

    private Path file(String text) throws IOException {
        return Certificates.secret(dir.resolve("file"), text);
    }

    private static void assertRefused(String advice, Executable reading) {
        final String message = assertThrows(RuntimeException.class, reading).getMessage();
        assertTrue(message.contains(advice), message);
    }
}
