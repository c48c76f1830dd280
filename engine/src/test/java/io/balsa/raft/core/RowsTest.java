package io.balsa.raft.core;

import static io.balsa.raft.core.Server.server;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.IntStream;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Which peer has which row, and that no row keeps anything of its former peer. */
class RowsTest {
    private final Rows rows = new Rows(7, 5, 9);

    @Test
    @DisplayName("peers have rows in the order in which they came; a row that was taken back is given next")
    void aRowThatWasTakenBackIsGivenNext() {
        assertEquals(0, rows.rowOf(7));
        assertEquals(2, rows.rowOf(9));
        assertEquals(-1, rows.rowOf(1));
        rows.takeBack(5);
        assertEquals(-1, rows.rowOf(5));
        assertTrue(rows.isFree(1));
        assertEquals(3, rows.count(), "others keep their rows");
        rows.give(1);
        assertEquals(1, rows.rowOf(1));
        assertEquals(1, rows.id(1));
        rows.takeBack(1);
        rows.takeBack(9);
        assertEquals(1, rows.count());
        rows.takeBack(7);
        assertEquals(0, rows.count());
    }

    @Test
    void anUnknownLeaderMatchesNoFreeRow() {
        rows.takeBack(5);
        assertEquals(-1, rows.rowOf(RaftState.NOBODY));
    }

    @Test
    @DisplayName("a peer has one row, and there are 63")
    void thereAre63() {
        assertThrows(IllegalStateException.class, () -> rows.give(5));
        IntStream.range(100, 100 + Rows.MAX - 3).forEach(rows::give);
        assertEquals(Rows.MAX, rows.count());
        assertThrows(IllegalStateException.class, () -> rows.give(1));
    }

    @Test
    @DisplayName("every table forgets a row that is given to another peer, and that row only")
    void everyTableForgetsARowThatIsGivenToAnotherPeer() throws IllegalAccessException {
        RowTables.of(server(1).of(5).core()).forgetARowThatIsGivenToAnotherPeer();
    }
}
