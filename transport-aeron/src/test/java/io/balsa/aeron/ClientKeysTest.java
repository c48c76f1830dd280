package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.balsa.aeron.internal.ClientSecret;
import io.balsa.aeron.internal.KeyFile;
import io.balsa.aeron.internal.link.KeyWatch;
import io.balsa.aeron.shared.ClientGrant;
import io.balsa.aeron.shared.ClientGrant.Right;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientKeysTest {
    private static final String ONE = key(1).text();
    private static final String TWO = key(2).text();

    @TempDir
    private Path dir;

    static ClientKey key(int number) {
        return ClientKey.parse(Base64.getEncoder().encodeToString(ByteBuffer.allocate(32).putInt(number).array()));
    }

    @Test
    void aLineGrantsItsRightsInItsGroups() {
        final ClientKeys keys = ClientKeys.parse("\uFEFF# services\r\n  trader\t" + ONE + "  query,submit orders-"
            + " # new\n\noperator " + TWO + " admin,backup,feed");
        final ClientGrant trader = keys.grants().get(key(1).secret());
        assertEquals(Map.of(key(1).secret(), new ClientGrant("trader", Set.of(Right.QUERY, Right.SUBMIT), "orders-"),
            key(2).secret(), new ClientGrant("operator", Set.of(Right.ADMIN, Right.BACKUP, Right.FEED), "")),
            keys.grants());
        assertTrue(trader.allows(Right.SUBMIT, "orders-7"));
        assertFalse(trader.allows(Right.SUBMIT, "orders"));
        assertFalse(trader.allows(Right.ADMIN, "orders-7"));
        assertFalse((keys + " " + key(1)).contains(ONE));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ONE                            | line 1: write NAME KEY RIGHTS [GROUP-PREFIX]
        a ONE query, submit            | line 1: write NAME KEY RIGHTS [GROUP-PREFIX]
        a ONE query b c                | line 1: write NAME KEY RIGHTS [GROUP-PREFIX]
        a ONE query submit             | line 1: the fourth word is a right
        a ONE query ,submit            | line 1: the fourth word is a right
        a ONE query orders-*           | write the groups' prefix as plain text
        ONE a query                    | line 1: begin with a name
        a secret query                 | line 1: the second word is not one key of 32 bytes
        a query ONE                    | unknown right; choose from [query, submit, admin, backup, feed]
        a ONE query;a TWO query        | line 2: the name is also in line 1
        a ONE query;;b ONE admin       | line 3: the key, or the id derived from it, is also in line 1
        """)
    void aWrongLineIsNamedAndNotQuoted(String text, String expected) {
        final String message = refusal(() -> ClientKeys.parse(text.replace(';', '\n').replace("ONE", ONE)
            .replace("TWO", TWO)));
        assertTrue(message.contains(expected), message);
        assertFalse(message.contains(ONE) || message.contains("\n"), message);
    }

    @Test
    void aListHasUpToSixtyFourKeys() {
        assertEquals(0, ClientKeys.parse(lines(0)).grants().size());
        assertEquals(64, ClientKeys.parse(lines(64)).grants().size());
        assertEquals("client keys has 65 keys; keep at most 64, one for each service",
            refusal(() -> ClientKeys.parse(lines(65))));
    }

    @Test
    void keyFilesArePrivate() throws IOException {
        final Path file = dir.resolve("key");
        final ClientKey key = ClientKey.generate();
        key.write(file);
        assertEquals(key, ClientKey.read(file));
        assertNotEquals(key, ClientKey.generate());
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertTrue(refusal(() -> ClientKey.read(file)).contains("chmod 600"));
        assertTrue(refusal(() -> ClientKeys.read(file)).contains("chmod 600"));
        assertFalse(refusal(() -> ClientKey.read(Path.of(ONE))).contains(ONE));
        assertTrue(refusal(() -> ClientKey.parse(ONE + "\n" + TWO)).contains("is not one key"));
    }

    /** Clients and ports of different versions must derive the same. */
    @Test
    void derivedValuesStayAsTheyAre() {
        assertEquals("1192904661 1644ada566eec72d000d0460f4171df47642f73c921dc1f780e1a2d2db35ea1a",
            key(1).secret().stream() + " " + HexFormat.of().formatHex(key(1).secret().sealSecret()));
    }

    @Test
    void aChangeCountsOnceTwoReadingsAgree() throws IOException {
        final Path file = dir.resolve("keys");
        KeyFile.CLIENTS.create(file, lines(2));
        final List<String> warnings = new ArrayList<>();
        final KeyWatch watch = ClientKeys.read(file).watch(warnings::add);
        final Map<ClientSecret, ClientGrant> first = watch.current();

        Files.writeString(file, ""); // as an editor leaves it for a moment
        watch.reread();
        Files.writeString(file, lines(1));
        watch.reread();
        assertSame(first, watch.current());
        watch.reread();
        assertEquals(Set.of(key(0).secret()), watch.current().keySet());
        assertEquals(List.of(), warnings);
    }

    @Test
    void aWrongFileIsReportedOnceAndTheKeysStay() throws IOException {
        final Path file = dir.resolve("keys");
        KeyFile.CLIENTS.create(file, lines(2));
        final List<String> warnings = new ArrayList<>();
        final KeyWatch watch = ClientKeys.read(file).watch(warnings::add);

        Files.writeString(file, "nonsense");
        IntStream.range(0, 5).forEach(reading -> watch.reread());
        assertEquals(2, watch.current().size());
        assertEquals(1, warnings.size());
        assertTrue(warnings.getFirst().startsWith("the former client keys stay in force: client keys file " + file));

        Files.writeString(file, "");
        IntStream.range(0, 2).forEach(reading -> watch.reread());
        assertEquals(Map.of(), watch.current());
    }

    private static String lines(int count) {
        return IntStream.range(0, count).mapToObj(i -> "k" + i + " " + key(i).text() + " query\n")
            .collect(Collectors.joining());
    }

    private static String refusal(Executable call) {
        return assertThrows(IllegalArgumentException.class, call).getMessage();
    }
}
