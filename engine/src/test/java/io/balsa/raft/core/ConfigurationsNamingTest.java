package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Which servers and directories the configurations of a log name, and which configuration is committed. */
class ConfigurationsNamingTest {
    /** Server 1 votes, 2 voted before, 3 is to vote and 4 learns. */
    private static final Roster ONE_OF_EACH =
        new Roster(new int[] {1}, new int[] {2}, new int[] {3}, new int[] {4}, 0, 0);

    private final Configurations configurations = new Configurations(0, knowing(Map.of()));

    private static Configuration knowing(Map<Integer, Long> stores) {
        return new WithStores(ONE_OF_EACH, stores);
    }

    @Test
    @DisplayName("a configuration is committed when the commit index reaches it, or when another one follows it")
    void whichOneIsKnownToBeCommitted() {
        configurations.append(5, Roster.of(1, 2));
        assertEquals(0, configurations.committedIndex(4));
        assertEquals(5, configurations.committedIndex(5));
        configurations.append(9, Roster.of(1, 2, 3));
        assertEquals(5, configurations.committedIndex(0));
        assertEquals(5, configurations.committedIndex(8));
        assertEquals(9, configurations.committedIndex(9));
    }

    @Test
    @DisplayName("the one that the log's base stands on is committed, also for a server without a commit index")
    void theOneOfTheBaseIsCommitted() {
        configurations.resetTo(20, ONE_OF_EACH);
        assertEquals(20, configurations.committedIndex(0));
        configurations.append(21, Roster.of(1));
        assertSame(ONE_OF_EACH, configurations.at(configurations.committedIndex(0)));
    }

    @Test
    @DisplayName("a server is named as a voter, as a voter before the joint phase, as a next voter and as a learner")
    void aServerIsNamedWhateverItDoes() {
        for (int server = 1; server <= 4; server++) {
            assertTrue(configurations.name(server), "server " + server);
        }
        assertFalse(configurations.name(5));
    }

    @Test
    @DisplayName("a directory is named as long as some configuration knows it as that server's")
    void aDirectoryIsNamedByAnyOfThem() {
        assertFalse(configurations.nameStore(1, 70), "any directory counts for server 1, but none is named");
        configurations.append(5, knowing(Map.of(1, 70L)));
        assertTrue(configurations.nameStore(1, 70));
        assertFalse(configurations.nameStore(1, 71));
        assertFalse(configurations.nameStore(2, 70));
        configurations.append(9, knowing(Map.of(1, 71L)));
        assertTrue(configurations.nameStore(1, 70));
        assertTrue(configurations.nameStore(1, 71));
        configurations.compactTo(9);
        assertFalse(configurations.nameStore(1, 70));
    }

    @Test
    @DisplayName("a founding has grown beyond a server once the directory of any other one is named")
    void aFoundingGrowsByTheDirectoryOfAnotherServer() {
        configurations.append(5, knowing(Map.of(1, 70L)));
        assertFalse(configurations.nameStoreBeside(1));
        assertTrue(configurations.nameStoreBeside(2));
        for (final int other : List.of(2, 3, 4)) {
            configurations.append(6, knowing(Map.of(other, 80L)));
            configurations.append(7, knowing(Map.of(1, 70L)));
            assertTrue(configurations.nameStoreBeside(1), "server " + other);
            configurations.truncateFrom(6);
            assertFalse(configurations.nameStoreBeside(1));
        }
    }

    @Test
    @DisplayName("the configurations begin with the founders until the one that names no directory is compacted away")
    void theyBeginWithTheFoundersUntilCompacted() {
        assertTrue(configurations.beginWithFounders());
        configurations.append(5, knowing(Map.of(1, 70L)));
        configurations.compactTo(4);
        assertTrue(configurations.beginWithFounders());
        configurations.compactTo(5);
        assertFalse(configurations.beginWithFounders());
    }

    /** This roster, with the directories of only some servers known. */
    private record WithStores(Roster roster, Map<Integer, Long> stores) implements Rostered {
        @Override
        public boolean knowsStoreOf(int server) {
            return stores.containsKey(server);
        }

        @Override
        public boolean isStoreOf(int server, long storeId) {
            return stores.getOrDefault(server, storeId) == storeId;
        }

        @Override
        public Configuration joint() {
            return new WithStores(roster.joint(), stores);
        }

        @Override
        public Configuration settled() {
            return new WithStores(roster.settled(), stores);
        }
    }
}
