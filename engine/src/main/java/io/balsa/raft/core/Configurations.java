package io.balsa.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * Holds the configurations in the log by index, and the one in force at the log's {@linkplain LogTerms base}. A
 * configuration is in force from when it is appended, committed or not (thesis §4.1). If its entry is truncated, the
 * previous one applies again.
 */
public final class Configurations {
    private record At(long index, Configuration configuration) {
    }

    private final List<At> entries = new ArrayList<>();
    private At newest;

    /**
     * Starts with the configuration in force at the log's base.
     *
     * @param index the index of its entry, at or before the base; 0 for the founding configuration
     */
    public Configurations(long index, Configuration configuration) {
        resetTo(index, configuration);
    }

    /** Returns the newest configuration, which is the one in force. */
    public Configuration newest() {
        return newest.configuration;
    }

    /** Returns the configuration before the newest, or the newest if no other is held. */
    Configuration beforeNewest() {
        return entries.get(Math.max(0, entries.size() - 2)).configuration;
    }

    /** Returns the log index of the newest configuration, or 0 for the founding one. */
    public long newestIndex() {
        return newest.index;
    }

    /**
     * Returns the configuration that a log which ends at {@code index} has. For an index before all that are held, it
     * returns the oldest.
     */
    public Configuration at(long index) {
        return entries.get(positionOf(index)).configuration;
    }

    /**
     * Returns the log index of the configuration in force at {@code index}. Like {@code at}, it falls back on the
     * oldest, so the result may exceed {@code index}.
     */
    public long indexAt(long index) {
        return entries.get(positionOf(index)).index;
    }

    /**
     * Returns the index of the newest configuration that is known to be committed. A leader appends a configuration
     * only when the previous one is committed, so all but the newest are, whatever {@code commitIndex} says. The oldest
     * one always counts as committed.
     */
    public long committedIndex(long commitIndex) {
        return entries.get(Math.max(positionOf(commitIndex), entries.size() - 2)).index;
    }

    /** Returns whether any configuration lists {@code storeId} for {@code server}. */
    public boolean nameStore(int server, long storeId) {
        for (final At entry : entries) {
            if (entry.configuration.knowsStoreOf(server) && entry.configuration.isStoreOf(server, storeId)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether any configuration lists a {@linkplain Configuration#knowsStoreOf storage id} for a server other
     * than {@code server}.
     */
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

    /**
     * Returns whether the oldest configuration that is held lists no storage id. Only the first configuration of a
     * founding or a restore lists none.
     */
    boolean beginWithFounders() {
        return !namesStoreBeside(entries.getFirst().configuration, RaftState.NOBODY);
    }

    /**
     * Returns the position in {@code entries} of the last configuration at or before {@code index}, or 0 if there is
     * none.
     */
    private int positionOf(long index) {
        int i = entries.size() - 1;
        while (i > 0 && entries.get(i).index > index) {
            i--;
        }
        return i;
    }

    /** Returns whether any configuration lists {@code server}. */
    public boolean name(int server) {
        return nameFrom(0, server);
    }

    /** Returns whether the configuration in force at {@code index}, or a later one, lists {@code server}. */
    boolean nameFrom(long index, int server) {
        for (int i = positionOf(index); i < entries.size(); i++) { // no iterator: it runs in every heartbeat interval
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

    /** Returns whether {@code server} is among {@code servers}, without allocating. */
    public static boolean contains(int[] servers, int server) {
        for (final int one : servers) {
            if (one == server) {
                return true;
            }
        }
        return false;
    }

    /**
     * Adds a recovered or newly appended configuration. Throws {@code SafetyViolation} unless {@code index} exceeds
     * {@code newestIndex()}.
     */
    public void append(long index, Configuration configuration) {
        if (index <= newest.index) {
            throw new SafetyViolation("a configuration at index " + index + " after that at " + newest.index);
        }
        newest = new At(index, configuration);
        entries.add(newest);
    }

    /** Removes the configurations from {@code index} on, whose entries were truncated. The oldest one always stays. */
    void truncateFrom(long index) {
        while (entries.size() > 1 && newest.index >= index) {
            entries.removeLast();
            newest = entries.getLast();
        }
    }

    /** Drops the configurations that are older than the one in force at {@code baseIndex}. */
    void compactTo(long baseIndex) {
        while (entries.size() > 1 && entries.get(1).index <= baseIndex) {
            entries.removeFirst();
        }
    }

    /** Replaces all configurations by that of a snapshot. */
    void resetTo(long index, Configuration configuration) {
        newest = new At(index, configuration);
        entries.clear();
        entries.add(newest);
    }
}
