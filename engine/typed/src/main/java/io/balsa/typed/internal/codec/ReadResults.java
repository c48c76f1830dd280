package io.balsa.typed.internal.codec;

import java.lang.reflect.RecordComponent;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.ConcurrentModificationException;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.balsa.raft.shared.member.EventSource;
import io.balsa.typed.StateMap;
import io.balsa.typed.internal.codec.JdkCollections.Kind;
import org.jspecify.annotations.Nullable;

/**
 * Searches the result of a read for a {@link StateMap}. A result has no declared type, so the search follows its
 * records, optionals, arrays, entries and collections of the JDK. It leaves other classes alone, since a sound one may
 * refer to its state machine, as an inner class does. It takes bounded time, so it sees only the first elements of a
 * container, and the values that lie nearest to the result.
 */
public final class ReadResults {
    private static final int MAX_ELEMENTS = 64;
    private static final int MAX_VISITS = 1024;
    /** Holds false for a class that the search ends at, such as a record of numbers and texts. */
    private static final ClassValue<Boolean> MAY_HOLD_MAP = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return mayHoldMap(type);
        }
    };

    private final String place;
    private final Deque<Object> open = new ArrayDeque<>();
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private int visits;

    private ReadResults(String place) {
        this.place = place;
    }

    /** Throws {@code IllegalArgumentException} if {@code result} is or holds a live map, view or queue. */
    public static void refuseLiveMaps(String place, @Nullable Object result) {
        if (result != null && MAY_HOLD_MAP.get(result.getClass())) {
            LiveMaps.refuse(place, result);
            refuseQueue(place, " is", result);
            LiveMaps.refuseDuring(place, () -> new ReadResults(place).search(result));
        }
    }

    private static void refuseQueue(String place, String verb, Object value) {
        if (value instanceof EventSource) {
            throw new IllegalArgumentException(
                place + verb + " a StateQueue, which later commands change; return the queue's freeze()");
        }
    }

    private static boolean mayHoldMap(Class<?> type) {
        if (type.isRecord()) {
            return hasOpenComponent(type);
        }
        return type == Optional.class || Object[].class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)
            || Collection.class.isAssignableFrom(type) || Map.Entry.class.isAssignableFrom(type)
            || EventSource.class.isAssignableFrom(type);
    }

    private static boolean hasOpenComponent(Class<?> record) {
        try {
            RecordParts.of(record);
        } catch (RuntimeException inaccessible) { // a module need not open the records that it never stores
            return false;
        }
        for (final RecordComponent component : record.getRecordComponents()) {
            if (!component.getType().isEnum() && Scalars.of(component.getType()) == null) {
                return true;
            }
        }
        return false;
    }

    private void search(Object result) {
        for (Object value = result; value != null && visits < MAX_VISITS; value = open.poll()) {
            try {
                visitPartsOf(value);
            } catch (ConcurrentModificationException | NoSuchElementException changed) {
                // The search runs beside later commands, and can say nothing about a collection that they change.
            }
        }
    }

    private void visitPartsOf(Object value) {
        if (value instanceof Record) {
            final RecordParts parts = RecordParts.of(value.getClass());
            for (int at = 0; at < parts.count(); at++) {
                visit(parts.get(value, at));
            }
        } else if (value instanceof Optional<?> optional) {
            visit(optional.orElse(null));
        } else if (value instanceof Object[] all) {
            visitFirst(Arrays.asList(all), this::visit);
        } else if (JdkCollections.kindOf(value) != Kind.FOREIGN) {
            visitJdkContainer(value);
        }
    }

    private void visitJdkContainer(Object container) {
        if (container instanceof Map.Entry<?, ?> entry) {
            visitEntry(entry);
            return;
        }
        final Object backing = Mutability.backingOf(container);
        if (JdkCollections.kindOf(backing) == Kind.FOREIGN) {
            visit(backing);
        } else if (container instanceof Map<?, ?> map) {
            visitFirst(map.entrySet(), this::visitEntry);
        } else {
            visitFirst((Collection<?>) container, this::visit);
        }
    }

    private static <E extends @Nullable Object> void visitFirst(Collection<E> all, Consumer<? super E> visitor) {
        final Iterator<E> elements = all.iterator();
        for (int count = 0; count < MAX_ELEMENTS && elements.hasNext(); count++) {
            visitor.accept(elements.next());
        }
    }

    private void visitEntry(Map.Entry<?, ?> entry) {
        visit(entry.getKey());
        visit(entry.getValue());
    }

    private void visit(@Nullable Object value) {
        visits++;
        if (value != null && MAY_HOLD_MAP.get(value.getClass()) && seen.add(value)) {
            if (LiveMaps.isLive(value)) {
                throw LiveMaps.refusal(place + " holds");
            }
            refuseQueue(place, " holds", value);
            open.add(value);
        }
    }
}
