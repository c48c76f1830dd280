package io.balsa.typed.internal.codec;

import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

import org.jspecify.annotations.Nullable;

/** Compares values by their components and elements, since arrays, deques and a record's own equals may not do so. */
public final class Differences {
    private static final Set<Object> EMPTY =
        Set.of(Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty());

    private Differences() {
    }

    /**
     * Returns the name of the first innermost component in which two values differ, or null when they are equal. Null
     * in {@code one} matches an empty optional in {@code other}, since a null optional is stored as empty; the reverse
     * is a difference. Collections are compared in iteration order, whatever their classes. A set matches only a set,
     * and may have another order if {@code equals} holds.
     *
     * @param place the name to return if the difference lies in no record component
     */
    public static @Nullable String first(@Nullable Object one, @Nullable Object other, String place) {
        if (one == null || other == null || one == other) {
            return one == other || (other != null && EMPTY.stream().anyMatch(other::equals)) ? null : place;
        }
        if (one instanceof Record && one.getClass() == other.getClass()) {
            return inRecords(one, other);
        }
        if (one instanceof Map<?, ?> these && other instanceof Map<?, ?> those) {
            return inMaps(these, those, place);
        }
        if (one instanceof Collection<?> these && other instanceof Collection<?> those) {
            if (one instanceof Set != other instanceof Set) {
                return place;
            }
            final String found = inOrder(these, those, place);
            return found != null && one instanceof Set && one.equals(other) ? null : found;
        }
        if (one instanceof Object[] these && other instanceof Object[] those) {
            return inOrder(Arrays.asList(these), Arrays.asList(those), place);
        }
        if (one instanceof Optional<?> some && other instanceof Optional<?> another) {
            return some.isEmpty() != another.isEmpty() ? place : first(some.orElse(null), another.orElse(null), place);
        }
        return Objects.deepEquals(one, other) ? null : place;
    }

    private static @Nullable String inRecords(Object one, Object other) {
        final RecordParts parts = RecordParts.of(one.getClass());
        for (int place = 0; place < parts.count(); place++) {
            final String found = first(parts.get(one, place), parts.get(other, place), "");
            if (found != null) {
                return found.isEmpty() ? parts.name(place) : found;
            }
        }
        return null;
    }

    private static @Nullable String inMaps(Map<?, ?> these, Map<?, ?> those, String place) {
        if (haveIdenticalEntries(these, those)) {
            return null;
        }
        final String inKeys = first(these.keySet(), those.keySet(), place);
        if (inKeys != null) {
            return inKeys;
        }
        final Iterator<? extends Map.Entry<?, ?>> others = those.entrySet().iterator();
        for (final Map.Entry<?, ?> entry : these.entrySet()) {
            final Map.Entry<?, ?> other = others.next();
            final boolean isInOrder = first(entry.getKey(), other.getKey(), place) == null;
            final String found =
                first(entry.getValue(), isInOrder ? other.getValue() : those.get(entry.getKey()), place);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Recognizes a view or a shallow copy in one pass. */
    private static boolean haveIdenticalEntries(Map<?, ?> these, Map<?, ?> those) {
        final Iterator<? extends Map.Entry<?, ?>> others = those.entrySet().iterator();
        for (final Map.Entry<?, ?> entry : these.entrySet()) {
            if (!others.hasNext()) {
                return false;
            }
            final Map.Entry<?, ?> other = others.next();
            if (entry.getKey() != other.getKey() || entry.getValue() != other.getValue()) {
                return false;
            }
        }
        return !others.hasNext();
    }

    private static @Nullable String inOrder(Collection<?> these, Collection<?> those, String place) {
        if (these.size() != those.size()) {
            return place;
        }
        final Iterator<?> others = those.iterator();
        for (final Object one : these) {
            final String found = first(one, others.next(), place);
            if (found != null) {
                return found;
            }
        }
        return null;
    }
}
