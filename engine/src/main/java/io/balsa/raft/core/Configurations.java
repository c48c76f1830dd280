package io.balsa.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * The configurations of the log by their indexes, and the one that the log's base stands on. One counts from when it is
 * appended, committed or not (thesis §4.1), and no longer when its entry is truncated: the one before it counts again.
 */
public final class Configurations {
    private record At(long index, Configuration configuration) {
    }

    private final List<At> entries = new ArrayList<>();
    private At newest;

    /** @param index where the configuration comes from: an entry at or before the log's base, 0 for the founding one */
    public Configurations(long index, Configuration configuration) {
        resetTo(index, configuration);
    }

    /** Returns the one that counts. */
    public Configuration newest() {
        return newest.configuration;
    }

    /** Returns the one that counts again if the entry of the newest goes; the same where that cannot be. */
    Configuration beforeNewest() {
        return entries.get(Math.max(0, entries.size() - 2)).configuration;
    }

    /** Returns the index of its entry; 0 for the founding one. */
    public long newestIndex() {
        return newest.index;
    }

    /** Returns the configuration that a log which ends at {@code index} has. */
    public Configuration at(long index) {
        return entries.get(placeOf(index)).configuration;
    }

    /** Returns the index of its entry. */
    public long indexAt(long index) {
        return entries.get(placeOf(index)).index;
    }

    /**
     * Returns the index of the newest one that is known to be committed. A leader appends one only when the one before
     * is, which a server that has just started knows without a commit index.
     */
    public long committedIndex(long commitIndex) {
        return entries.get(Math.max(placeOf(commitIndex), entries.size() - 2)).index;
    }

    /** Whether any configuration lists this storage id for that server. */
    public boolean nameStore(int server, long storeId) {
        for (final At entry : entries) {
            if (entry.configuration.knowsStoreOf(server) && entry.configuration.isStoreOf(server, storeId)) {
                return true;
            }
        }
        return false;
    }

    /** Whether any configuration lists a storage id for another server, so that the founding has grown. */
    boolean nameStoreBeside(int server) {
        for (final At entry : entries) {
            if (namesStoreBeside(entry.configuration, server)) {
                return true;
            }
        }
        return false;
    }

    private static boolean namesStoreBeside(Configuration one, int server) {
        for (final int[] servers : List.of(one.voters(), one.outgoing(), one.next(), one.learners())) {
            for (final int other : servers) {
                if (other != server && one.knowsStoreOf(other)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether the first configuration is still here: only that of a founding or a restore lists no storage id. */
    boolean beginWithFounders() {
        return !namesStoreBeside(entries.getFirst().configuration, RaftState.NOBODY);
    }

    private int placeOf(long index) {
        int i = entries.size() - 1;
        while (i > 0 && entries.get(i).index > index) {
            i--;
        }
        return i;
    }

    /** Whether any configuration lists this server. */
    public boolean name(int server) {
        for (int i = 0; i < entries.size(); i++) { // an iterator would be garbage in every heartbeat interval
            if (names(entries.get(i).configuration, server)) {
                return true;
            }
        }
        return false;
    }

    static boolean names(Configuration configuration, int server) {
        return contains(configuration.voters(), server) || contains(configuration.outgoing(), server)
            || contains(configuration.next(), server) || contains(configuration.learners(), server);
    }

    static boolean contains(int[] servers, int server) {
        for (final int one : servers) {
            if (one == server) {
                return true;
            }
        }
        return false;
    }

    /** Adds the next one: as it was recovered, or as it is appended. */
    public void append(long index, Configuration configuration) {
        if (index <= newest.index) {
            throw new SafetyViolation("a configuration at index " + index + " after that at " + newest.index);
        }
        newest = new At(index, configuration);
        entries.add(newest);
    }

    /** Takes back the configurations from {@code index} on: their entries are gone. */
    void truncateFrom(long index) {
        while (entries.size() > 1 && newest.index >= index) {
            entries.removeLast();
            newest = entries.getLast();
        }
    }

    /** The log has dropped its front: of the configurations there the last one is kept. */
    void compactTo(long baseIndex) {
        while (entries.size() > 1 && entries.get(1).index <= baseIndex) {
            entries.removeFirst();
        }
    }

    /** A snapshot stands for everything: its configuration takes the place of all. */
    void resetTo(long index, Configuration configuration) {
        newest = new At(index, configuration);
        entries.clear();
        entries.add(newest);
    }
}
