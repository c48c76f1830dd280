package io.balsa.typed.internal.tree;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;

import org.jspecify.annotations.Nullable;

/**
 * Calls a program's function for the index keys of an entry, and keeps it away from the rest of the state. An index
 * that depended on that would differ between a member that has run and one that has restored a snapshot.
 */
final class IndexFunction {
    /** Says whether such a function runs on this thread. An array keeps no class loader alive in a pool's thread. */
    private static final ThreadLocal<boolean[]> IS_RUNNING = ThreadLocal.withInitial(() -> new boolean[1]);
    /** Spares a program without indexes the look-up. A machine's thread sees the write with the machine. */
    private static boolean isUsed;

    private final String name;
    private final Class<?> type;
    private final BiFunction<Object, Object, ? extends @Nullable Collection<?>> function;

    private IndexFunction(String name, Class<?> type,
                          BiFunction<Object, Object, ? extends @Nullable Collection<?>> function) {
        this.name = name;
        this.type = type;
        this.function = function;
    }

    /** Wraps a function that gives keys of {@code type}. Messages call its index {@code name}. */
    static IndexFunction of(String name, Class<?> type,
                            BiFunction<Object, Object, ? extends @Nullable Collection<?>> function) {
        refuseChangingFields(name, function);
        isUsed = true;
        return new IndexFunction(name, type, function);
    }

    /**
     * Throws {@code IllegalArgumentException} if {@code function} holds an object with a field that can change, as a
     * lambda does that reads its machine's time or version. No later check would see an entry that has lost all its
     * keys that way.
     */
    private static void refuseChangingFields(String name, Object function) {
        final List<Field> reached = fieldsOf(function.getClass());
        List.copyOf(reached).forEach(captured -> reached.addAll(fieldsOf(captured.getType())));
        for (final Field field : reached) {
            if (!Modifier.isFinal(field.getModifiers())) {
                throw new IllegalArgumentException("the function of " + name + " can read "
                    + field.getDeclaringClass().getSimpleName() + "." + field.getName() + ", so the index could go"
                    + " stale when that changes; let it use only its arguments and static methods");
            }
        }
    }

    /** Returns the instance fields of a class, without those of the JDK's classes, which only cache. */
    private static List<Field> fieldsOf(Class<?> type) {
        final List<Field> fields = new ArrayList<>();
        for (Class<?> at = type; at != null && !at.getName().startsWith("java."); at = at.getSuperclass()) {
            Arrays.stream(at.getDeclaredFields()).filter(field -> !Modifier.isStatic(field.getModifiers()))
                .forEach(fields::add);
        }
        return fields;
    }

    /** Throws {@code IllegalStateException} if the function of an index is running on this thread. */
    static void refuseAccess() {
        if (isUsed && IS_RUNNING.get()[0]) {
            throw new IllegalStateException("the function of an index uses a StateMap, an index or a queue, so the"
                + " index would go stale when that changes; keep what the function needs in the entry's value");
        }
    }

    /** Returns the index keys of an entry in ascending order. Of those that compare as equal, the first counts. */
    Object[] keysOf(Object key, Object value) {
        final boolean[] isRunning = IS_RUNNING.get();
        final Object[] given;
        isRunning[0] = true;
        try {
            final Collection<?> all = function.apply(key, value);
            given = all == null ? new Object[1] : all.toArray();
        } finally {
            isRunning[0] = false;
        }
        for (final Object indexKey : given) {
            if (indexKey == null) {
                throw new IllegalArgumentException("the function of " + name + " gives null for an entry;"
                    + " return an empty list for an entry without an index key");
            }
            // Which keys meet depends on the pages, so one that cannot be compared must fail here, on all members.
            KeyOrder.compare(type.cast(indexKey), indexKey);
        }
        return given.length < 2 ? given : distinct(given);
    }

    private static Object[] distinct(Object[] keys) {
        Arrays.sort(keys, KeyOrder::compare);
        int count = 1;
        for (int at = 1; at < keys.length; at++) {
            if (KeyOrder.compare(keys[count - 1], keys[at]) != 0) {
                keys[count++] = keys[at];
            }
        }
        return count == keys.length ? keys : Arrays.copyOf(keys, count);
    }
}
