package io.balsa.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

import io.balsa.raft.spi.RaftLog;
import org.junit.jupiter.api.Test;

class RaftConfigTest {
    private static final List<Integer> MEMBERS = List.of(2, 0, 1);
    private static final RaftConfig DEFAULTS = new RaftConfig(0, new TreeSet<>(MEMBERS), Duration.ofMillis(300),
        Duration.ofMillis(50), true, true, true, RaftLog.MAX_COMMAND_BYTES, 4 << 20, 16 << 20, 1 << 16,
        Duration.ofNanos(500_000), 1024, 256 << 20, 64 << 20, 128 << 20, Duration.ofSeconds(5), "", false, false,
        Set.of(), Duration.ZERO, false, true, true, 0xFFFF, Set.of());
    /** Differs from the defaults in every component, and each of them alone fits the other defaults. */
    private static final RaftConfig OTHER = new RaftConfig(1, new TreeSet<>(List.of(0, 1, 2, 3, 4)),
        Duration.ofMillis(600), Duration.ofMillis(60), false, false, false, 1 << 10, 1 << 20, 32 << 20, 1 << 8,
        Duration.ofMillis(1), 64, 128 << 20, 32 << 20, 16 << 20, Duration.ofSeconds(2), "10.0.0.1:7000", true, true,
        Set.of(new EntryId(8, 1)), Duration.ofMillis(2), true, false, false, 3, Set.of(9L));

    @Test
    void theDefaults() {
        assertEquals(DEFAULTS, RaftConfig.builder(0, MEMBERS).build());
        assertEquals(DEFAULTS, RaftConfig.of(0, MEMBERS));
    }

    @Test
    void eachSetterSetsTheComponentOfItsName() throws ReflectiveOperationException {
        for (final RecordComponent set : RaftConfig.class.getRecordComponents()) {
            final Class<?> type = set.getName().equals("members") ? Iterable.class : set.getType();
            final RaftConfig.Builder builder = DEFAULTS.toBuilder();
            RaftConfig.Builder.class.getMethod(set.getName(), type).invoke(builder, set.getAccessor().invoke(OTHER));
            final RaftConfig built = builder.build();
            for (final RecordComponent each : RaftConfig.class.getRecordComponents()) {
                final RaftConfig from = each.getName().equals(set.getName()) ? OTHER : DEFAULTS;
                final Object expected = each.getAccessor().invoke(from);
                assertEquals(expected, each.getAccessor().invoke(built), each.getName() + " after " + set.getName());
            }
            assertNotEquals(DEFAULTS, built, set.getName() + " has another value here than by default");
        }
    }

    @Test
    void aBuilderBeginsWithTheWholeConfiguration() {
        assertEquals(OTHER, OTHER.toBuilder().build());
    }

    @Test
    void theBatchIntervalFitsHeartbeatAndStallTimeout() {
        final RaftConfig.Builder builder = DEFAULTS.toBuilder();
        assertThrows(IllegalArgumentException.class, builder.batchInterval(Duration.ofNanos(-1))::build);
        assertThrows(IllegalArgumentException.class, builder.batchInterval(Duration.ofMillis(51))::build);
        assertEquals(Duration.ofMillis(50), builder.batchInterval(Duration.ofMillis(50)).build().batchInterval());
        assertThrows(IllegalArgumentException.class, builder.diskStallTimeout(Duration.ofMillis(99))::build);
    }

    @Test
    void valuesAreCheckedTogetherWhenBuilt() {
        final RaftConfig.Builder slower = RaftConfig.builder(0, MEMBERS).heartbeatInterval(Duration.ofMillis(500));
        assertThrows(IllegalArgumentException.class, slower::build);
        assertEquals(Duration.ofMillis(500), slower.electionTimeout(Duration.ofSeconds(2)).build().heartbeatInterval());
    }

    @Test
    void aRefusalSaysThatTheUpperBoundIsExclusive() {
        final RaftConfig.Builder election = DEFAULTS.toBuilder().electionTimeout(Duration.ofMinutes(10));
        assertEquals("electionTimeout: at least 10 ms and less than 10 min, not PT10M",
            assertThrows(IllegalArgumentException.class, election::build).getMessage());
        final RaftConfig.Builder stall = DEFAULTS.toBuilder().diskStallTimeout(Duration.ofDays(1));
        assertEquals("diskStallTimeout: at least 10 ms and less than a day, not PT24H",
            assertThrows(IllegalArgumentException.class, stall::build).getMessage());
    }
}
