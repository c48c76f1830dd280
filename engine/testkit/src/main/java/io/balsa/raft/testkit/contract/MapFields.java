package io.balsa.raft.testkit.contract;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.balsa.raft.shared.DigestedEntries;
import io.balsa.raft.spi.StateHash;
import io.balsa.raft.spi.StateMachine;

/**
 * Finds the live maps, indexes and queues that two machines hold in the same place. It follows fields, also through
 * wrappers and the program's own objects, and the lists, arrays, maps and optionals of the JDK. It leaves out static
 * and transient fields, and what both machines share.
 */
final class MapFields {
    private static final String TYPED_PACKAGE = "io.balsa.typed";
    /** The test kit does not depend on the typed module, so it knows these classes by their names. */
    private static final String INDEX = TYPED_PACKAGE + ".StateIndex";
    private static final String QUEUE = TYPED_PACKAGE + ".StateQueue";

    /**
     * Holds what the two machines have in one place.
     *
     * @param holder the object that the program knows, such as the map around these entries
     */
    record Twins(Object holder, Object otherHolder, long digest, long otherDigest) {
        boolean differ() {
            return digest != otherDigest;
        }

        boolean isIndex() {
            return holder.getClass().getName().equals(INDEX);
        }

        /** Adds a further part of the same holder. */
        private Twins plus(Twins part) {
            return new Twins(holder, otherHolder, StateHash.of(digest, part.digest),
                StateHash.of(otherDigest, part.otherDigest));
        }
    }

    /** @param holders the pair that the program knows, if this one lies within it */
    private record Pair(String place, Object one, Object other, Optional<Pair> holders) {}

    private final Map<String, Twins> found = new TreeMap<>();
    private final Deque<Pair> open = new ArrayDeque<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());

    private MapFields() {
    }

    /** Returns the twins by their places, which are named as in {@code Ledger.books[2].byAccount}. */
    static Map<String, Twins> of(StateMachine<?> one, StateMachine<?> other) {
        final MapFields fields = new MapFields();
        fields.add("", one, other, Optional.empty());
        while (!fields.open.isEmpty()) {
            fields.visit(fields.open.remove());
        }
        return fields.found;
    }

    private void add(String place, Object one, Object other, Optional<Pair> holders) {
        // Each view of an index shows another part of the same entries.
        if (one != null && other != null && one != other && !isValue(one)
            && (seen.add(one) || (one instanceof DigestedEntries && holders.filter(MapFields::isIndex).isPresent()))) {
            open.add(new Pair(place, one, other, holders));
        }
    }

    private static boolean isIndex(Pair holders) {
        return holders.one.getClass().getName().equals(INDEX);
    }

    private static boolean isValue(Object object) {
        return object instanceof Number || object instanceof Boolean || object instanceof String
            || object instanceof Enum<?>;
    }

    private void visit(Pair pair) {
        if (pair.one instanceof DigestedEntries one && pair.other instanceof DigestedEntries other) {
            if (!one.isFrozen()) {
                final Pair holders = pair.holders.orElse(pair);
                final boolean isIndex = isIndex(holders); // which keeps no digest
                found.merge(pair.place, new Twins(holders.one, holders.other,
                    isIndex ? digestOf(holders.one) : one.digest(), isIndex ? digestOf(holders.other) : other.digest()),
                    Twins::plus);
            }
        } else if (pair.one instanceof Object[] one && pair.other instanceof Object[] other) {
            addElements(pair, Arrays.asList(one), Arrays.asList(other));
        } else if (!isOfJdk(pair.one.getClass())) {
            if (pair.one.getClass() == pair.other.getClass()) {
                addFields(pair);
            }
        } else if (pair.one instanceof List<?> one && pair.other instanceof List<?> other) {
            addElements(pair, one, other);
        } else if (pair.one instanceof Map<?, ?> one && pair.other instanceof Map<?, ?> other) {
            final Map<?, ?> others = new HashMap<>(other); // a get may reorder the machine's own map
            one.forEach((key, value) -> add(pair.place + "[" + key + "]", value, others.get(key), pair.holders));
        } else if (pair.one instanceof Optional<?> one && pair.other instanceof Optional<?> other) {
            add(pair.place, one.orElse(null), other.orElse(null), pair.holders);
        }
    }

    private void addElements(Pair pair, List<?> these, List<?> those) {
        final Iterator<?> others = those.iterator();
        int at = 0;
        for (final Iterator<?> ones = these.iterator(); ones.hasNext() && others.hasNext(); at++) {
            add(pair.place + "[" + at + "]", ones.next(), others.next(), pair.holders);
        }
    }

    private void addFields(Pair pair) {
        final Class<?> type = pair.one.getClass();
        final boolean isTyped = type.getPackageName().startsWith(TYPED_PACKAGE);
        final boolean isHolder = isTyped
            && (pair.one instanceof Map || pair.one instanceof Collection || type.getName().equals(QUEUE));
        final Optional<Pair> holders = isHolder ? pair.holders.or(() -> Optional.of(pair)) : pair.holders;
        final boolean isWrapper = pair.one instanceof StateMachine<?>;
        final String owner = pair.place.isEmpty() || isWrapper ? type.getSimpleName() : pair.place;
        for (final Field field : fieldsOf(type)) {
            final String place = holders.isPresent() ? pair.place
                : isWrapper && isTyped ? "" : owner + "." + field.getName();
            add(place, read(field, pair.one), read(field, pair.other), holders);
        }
    }

    /** Digests a stored value by its parts, since an array has no hash code of its contents, and a record any. */
    private static long digestOf(Object value) {
        final Stream<?> parts = switch (value) {
            case Record record -> fieldsOf(record.getClass()).stream().map(field -> read(field, record));
            case Object[] array -> Arrays.stream(array);
            case Collection<?> elements when !(value instanceof Set) -> elements.stream();
            case null, default -> null;
        };
        return parts == null ? Arrays.deepHashCode(new Object[] {value})
            : parts.mapToLong(MapFields::digestOf).reduce(1, StateHash::of);
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was made accessible", e);
        }
    }

    private static List<Field> fieldsOf(Class<?> type) {
        final List<Field> fields = new ArrayList<>();
        for (Class<?> owner = type; !isOfJdk(owner); owner = owner.getSuperclass()) {
            for (final Field field : owner.getDeclaredFields()) {
                if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0 && field.trySetAccessible()) {
                    fields.add(field);
                }
            }
        }
        return fields;
    }

    private static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }
}
