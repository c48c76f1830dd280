package io.balsa.typed.internal.codec;

import io.balsa.typed.StateMap;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link StateMap} and its views out of snapshots, replies and reads, since later commands change them. */
public final class LiveMaps {
    /** Is set while a thread writes or digests a snapshot. It finds a map behind a wrapper too. */
    private static final ThreadLocal<@Nullable Boolean> IS_WRITING = new ThreadLocal<>();

    private LiveMaps() {
    }

    /** Throws {@code IllegalArgumentException} if {@code value} is a {@link StateMap}, or a view of one. */
    public static void refuse(String place, @Nullable Object value) {
        final EncodedEntries entries = value instanceof EncodedMap<?, ?> map ? map.entries
            : value instanceof EncodedSet<?> set ? set.entries
                : value instanceof EncodedValues<?> values ? values.entries : null;
        if (entries != null && !entries.isFrozen()) {
            throw refusal(place + " is");
        }
    }

    /** Makes each walk of a {@link StateMap} on this thread throw, until {@link #endSnapshot}. */
    public static void beginSnapshot() {
        IS_WRITING.set(true);
    }

    public static void endSnapshot() {
        IS_WRITING.remove();
    }

    public static void requireWalkable(EncodedEntries entries) {
        if (!entries.isFrozen() && IS_WRITING.get() != null) {
            throw refusal("it holds");
        }
    }

    private static IllegalArgumentException refusal(String subject) {
        return new IllegalArgumentException(subject + " a StateMap or a view of one, which later commands change;"
            + " return the map's freeze(), a view of that, or a copy");
    }
}
