package io.balsa.aeron.internal.buffer;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;

import io.balsa.aeron.AeronConfig;
import io.balsa.aeron.AeronTransport;
import io.balsa.aeron.Loopback;
import io.balsa.aeron.internal.link.LinkDirectory;
import io.balsa.raft.spi.TransportException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No clean-up of buffers follows a link, or touches what another account owns. */
@Tag("system")
final class LinkedBuffersTest {
    private static final int NOBODY = 65_534;

    @TempDir
    private Path base;
    @TempDir
    private Path data;
    @TempDir
    private Path other;
    private AeronConfig config;

    @BeforeEach
    void prepare() throws IOException {
        Files.createFile(other.resolve("letter"));
        config = AeronConfig.of(7, 0, Loopback.members(1), data).withDirectoryBase(base);
    }

    @AfterEach
    void theFileBehindTheLinksIsThere() {
        assertTrue(Files.exists(other.resolve("letter")));
    }

    private Path onlyFolder() throws IOException {
        try (Stream<Path> all = Files.list(base)) {
            return all.findFirst().orElseThrow();
        }
    }

    private Path placeOfTheNode() throws IOException {
        final AeronTransport transport = AeronTransport.open(config);
        try (transport) {
            return onlyFolder();
        }
    }

    private static Path givenAway(Path entry) throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can give a file to another account");
        return Files.setAttribute(entry, "unix:uid", NOBODY, NOFOLLOW_LINKS);
    }

    @Test
    void aStartRemovesLinksInPlaceOfItsFolders() throws IOException {
        final Path inMemory = Files.createSymbolicLink(placeOfTheNode(), other);
        final Path onDisk = Files.createSymbolicLink(data.resolve("aeron"), other);
        AeronTransport.open(config).close();
        assertFalse(Files.exists(inMemory, NOFOLLOW_LINKS) || Files.exists(onDisk, NOFOLLOW_LINKS));
    }

    @Test
    void aCloseRemovesALinkAmongTheDriversFiles() throws IOException {
        final AeronTransport transport = AeronTransport.open(config);
        final Path folder = onlyFolder();
        try (transport) {
            Files.createSymbolicLink(folder.resolve(BufferDirectory.DRIVER).resolve("link"), other);
        }
        assertFalse(Files.exists(folder));
    }

    @Test
    void aStartRefusesAFolderOfAnotherAccount() throws IOException {
        final Path place = givenAway(Files.createDirectory(placeOfTheNode()));
        final Path link = Files.createSymbolicLink(place.resolve(BufferDirectory.DRIVER), other);
        assertEquals("cannot use " + place + " for network buffers: that name is another account's, or no folder; "
            + "clear that name and check the rights there, or name another directory",
            assertThrows(TransportException.class, () -> AeronTransport.open(config)).getMessage());
        assertTrue(Files.isSymbolicLink(link));
    }

    @Test
    void aFolderOfThisAccountIsClosedToOthers() throws IOException {
        final Path folder = Files.createDirectory(base.resolve("open"));
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        OwnFolders.make(folder);
        assertEquals("rwx------", PosixFilePermissions.toString(Files.getPosixFilePermissions(folder)));
    }

    @Test
    void aClientRemovesALeftoverWithALinkInIt() throws IOException {
        final Path leftover = Files.createDirectory(base.resolve("balsa-link-1-a"));
        Files.createSymbolicLink(leftover.resolve("images"), other);
        LinkDirectory.claim(base).close();
        assertFalse(Files.exists(leftover));
    }

    @Test
    void aClientLeavesThoseOfAnotherAccountAlone() throws IOException {
        final Path folder = givenAway(Files.createDirectory(base.resolve("balsa-link-1-a")));
        final Path lock = givenAway(Files.createFile(base.resolve("balsa-link-1-b.lock")));
        LinkDirectory.claim(base).close();
        assertTrue(Files.exists(folder) && Files.exists(lock));
    }
}
