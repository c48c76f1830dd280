package io.balsa.raft.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;

/**
 * Gives each peer a <em>row</em>: its index in all tables of the core and the runtime. Unlike an id, a row is below
 * {@link #MAX} and has a meaning only on this server, which has no row itself. A row that was taken back may be given
 * to another peer: then every {@link Table} forgets what it holds there, so that nobody inherits acknowledgements or
 * votes.
 *
 * <p>A table is an array of length {@link #MAX}, or a <em>mask</em>: a {@code long} whose bit {@code i} stands for row
 * {@code i}, and whose name ends in {@code Rows}. Where a mask includes this server, it is bit 63. Each class that has
 * a table registers it here.
 */
public final class Rows {
    /** The most peers that can have rows. With this server, they fill the 64 bits of a mask. */
    public static final int MAX = 63;
    private static final int FREE = -1;

    /** Holds state for each peer, by row. */
    public interface Table {
        /** Resets the state in {@code row}, which was just assigned to a peer or freed. */
        void clear(int row);
    }

    private final List<Table> tables = new ArrayList<>();
    /** The peer's id in each row. The array is kept short, since it is searched for the sender of every message. */
    private int[] id = {};
    private IntConsumer release = peer -> {};

    /** @param ids the peers that have rows from the start, in this order */
    public Rows(int... ids) {
        for (final int peer : ids) {
            give(peer);
        }
    }

    /** Adds {@code table}, and calls its {@link Table#clear} for each row in use. */
    public void register(Table table) {
        tables.add(table);
        for (int row = 0; row < id.length; row++) {
            if (!isFree(row)) {
                table.clear(row);
            }
        }
    }

    /** Sets the listener that is given the id of each peer that has lost its row. */
    public void onRelease(IntConsumer listener) {
        release = listener;
    }

    /** Returns one more than the highest row in use. Lower rows may be free. */
    public int count() {
        return id.length;
    }

    /** Returns whether no peer has {@code row}, which must be below {@code count()}. */
    public boolean isFree(int row) {
        return id[row] == FREE;
    }

    /** Returns the id of the peer in {@code row}, or -1 if the row is free. The row must be below {@code count()}. */
    public int id(int row) {
        return id[row];
    }

    /** Returns the row of this peer, or -1 if it has none. The id -1, which stands for an unknown leader, has none. */
    public int rowOf(int serverId) {
        for (int row = 0; row < id.length; row++) {
            if (id[row] == serverId) {
                return serverId == FREE ? -1 : row;
            }
        }
        return -1;
    }

    /** Returns whether one more peer can be given a row. */
    public boolean haveRoom() {
        return firstFree() < MAX;
    }

    /** Returns the lowest free row, which is {@code count()} if there is no gap. */
    private int firstFree() {
        int row = 0;
        while (row < id.length && !isFree(row)) {
            row++;
        }
        return row;
    }

    /** Evicts a peer whose id {@code mayGo} accepts if all rows are in use, and returns whether one is free now. */
    boolean makeRoom(IntPredicate mayGo) {
        for (int row = 0; row < id.length && !haveRoom(); row++) {
            if (mayGo.test(id[row])) {
                takeBack(id[row]);
            }
        }
        return haveRoom();
    }

    /**
     * Assigns the first free row to {@code serverId} and returns it. Throws if that peer has a row, or none is free.
     * The row is cleared in all tables.
     */
    public int give(int serverId) {
        final int row = firstFree();
        if (row == MAX || rowOf(serverId) >= 0) {
            throw new IllegalStateException("no row for server " + serverId + ": " + (row == MAX
                ? "all " + MAX + " are in use" : "it has one"));
        }
        if (row == id.length) {
            id = Arrays.copyOf(id, row + 1);
        }
        id[row] = serverId;
        for (final Table table : tables) {
            table.clear(row);
        }
        return row;
    }

    /** Frees the row of {@code serverId}, which must have one, and clears it in all tables. */
    public void takeBack(int serverId) {
        final int row = rowOf(serverId);
        id[row] = FREE;
        for (final Table table : tables) {
            table.clear(row);
        }
        int count = id.length;
        while (count > 0 && isFree(count - 1)) {
            count--;
        }
        id = Arrays.copyOf(id, count);
        release.accept(serverId);
    }
}
