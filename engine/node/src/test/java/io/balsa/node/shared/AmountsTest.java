package io.balsa.node.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AmountsTest {
    @ParameterizedTest
    @CsvSource({"0,0", "4096,4096", "512KiB,524288", "256MiB,268435456", "2GiB,2147483648", "3k,3072", "64m,67108864",
        "1g,1073741824", "1G,1073741824", "7kib,7168", "1048576GiB,1125899906842624",
        "1125899906842624,1125899906842624"})
    void sizesAreReadInEverySpelling(String text, long bytes) {
        assertEquals(bytes, Amounts.bytes(text));
    }

    @ParameterizedTest
    @CsvSource({"0ms,0", "300ms,300", "5s,5000", "2m,120000", "1h,3600000", "999999999ms,999999999",
        "2562047h,9223369200000"})
    void timesAreRead(String text, long millis) {
        assertEquals(Duration.ofMillis(millis), Amounts.time(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "m", "-1", "1.5g", "1 g", "64mb", "5s", "1t"})
    void whatIsNoSizeIsRefusedWithAnExample(String text) {
        assertRefused("'" + text + "' is not a size; write it like 4096, 512KiB, 64m or 1g", () -> Amounts.bytes(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "300", "s", "-1s", "1.5s", "1 s", "1d", "64k"})
    void whatIsNoTimeIsRefusedWithAnExample(String text) {
        assertRefused("'" + text + "' is not a time; write it like 300ms, 5s, 2m or 1h", () -> Amounts.time(text));
    }

    @Test
    void whatIsTooMuchIsRefused() {
        assertRefused("'1048577GiB' is more than a pebibyte; write a smaller size", () -> Amounts.bytes("1048577GiB"));
        assertRefused("'2562048h' is longer than 2562047h; write a shorter time", () -> Amounts.time("2562048h"));
        assertRefused("'25h' is longer than 24h; write a shorter time",
            () -> Amounts.time("25h", Duration.ofDays(1)));
        assertRefused("'2s' is longer than 1500ms; write a shorter time",
            () -> Amounts.time("2s", Duration.ofMillis(1_500)));
        assertEquals(Duration.ofDays(1), Amounts.time("24h", Duration.ofDays(1)));
    }

    private static void assertRefused(String message, Runnable reading) {
        assertEquals(message, assertThrows(IllegalArgumentException.class, reading::run).getMessage());
    }
}
