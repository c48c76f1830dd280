package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Which configuration counts as entries come, are truncated and are replaced by snapshots. */
class ConfigurationsTest {
    private final Roster founding = Roster.of(1);
    private final Roster second = Roster.of(1, 2);
    private final Roster third = Roster.of(1, 2, 3).with(4);
    private final Configurations configurations = new Configurations(0, founding);

    @Test
    @DisplayName("the newest one counts from when it is appended; each index has the one before it")
    void theNewestOneCountsFromWhenItIsAppended() {
        assertSame(founding, configurations.newest());
        configurations.append(5, second);
        configurations.append(9, third);
        assertSame(third, configurations.newest());
        assertSame(second, configurations.beforeNewest());
        assertEquals(9, configurations.newestIndex());
        assertSame(founding, configurations.at(4));
        assertSame(second, configurations.at(5));
        assertSame(second, configurations.at(8));
        assertEquals(5, configurations.indexAt(8));
        assertSame(third, configurations.at(100));
        assertThrows(SafetyViolation.class, () -> configurations.append(9, second));
    }

    @Test
    @DisplayName("a truncated one gives way to the one before it, not to the founding one")
    void aTruncatedOneGivesWayToTheOneBeforeIt() {
        configurations.append(5, second);
        configurations.append(9, third);
        configurations.truncateFrom(10);
        assertSame(third, configurations.newest());
        configurations.truncateFrom(9);
        assertSame(second, configurations.newest());
        configurations.truncateFrom(1);
        assertSame(founding, configurations.newest());
        configurations.append(2, third);
        assertSame(third, configurations.newest());
    }

    @Test
    @DisplayName("a log without its front still knows the one that its base stands on, which cannot be truncated")
    void aCompactedLogKnowsTheOneItsBaseStandsOn() {
        configurations.append(5, second);
        configurations.append(9, third);
        configurations.compactTo(4);
        assertSame(founding, configurations.at(4));
        configurations.compactTo(7);
        assertSame(second, configurations.at(7));
        configurations.truncateFrom(1);
        assertSame(second, configurations.newest());
    }

    @Test
    @DisplayName("a snapshot's configuration takes the place of all")
    void aSnapshotsConfigurationTakesThePlaceOfAll() {
        configurations.append(5, second);
        configurations.resetTo(20, third);
        assertSame(third, configurations.at(20));
        assertSame(third, configurations.beforeNewest());
        assertEquals(20, configurations.newestIndex());
    }

    @Test
    @DisplayName("a server is named as long as some configuration here names it, whatever it does there")
    void aServerIsNamedByAnyOfThem() {
        configurations.append(5, third);
        assertTrue(configurations.name(4));
        configurations.append(6, second);
        assertTrue(configurations.name(4));
        configurations.compactTo(6);
        assertFalse(configurations.name(4));
    }
}
