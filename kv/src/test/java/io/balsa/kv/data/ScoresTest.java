package io.balsa.kv.data;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScoresTest {
    /** The spellings are those of Redis 8.8. */
    @ParameterizedTest
    @CsvSource({"0.1,0.1", "-2.5,-2.5", "1e17,100000000000000000", "5e18,5e+18", "0.000001,0.000001", "0.0000001,1e-7",
        "1.234567890123e19,12345678901230000000", "0.0012345678,0.0012345678", "0.00012345678,1.2345678e-4",
        "1234.1234567,1234.1234567", "12345.1234567,1.23451234567e+4", "1700000000.123456,1700000000.123456",
        "1e300,1e+300", "0x1p3,8"})
    void scoresAreSpelledWithTheFewestDigits(String given, String answered) {
        assertEquals(answered, Scores.format(Scores.parse(given.getBytes(US_ASCII))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", " 1", "1 ", "1d", "1f", "nan", "1e", "0x", "1e400", "1e-400", "1e99999999999999"})
    void otherTextsAreNoScores(String text) {
        assertEquals(Double.NaN, Scores.parse(text.getBytes(US_ASCII)));
    }
}
