package io.balsa.aeron.internal.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinuxSocketTest {
    @ParameterizedTest
    @CsvSource({"Linux, 4.18.0-553.el8_10.x86_64, false", "Linux, 5.3.18, false", "Linux, 5.4.0-42-generic, true",
        "Linux, 5.15.0+, true", "Linux, 6.1-rc2, true", "Linux, 10.0, true", "Linux, unknown, false",
        "Mac OS X, 14.5, false"})
    void theOffloadNeedsLinuxFiveFour(String system, String release, boolean isSupported) {
        assertEquals(isSupported, LinuxSocket.isSupported(system, release));
    }
}
