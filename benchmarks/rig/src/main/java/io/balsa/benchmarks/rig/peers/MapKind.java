package io.balsa.benchmarks.rig.peers;

import java.util.Locale;

/** Names how a typed system keeps the state of {@code --keys}. */
public enum MapKind {
    /** Keeps one {@code TreePMap}. */
    PERSISTENT,
    /** Keeps only 1,024 of the keys in a {@code TreePMap}, which shows the tail of a small state in the same run. */
    SMALL,
    /** Keeps one {@code StateMap}. */
    STATE_MAP,
    /** Keeps one mutable map, and copies all of it for a snapshot. */
    COPIED;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
