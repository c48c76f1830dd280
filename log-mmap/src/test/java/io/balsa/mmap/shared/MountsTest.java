package io.balsa.mmap.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The type of a directory is that of the mount which a path really leads to. */
class MountsTest {
    private static final String TABLE = """
        31 30 0:31 / /moved rw - zfs pool rw
        20 1 8:1 / / rw,relatime shared:1 master:2 - ext4 /dev/sda1 rw
        21 20 0:21 / /stacked rw - tmpfs below rw
        22 21 0:22 / /stacked rw - btrfs /dev/loop0 rw
        23 20 0:23 / /auto rw - autofs systemd-1 rw
        24 23 8:2 / /auto rw - xfs /dev/sda2 rw
        25 20 0:25 / /outer/inner rw - tmpfs covered rw
        26 20 0:26 / /outer rw - btrfs /dev/loop1 rw
        27 20 0:27 / /my\\040data\\134040$1 rw - f2fs /dev/loop2 rw
        28 20 0:28 / /a\\040-\\040b\r rw - nfs4  rw
        29 22 8:3 /sub /stacked/bound rw - xfs /dev/sda3 rw
        30 20 0:30 / /moved rw - tmpfs below rw
        32 20 0:32 / / rw - overlay above rw
        """;

    @ParameterizedTest
    @CsvSource({
        "/, ext4",
        "/var/lib, ext4",
        "/stacked, btrfs",
        "/stacked/node, btrfs",
        "/stacked-not, ext4",
        "/stacked/bound/node, xfs",
        "/auto/node, xfs",
        "/outer/inner/node, btrfs",
        "/moved/node, zfs",
        "/my data\\040$1/node, f2fs",
        "'/a - b\r/node', nfs4"})
    void theMountThatCoversTheOthersCounts(String path, String type) {
        assertEquals(Optional.of(type), Mounts.typeIn(TABLE, path));
    }

    @Test
    void aRootMayBeItsOwnParent() {
        assertEquals(Optional.of("rootfs"), Mounts.typeIn("1 1 0:1 / / rw - rootfs rootfs rw\n", "/data"));
    }

    @Test
    void theTableOfAChrootLacksItsRoot() {
        final String table = "40 20 0:5 / /proc rw - proc proc rw\n41 20 8:2 / /data rw - xfs /dev/sda2 rw\n";
        assertEquals(Optional.of("xfs"), Mounts.typeIn(table, "/data/node"));
        assertEquals(Optional.empty(), Mounts.typeIn(table, "/var"));
    }

    @Test
    void aLinkHasTheTypeOfItsTarget(@TempDir Path temp) throws IOException {
        assumeTrue(Files.isDirectory(Path.of("/proc/self")), "needs Linux");
        final Path link = Files.createSymbolicLink(temp.resolve("link"), Path.of("/proc/self"));
        assertEquals("proc", Mounts.typeOf(link));
        Files.delete(link); // JUnit would warn of it
    }
}
