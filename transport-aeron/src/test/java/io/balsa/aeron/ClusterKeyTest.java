package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

import io.balsa.aeron.internal.Hmac;
import io.balsa.aeron.internal.KeyFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterKeyTest {
    static final String OLD = "A".repeat(43) + "=";
    static final String NEW = "Q".repeat(43) + "=";

    @TempDir
    private Path dir;

    @Test
    void aWrittenKeyIsPrivateAndIsNeverOverwritten() throws IOException {
        final Path file = dir.resolve("key");
        final ClusterKey key = ClusterKey.generate();
        key.write(file);
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertRefused("it exists", () -> ClusterKey.generate().write(file));
        assertEquals(key, ClusterKey.read(file));
        assertEquals(Optional.of(key), ClusterKey.fromEnvironment(Map.of(ClusterKey.FILE_VARIABLE, file.toString())));
        assertNotEquals(key, ClusterKey.generate());
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-r--r--", "rw----r--", "rw-rw----", "rw-----w-"})
    void aFileThatIsOpenToOthersIsRefused(String mode) throws IOException {
        final Path file = Files.writeString(dir.resolve("key"), OLD);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
        assertRefused("chmod 600 " + file, () -> ClusterKey.read(file));
    }

    @Test
    void onlyRootMayShareAKeyWithAGroup() {
        assertTrue(KeyFile.isPrivate("r--r-----", "root"));
        assertFalse(KeyFile.isPrivate("r--r-----", "balsa"));
    }

    @Test
    void mistakesAreNamedWithoutShowingTheKey() {
        assertRefused("entry 2 is not 32 bytes", () -> ClusterKey.parse(NEW + "," + OLD.substring(1)));
        assertRefused("holds no key", () -> ClusterKey.parse("none"));
        assertRefused("has 3 entries", () -> ClusterKey.parse(OLD + ",none," + NEW));
        assertRefused("where the name of its file belongs", () -> ClusterKey.read(Path.of(OLD)));
        assertRefused("no such file", () -> ClusterKey.read(dir.resolve("absent")));
        assertRefused("is a directory", () -> ClusterKey.read(dir));
        assertRefused("holds no key", () -> ClusterKey.fromEnvironment(Map.of(ClusterKey.VARIABLE, "")));
        assertRefused("is empty", () -> ClusterKey.fromEnvironment(Map.of(ClusterKey.FILE_VARIABLE, "")));
        assertRefused("both set",
            () -> ClusterKey.fromEnvironment(Map.of(ClusterKey.VARIABLE, OLD, ClusterKey.FILE_VARIABLE, "key")));
        assertTrue(ClusterKey.parse(OLD + ",none").toString().matches("ClusterKey\\[[0-9a-f]{8},none]"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none,%sAAA=", "%sAAA=,none", "%s//A=", " %sAAA=", "# a comment\n%sAAA=\n", "'%sAAA='"})
    void aKeyInThePlaceOfAFileNameIsNeverShown(String form) {
        assertRefused("where the name of its file belongs", () -> ClusterKey.fromEnvironment(
            Map.of(ClusterKey.FILE_VARIABLE, form.formatted(OLD.substring(0, 40)))));
    }

    @Test
    void aFileWhoseNameResemblesAKeyIsRead() {
        final Path file = dir.resolve(NEW);
        ClusterKey.parse(OLD).write(file);
        assertEquals(ClusterKey.parse(OLD), ClusterKey.read(file));
    }

    @Test
    void anExportedKeyReplacesTheInheritedOne() {
        final Map<String, String> environment = new HashMap<>(Map.of(ClusterKey.FILE_VARIABLE, "other"));
        ClusterKey.parse("# new, then old\r\n" + NEW + "\r\n" + OLD + " # to be removed").exportTo(environment);
        assertEquals(Optional.of(ClusterKey.parse(NEW + "," + OLD)), ClusterKey.fromEnvironment(environment));
        assertEquals(Optional.empty(), ClusterKey.fromEnvironment(Map.of()));
    }

    @Test
    void secretsFollowFromKeyAndPurpose() {
        final ClusterKey both = ClusterKey.parse(NEW + "," + OLD);
        assertArrayEquals(ClusterKey.parse("none," + NEW).secret("a"), both.secret("a"));
        assertArrayEquals(ClusterKey.parse(OLD).secret("a"), both.acceptedSecrets("a").get(1));
        assertFalse(Arrays.equals(both.secret("a"), both.secret("b")));
    }

    @Test
    void derivationAgreesWithTheFirstVectorOfRfc5869() {
        final HexFormat hex = HexFormat.of();
        final Hmac key = new Hmac(hex.parseHex("077709362c2e32df0ddc3f0dc47bba6390b6c73bb50f9c3122ec844ad7c2b3e5"));
        assertEquals("3cb25f25faacd57a90434f64d0362f2a2d2d0a90cf1a5a4c5db02d56ecc4c5bf",
            hex.formatHex(key.derive(hex.parseHex("f0f1f2f3f4f5f6f7f8f9"))));
    }

    private static void assertRefused(String reason, Executable use) {
        final String message = assertThrows(IllegalArgumentException.class, use).getMessage();
        assertTrue(message.contains(reason), message);
        assertFalse(message.contains(OLD.substring(0, 16)), message);
    }
}
