package io.balsa.raft.internal.compare;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Holds the digests of a state by which a member may be stopped. Members send it in a round, and store it as their
 * {@link Past}.
 *
 * @param rules identifies the rules and the {@code stateHashVersion} that made the digests
 * @param parts the state hash alone, or the components of a state without one, by their keys
 */
record Fingerprint(boolean isHash, int rules, SortedMap<Integer, Part> parts) {
    static final Fingerprint NONE = new Fingerprint(false, 0, new TreeMap<>());
    /** This many fit a frame beside the longest answer. A difference in a further component only warns. */
    static final int MAX_PARTS = 32;

    private static final int HEAD_BYTES = 1 + Integer.BYTES;
    private static final int PART_BYTES = Integer.BYTES + 2 * Long.BYTES + 1;

    /**
     * Holds the digest of one component.
     *
     * @param origin its digest in the same process before any command or restore, or {@link #ANY_ORIGIN}
     * @param hasChanged whether this member has changed it by commands. Otherwise its agreement proves nothing, since
     *     members that restore one snapshot are equal whatever their programs do
     */
    record Part(long digest, long origin, boolean hasChanged) {
        static final long ANY_ORIGIN = 0;

        /** Returns false for parts that differed before any command, as a member's id or a timestamp does. */
        boolean isComparableTo(Part other) {
            return origin == other.origin || origin == ANY_ORIGIN || other.origin == ANY_ORIGIN;
        }

        boolean contradicts(@Nullable Part other) {
            return other != null && digest != other.digest && isComparableTo(other);
        }
    }

    /** Returns the fingerprint of a state hash. It has no part for {@link StateMachine#NO_HASH}. */
    static Fingerprint ofHash(long hash, int hashVersion) {
        return hash == StateMachine.NO_HASH ? NONE
            : new Fingerprint(true, hashVersion, new TreeMap<>(Map.of(0, new Part(hash, Part.ANY_ORIGIN, true))));
    }

    boolean hasRulesOf(Fingerprint other) {
        return isHash == other.isHash && rules == other.rules;
    }

    /** Returns the keys of the parts that both have by the same rules, and that contradict each other. */
    List<Integer> differencesFrom(Fingerprint other) {
        return parts.entrySet().stream()
            .filter(part -> hasRulesOf(other) && part.getValue().contradicts(other.parts.get(part.getKey())))
            .map(Map.Entry::getKey).toList();
    }

    /** Returns this fingerprint, in which only the parts that differ from {@code restored} count as changed. */
    Fingerprint since(Fingerprint restored) {
        final SortedMap<Integer, Part> marked = new TreeMap<>(parts);
        marked.replaceAll((key, part) -> {
            final Part before = restored.parts.get(key);
            return before != null && before.digest == part.digest ? new Part(part.digest, part.origin, false) : part;
        });
        return new Fingerprint(isHash, rules, marked);
    }

    Fingerprint keeping(BiPredicate<Integer, Part> isKept) {
        final SortedMap<Integer, Part> kept = new TreeMap<>(parts);
        kept.entrySet().removeIf(part -> !isKept.test(part.getKey(), part.getValue()));
        return new Fingerprint(isHash, rules, kept);
    }

    byte[] encode() {
        final ByteBuffer bytes =
            ByteBuffer.allocate(HEAD_BYTES + parts.size() * PART_BYTES).put((byte) (isHash ? 1 : 0)).putInt(rules);
        parts.forEach((key, part) -> bytes.putInt(key).putLong(part.digest()).putLong(part.origin())
            .put((byte) (part.hasChanged() ? 1 : 0)));
        return bytes.array();
    }

    /** Reads the rest of {@code bytes}, or returns null if that is malformed. */
    static @Nullable Fingerprint decode(ByteBuffer bytes) {
        final int partBytes = bytes.remaining() - HEAD_BYTES;
        if (partBytes < 0 || partBytes % PART_BYTES != 0 || partBytes / PART_BYTES > MAX_PARTS) {
            return null;
        }
        final Fingerprint read = new Fingerprint(bytes.get() != 0, bytes.getInt(), new TreeMap<>());
        while (bytes.hasRemaining()) {
            read.parts.put(bytes.getInt(), new Part(bytes.getLong(), bytes.getLong(), bytes.get() != 0));
        }
        return read;
    }
}
