package io.balsa.typed;

import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.raft.shared.member.EventSource;

/**
 * Finds a state machine's queues before it starts, and refuses what would let a consumer wait for ever: a field whose
 * queue can be replaced, and the queue of another state machine.
 */
final class OwnQueues implements Consumer<EventSource<?>> {
    /** Bounds the search in the program's own objects, which may lead to all of its heap. */
    private static final int MAX_DEPTH = 3;

    private final String machineName;
    private final Set<Object> queues = Collections.newSetFromMap(new IdentityHashMap<>());
    /** Says that the machine may have further queues, as in a list of them. Then none is refused. */
    private boolean mayHaveMore;

    /** Throws {@code IllegalArgumentException} if a field of a queue is not final. */
    OwnQueues(Object machine) {
        machineName = machine.getClass().getSimpleName();
        search(machine, 0);
    }

    private void search(Object holder, int depth) {
        try {
            for (final Field field : fieldsOf(holder.getClass())) {
                searchField(holder, field, depth);
            }
        } catch (IllegalAccessException | LinkageError | TypeNotPresentException unreadable) {
            mayHaveMore = true; // a field may be of an optional library
        }
    }

    private void searchField(Object holder, Field field, int depth) throws IllegalAccessException {
        final boolean isFinal = Modifier.isFinal(field.getModifiers());
        if (field.getType() == StateQueue.class && !isFinal) {
            throw new IllegalArgumentException(field.getDeclaringClass().getSimpleName() + "." + field.getName()
                + " is not final, and consumers would wait for ever at a StateQueue that was replaced; make it final,"
                + " and call its restore in the state machine's");
        }
        if (!mayLeadToQueue(field.getGenericType(), new HashSet<>())) {
            return;
        }
        final Object value = isFinal && field.trySetAccessible() ? field.get(holder) : null;
        if (value instanceof StateQueue) {
            queues.add(value);
        } else if (value != null && depth < MAX_DEPTH && !field.isSynthetic() && isPlainObject(value.getClass())) {
            search(value, depth + 1);
        } else {
            mayHaveMore = true;
        }
    }

    /** What a lambda or an inner class has captured is no part of the state, so its fields may change. */
    private static boolean isPlainObject(Class<?> type) {
        return !type.isSynthetic() && !type.isArray() && !isOfLibrary(type);
    }

    private static boolean isOfLibrary(Class<?> type) {
        return type.getName().startsWith("java.") || type.getName().startsWith("org.pcollections.")
            || type == StateMap.class || type == StateIndex.class || type == FrozenMap.class;
    }

    /** Judges by the declared types. A class that is in {@code seen} adds nothing. */
    private static boolean mayLeadToQueue(Type type, Set<Type> seen) {
        final Stream<? extends Type> parts;
        switch (type) {
            case Class<?> raw when raw == StateQueue.class || raw == Object.class -> {
                return true;
            }
            case Class<?> raw when raw.isArray() -> parts = Stream.of(raw.getComponentType());
            case Class<?> raw when raw.isPrimitive() || raw.isEnum() || isOfLibrary(raw) -> parts = Stream.empty();
            case Class<?> raw when raw.isSealed() -> parts = Stream.of(raw.getPermittedSubclasses());
            case Class<?> raw when !Modifier.isAbstract(raw.getModifiers()) ->
                parts = fieldsOf(raw).stream().map(Field::getGenericType);
            case ParameterizedType generic ->
                parts = Stream.concat(Stream.of(generic.getRawType()), Stream.of(generic.getActualTypeArguments()));
            case GenericArrayType array -> parts = Stream.of(array.getGenericComponentType());
            case WildcardType wildcard -> parts = Stream.of(wildcard.getUpperBounds());
            default -> { // a type variable, or an open interface of the program
                return true;
            }
        }
        return parts.anyMatch(part -> seen.add(part) && mayLeadToQueue(part, seen));
    }

    private static List<Field> fieldsOf(Class<?> type) {
        final List<Field> fields = new ArrayList<>();
        for (Class<?> at = type; at != null && !isOfLibrary(at); at = at.getSuperclass()) {
            Arrays.stream(at.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()) || field.getType() == StateQueue.class)
                .forEach(fields::add);
        }
        return fields;
    }

    @Override
    public void accept(EventSource<?> queue) {
        if (!mayHaveMore && !queues.isEmpty() && !queues.contains(queue)) {
            throw new IllegalArgumentException("events: the queue belongs to another state machine; pass that of the "
                + machineName + " with which this node was started");
        }
    }
}
