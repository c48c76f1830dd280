package io.balsa.benchmarks.rig.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the count of bytes written. */
final class DeviceTest {
    private static String statistics(long sectorsWritten) {
        return "   11   12   13   14   15   16   " + sectorsWritten + "   18   0   20   21\n";
    }

    @Test
    void sectorsAreDividedByMembersAndOperations(@TempDir Path dir) throws IOException {
        final Device device = new Device(Files.writeString(dir.resolve("stat"), statistics(1_000)));
        final OptionalLong before = device.writtenBytes();
        Files.writeString(device.statistics(), statistics(1_600));
        assertEquals(Map.of(Device.FIGURE, 100.0), device.figureSince(before, 3, 1_024));
        assertEquals(Map.of(), device.figureSince(before, 3, 0));
    }

    @Test
    void aDeviceIsFoundByItsMajorAndMinorNumbers() {
        assertEquals(Path.of("/sys/dev/block/254:0/stat"), Device.numbered(0xFE00).statistics());
        assertEquals(Path.of("/sys/dev/block/259:300/stat"), Device.numbered(0x11_032C).statistics());
    }

    @Test
    void aFileSystemInMemoryHasNoFigure() throws IOException {
        final Device device = Device.numbered(0x1A); // Linux gives such file systems the major number 0
        assertEquals(Map.of(), device.figureSince(device.writtenBytes(), 3, 1));
    }
}
