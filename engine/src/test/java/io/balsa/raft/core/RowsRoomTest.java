package io.balsa.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Who gets a row when all are in use, and when the tables are told to forget one. */
class RowsRoomTest {
    /** Peer 100 has row 0, peer 101 row 1, and so on. */
    private static Rows allInUse() {
        return new Rows(IntStream.range(100, 100 + Rows.MAX).toArray());
    }

    @Test
    @DisplayName("there is room until all 63 rows are in use, and again when any of them is taken back")
    void thereIsRoomWhileARowIsFree() {
        final Rows rows = allInUse();
        assertFalse(rows.haveRoom());
        rows.takeBack(162);
        assertTrue(rows.haveRoom());
        assertEquals(62, rows.give(1));
        assertFalse(rows.haveRoom());
        rows.takeBack(105);
        assertTrue(rows.haveRoom());
    }

    @Test
    @DisplayName("no peer loses its row while one is free")
    void nobodyLosesARowWhileOneIsFree() {
        final Rows rows = new Rows(7, 5);
        assertTrue(rows.makeRoom(peer -> true));
        assertEquals(0, rows.rowOf(7));
        assertEquals(1, rows.rowOf(5));
    }

    @Test
    @DisplayName("where no row is free, the first peer that may be passed over loses its row, and no other")
    void onePeerThatMayGoLosesItsRow() {
        final Rows rows = allInUse();
        final List<Integer> released = new ArrayList<>();
        rows.onRelease(released::add);
        assertTrue(rows.makeRoom(peer -> peer >= 110));
        assertEquals(10, rows.give(1));
        assertEquals(-1, rows.rowOf(110));
        assertEquals(9, rows.rowOf(109));
        assertEquals(11, rows.rowOf(111));
        assertTrue(rows.makeRoom(peer -> peer == 162));
        assertEquals(62, rows.give(2));
        assertEquals(List.of(110, 162), released);
    }

    @Test
    @DisplayName("a peer that is refused a row is told why: all are needed, or it has one")
    void aRefusalSaysWhy() {
        final Rows rows = allInUse();
        assertFalse(rows.makeRoom(peer -> false));
        assertEquals("no row for server 1: all 63 are in use",
            assertThrows(IllegalStateException.class, () -> rows.give(1)).getMessage());
        rows.takeBack(105);
        assertEquals("no row for server 100: it has one",
            assertThrows(IllegalStateException.class, () -> rows.give(100)).getMessage());
    }

    @Test
    @DisplayName("a new table is told of the rows that are in use, and of no free one")
    void aNewTableIsToldOfTheRowsInUse() {
        final Rows rows = new Rows(7, 5, 9);
        final List<Integer> cleared = new ArrayList<>();
        rows.takeBack(5);
        rows.register(cleared::add);
        assertEquals(List.of(0, 2), cleared);
    }

    @Test
    @DisplayName("a table forgets a row when it is taken back, and again when it is given")
    void aTableForgetsARowWhenItIsTakenBackAndGiven() {
        final Rows rows = new Rows(7, 5, 9);
        final List<Integer> cleared = new ArrayList<>();
        rows.register(cleared::add);
        cleared.clear();
        rows.takeBack(5);
        assertEquals(List.of(1), cleared);
        rows.give(1);
        rows.give(2);
        assertEquals(List.of(1, 1, 3), cleared);
    }
}
