package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.MediaDriver;
import org.agrona.concurrent.status.CountersReader;

/**
 * Gives back the pages of a client's driver that a client has no use for. Aeron's shortest control file has 11 MiB,
 * mostly for 8,192 counters and for errors, and Aeron writes all of it. Java cannot punch holes, so the file is cut and
 * made long again while the driver rests; its mapping stays valid.
 */
final class SparseDriver {
    /** A client needs about 15 for each port that it asks, and Aeron about 50. */
    private static final int COUNTERS = 512;
    /** For distinct errors, and again for the connections that have lost a datagram. */
    static final int REPORT_BYTES = 64 << 10;

    private SparseDriver() {
    }

    /** Thins the control file of a driver that has been launched and not yet invoked. */
    static void thin(MediaDriver.Context driver) throws IOException {
        final int labels =
            CncFileDescriptor.META_DATA_LENGTH + driver.conductorBufferLength() + driver.toClientsBufferLength();
        final int values = labels + driver.countersMetaDataBuffer().capacity();
        final int errors = values + driver.counterValuesBufferLength();
        final byte[] usedValues = new byte[COUNTERS * CountersReader.COUNTER_LENGTH];
        final byte[] usedErrors = new byte[REPORT_BYTES];
        final Path path = Path.of(driver.aeronDirectoryName(), CncFileDescriptor.CNC_FILE);
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            final long length = file.length();
            file.seek(values);
            file.readFully(usedValues);
            file.seek(errors);
            file.readFully(usedErrors);
            try {
                file.setLength(labels + (long) COUNTERS * CountersReader.METADATA_LENGTH);
            } catch (IOException e) {
                return; // this system does not cut a mapped file, which so keeps all its pages
            }
            file.setLength(length);
            file.seek(values);
            file.write(usedValues);
            file.seek(errors);
            file.write(usedErrors);
        }
    }
}
