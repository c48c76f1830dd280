package io.balsa.typed.internal.codec;

import io.balsa.typed.StateMap;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link StateMap} and its views out of snapshots, replies and reads, since later commands change them. */
public final class LiveMaps {
    /**
     * Names what this thread is walking, such as a snapshot, and is null otherwise. It finds a map behind a wrapper
     * too.
     */
    private static final ThreadLocal<@Nullable String> WALKED = new ThreadLocal<>();

    private LiveMaps() {
    }

    /** Throws {@code IllegalArgumentException} if {@code value} is a {@link StateMap}, or a view of one. */
    public static void refuse(String place, @Nullable Object value) {
        if (isLive(value)) {
            throw refusal(place + " is");
        }
    }

    static boolean isLive(@Nullable Object value) {
        final EncodedEntries entries = entriesOf(value);
        return entries != null && !entries.isFrozen();
    }

    /** Returns the entries behind a {@link StateMap}, a frozen one or a view of either, and otherwise null. */
    static @Nullable EncodedEntries entriesOf(@Nullable Object value) {
        return value instanceof EncodedMap<?, ?> map ? map.entries
            : value instanceof EncodedSet<?> set ? set.entries
                : value instanceof EncodedValues<?> values ? values.entries : null;
    }

    /** Returns the same view as {@code live}, of the entries that its map has now. */
    static Object freeze(Object live) {
        return live instanceof EncodedMap<?, ?> map ? map.frozenView()
            : live instanceof EncodedSet<?> set ? set.frozenView() : ((EncodedValues<?>) live).frozenView();
    }

    /** Makes each walk of a {@link StateMap} on this thread throw, until {@link #endSnapshot}. */
    public static void beginSnapshot() {
        WALKED.set("it");
    }

    public static void endSnapshot() {
        WALKED.remove();
    }

    /** Runs {@code walk}, within which each walk of a {@link StateMap} throws. {@code place} names what holds it. */
    static void refuseDuring(String place, Runnable walk) {
        WALKED.set(place);
        try {
            walk.run();
        } finally {
            WALKED.remove();
        }
    }

    public static void requireWalkable(EncodedEntries entries) {
        final String place = entries.isFrozen() ? null : WALKED.get();
        if (place != null) {
            throw refusal(place + " holds");
        }
    }

    static IllegalArgumentException refusal(String subject) {
        return new IllegalArgumentException(subject + " a StateMap or a view of one, which later commands change;"
            + " return the freeze() of that map or index, a view of that, or a copy");
    }
}
