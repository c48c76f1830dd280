package io.balsa.kv.store;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;

import java.io.IOException;
import java.io.InputStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the layout of values in memory shows in nothing that 98f7ee6 answered or stored. */
class RecordedLayoutsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void repliesStatesAndSnapshotsAreThoseOf98f7ee6(boolean restores) throws IOException {
        try (InputStream recorded = getClass().getResourceAsStream("/98f7ee6/layouts.txt")) {
            assertIterableEquals(new String(recorded.readAllBytes(), US_ASCII).lines().toList(),
                new LayoutLog(restores).run());
        }
    }
}
