package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.balsa.harness.Exit;
import io.balsa.harness.Launch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Others fill the volume that a log lies on. Needs the superuser, loop devices and the tools of the file systems. */
@Tag("soak")
class VolumesTest {
    private static final long BYTES = 400L << 20;

    @TempDir
    private Path temp;
    private String device = "";

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "btrfs"})
    void theLogRefusesCommandsUntilThereIsSpaceAgain(String type) throws Exception {
        final Path volume = mount(type);
        final Path dir = Directories.formatted(volume.resolve("node"));
        assertEquals(List.of("ready", "full", "voted", "refused", "room again", "closed"),
            ChildJvm.of(ChildJvm.OnAFullVolume.class, dir).run().expect(0).lines());
        assertEquals(List.of(), LogVerify.verify(dir));
    }

    private Path mount(String type) throws IOException, InterruptedException {
        final Path image = temp.resolve("image");
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(BYTES);
        }
        assumeTrue(run("mkfs." + type, "-q", image.toString()).isPresent(), "mkfs." + type + " is installed");
        final Path volume = Files.createDirectory(temp.resolve("volume"));
        device = run("losetup", "-f", "--show", image.toString()).orElse("");
        assumeTrue(!device.isEmpty() && run("mount", device, volume.toString()).isPresent(), "volumes can be mounted");
        return volume;
    }

    @AfterEach
    void unmount() throws IOException, InterruptedException {
        if (!device.isEmpty()) {
            run("umount", device);
            assertTrue(run("losetup", "-d", device).isPresent(), device + " is left");
        }
    }

    /** What a command says; empty where it fails or is not there. */
    private static Optional<String> run(String... command) throws InterruptedException {
        try {
            final Exit exit = Launch.of(List.of(command)).run();
            return exit.status() == 0 ? Optional.of(exit.output().strip()) : Optional.empty();
        } catch (IOException notThere) {
            return Optional.empty();
        }
    }
}
