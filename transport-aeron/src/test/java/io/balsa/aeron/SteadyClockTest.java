package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Left to itself Aeron takes the wall clock, and a step of that clock ends driver and client. */
@Tag("system")
final class SteadyClockTest {
    @Test
    void driverAndClientShareAClockThatIsNotTheWallClock(@TempDir Path directory) {
        final List<EpochClock> clocks = new ArrayList<>();
        Group.start(1, directory, config -> config, (driver, client) -> {
            clocks.add(driver.epochClock());
            clocks.add(client.epochClock());
        }).close();
        assertEquals(2, clocks.size());
        assertNotNull(clocks.getFirst());
        assertFalse(clocks.getFirst() instanceof SystemEpochClock);
        assertSame(clocks.getFirst(), clocks.getLast());
    }
}
