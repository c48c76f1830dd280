package io.balsa.typed;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

import io.balsa.raft.shared.member.EventSource;

/**
 * Refuses the queue of another state machine, whose consumer would wait for ever or race with that machine's commands.
 * It judges only a machine that has its queues in final fields, and no other field that could lead to one.
 */
record OwnQueues(Object machine) implements Consumer<EventSource<?>> {
    /** Holds the fields that are queues, and is empty for a class that cannot be judged. */
    private static final ClassValue<Optional<List<Field>>> QUEUES = new ClassValue<>() {
        @Override
        protected Optional<List<Field>> computeValue(Class<?> type) {
            return queuesOf(type);
        }
    };

    private static Optional<List<Field>> queuesOf(Class<?> machine) {
        final List<Field> queues = new ArrayList<>();
        for (Class<?> type = machine; type != null; type = type.getSuperclass()) {
            for (final Field field : type.getDeclaredFields()) {
                if (field.getType() == StateQueue.class && Modifier.isFinal(field.getModifiers())
                    && field.trySetAccessible()) {
                    queues.add(field);
                } else if (!Modifier.isStatic(field.getModifiers()) && mayLeadToQueue(field.getType())) {
                    return Optional.empty();
                }
            }
        }
        return queues.isEmpty() ? Optional.empty() : Optional.of(queues);
    }

    private static boolean mayLeadToQueue(Class<?> type) {
        return !type.isPrimitive() && !type.isEnum() && type != StateMap.class && type != StateIndex.class
            && type != String.class;
    }

    @Override
    public void accept(EventSource<?> queue) {
        final Optional<List<Field>> fields = QUEUES.get(machine.getClass());
        if (fields.isPresent() && fields.get().stream().map(this::read).noneMatch(queue::equals)) {
            throw new IllegalArgumentException("events: the queue belongs to another state machine; pass that of the "
                + machine.getClass().getSimpleName() + " with which this node was started");
        }
    }

    private Object read(Field field) {
        try {
            return field.get(machine);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e); // the field was made accessible
        }
    }
}
