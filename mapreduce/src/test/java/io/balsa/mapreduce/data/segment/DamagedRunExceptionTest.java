package io.balsa.mapreduce.data.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DamagedRunExceptionTest {
    @ParameterizedTest
    @CsvSource({"Stale file handle, true", "Input/output error, true", "Too many open files, false"})
    void aRunIsLostIfItsDeviceOrServerSaysSo(String reason, boolean isLost) {
        final IOException failure = DamagedRunException.ifDamage("run cannot be read", new IOException(reason));
        assertEquals(isLost, failure instanceof DamagedRunException);
    }
}
