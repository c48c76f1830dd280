package io.balsa.aeron.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.raft.spi.TransportException;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LibraryVersionsTest {
    private static final String CURE = "; to keep your Aeron, exclude io.balsa:transport-aeron and add"
        + " io.balsa:transport-aeron-shaded, or else declare aeron-client and aeron-driver 1.51.0";

    private static String refusal(String agrona, String client, String driver) {
        try {
            LibraryVersions.require(Optional.of(agrona), Optional.of(client), Optional.of(driver));
            return "";
        } catch (TransportException e) {
            return e.getMessage();
        }
    }

    @Test
    void olderAndMixedVersionsAreNamed() {
        assertEquals("the class path has org.agrona:agrona 1.23.1, Balsa needs 2.4.1 or newer"
            + "; import io.balsa:bom first in dependencyManagement",
            refusal("1.23.1", "1.51.0", "1.51.0"));
        assertEquals("the class path has io.aeron:aeron-client 1.9.3, Balsa needs 1.51.0" + CURE,
            refusal("2.6.0", "1.9.3", "1.51.0"));
        assertEquals("the class path has aeron-client 1.52.0 and aeron-driver 1.51.0, which must be of one version"
            + CURE, refusal("2.6.0", "1.52.0", "1.51.0"));
    }

    @Test
    void aNewerAeronIsRefusedAndThatOfTheBuildPasses() {
        assertEquals("the class path has Aeron 1.52.0, Balsa needs 1.51.0 or a later one before 1.52" + CURE,
            refusal("2.6.0", "1.52.0", "1.52.0"));
        assertEquals("", refusal("2.6.0", "1.51.7", "1.51.7"));
        LibraryVersions.require();
    }

    @Test
    @Tag("system")
    void aClientIsRefusedLikeAMember(@TempDir Path dir) throws Exception {
        final Path jar = Files.copy(
            Path.of(DirectBuffer.class.getProtectionDomain().getCodeSource().getLocation().toURI()),
            dir.resolve("agrona.jar"));
        try (FileSystem files = FileSystems.newFileSystem(jar)) {
            Files.writeString(files.getPath("META-INF/MANIFEST.MF"),
                "Implementation-Title: Agrona\nImplementation-Version: 1.23.1\n");
        }
        final String output = Launch.of(Jvm.JAVA, "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED", "-cp",
            jar + File.pathSeparator + Jvm.CLASS_PATH, Client.class.getName(), dir).run().expect(1).output();
        assertTrue(output.contains("TransportException: the class path has org.agrona:agrona 1.23.1"), output);
    }

    /** The child process of the test above. */
    static final class Client {
        private Client() {
        }

        public static void main(String[] args) {
            RequestLink.openAsClient("127.0.0.1", Path.of(args[0]), Optional.empty()).close();
        }
    }

    @Test
    void newerAndPrivateBuildsPass() {
        assertEquals("", refusal("2.10.0", "1.51.0-patched", "1.51.0-patched"));
        assertEquals("", refusal("local", "1.51.0", "1.51.0"));
    }

    @Test
    void aVersionCountsOnlyInTheLibrarysOwnManifest() {
        assertTrue(LibraryVersions.versionOf("org.agrona.DirectBuffer", "Agrona").isPresent());
        assertTrue(LibraryVersions.versionOf("io.aeron.driver.MediaDriver", "Aeron").isPresent());
        assertEquals(Optional.empty(), LibraryVersions.versionOf(Test.class.getName(), "Agrona"));
    }
}
