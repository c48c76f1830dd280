package io.balsa.typed.internal.codec;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

import io.balsa.typed.internal.codec.Mutability.Cure;
import io.balsa.typed.internal.codec.Mutability.Use;
import org.jspecify.annotations.Nullable;

/**
 * Copies the parts of a state or a reply that {@linkplain Mutability later commands can change}, so that
 * another thread may use it. The copy shares all other parts, and has its origin's bytes, marks and digest.
 */
public final class StableCopy {
    /** Estimates the heap of a component, or of an element of a list or an array. */
    private static final int SLOT_BYTES = 8;
    /** Estimates the heap of an empty container, or of an entry of a set or a map. */
    private static final int NODE_BYTES = 40;

    static { // commands wait for the first copy too, so it must find its code loaded and linked
        final Shape grid = new CollectionShape("", List.class,
            new ArrayShape(long.class, Objects.requireNonNull(Scalars.of(long.class))), ArrayList::new);
        final Object sample = new ArrayList<>(List.of(new long[1]));
        Differences.first(sample, new StableCopy(grid, Use.STATE).of(sample, Long.MAX_VALUE), "");
    }

    private final Shape root;
    private final Mutability mutability;

    public StableCopy(Shape root, Use use) {
        this.root = root;
        mutability = new Mutability(root, use);
    }

    public Mutability mutability() {
        return mutability;
    }

    /**
     * Returns a copy of {@code value}, or the value itself if nothing in it can change.
     *
     * @param maxBytes bounds the estimated heap of the parts that are copied
     * @throws IllegalArgumentException if no equal copy can be made within that bound, as for a cycle, or a constructor
     *     that changes its components. The caller must then walk the value before the next command
     */
    public @Nullable Object of(@Nullable Object value, long maxBytes) {
        try {
            return new Run(maxBytes).copy(root, value, 0);
        } catch (RuntimeException e) { // the program's hashCode and compareTo run here too
            throw new IllegalArgumentException("it cannot be copied: " + e.getMessage(), e);
        }
    }

    private static Object freeze(Object container) {
        return LiveMaps.freeze(Mutability.backingOf(container));
    }

    /** Makes one copy, and counts its heap before it allocates. */
    private final class Run {
        private final Mutability.Search search = mutability.new Search();
        private final long maxBytes;
        private long bytes;

        Run(long maxBytes) {
            this.maxBytes = maxBytes;
        }

        private void charge(long elements, int bytesEach) {
            bytes += NODE_BYTES + elements * bytesEach;
            if (bytes > maxBytes) {
                throw new IllegalArgumentException("its mutable parts take more than " + maxBytes + " bytes of heap;"
                    + " return immutable ones, such as a StateMap's freeze(), or raise SessionLimits.replyBytes");
            }
        }

        private @Nullable Object copy(Shape shape, @Nullable Object value, int depth) {
            return value != null && search.canChange(shape, value, depth) ? copyChanging(shape, value, depth) : value;
        }

        private Object copyChanging(Shape shape, Object value, int depth) {
            return switch (shape) {
                case RecordShape record -> copyRecord(record, value, depth + 1);
                case SealedShape sealed -> copyChanging(sealed.shapeOf(value), value, depth + 1);
                case OptionalShape optional ->
                    optional.wrap().apply(copyChanging(optional.content(), optional.unwrap().apply(value), depth));
                case PersistentShape persistent ->
                    persistent.kind().from(copyChanging(persistent.plain(), value, depth));
                case CollectionShape all -> mutability.cureOf(value) == Cure.FREEZE ? freeze(value)
                    : copyCollection(all, (Collection<?>) value, depth + 1);
                case MapShape map ->
                    mutability.cureOf(value) == Cure.FREEZE ? freeze(value)
                        : copyMap(map, (Map<?, ?>) value, depth + 1);
                case ArrayShape array when value instanceof Object[] all -> copyArray(array, all, depth + 1);
                default -> {
                    charge(Array.getLength(value), value instanceof byte[] ? Byte.BYTES : SLOT_BYTES);
                    yield shape.copy(value);
                }
            };
        }

        private Object copyRecord(RecordShape shape, Object record, int depth) {
            final RecordParts fields = shape.fields();
            charge(fields.count(), SLOT_BYTES);
            final @Nullable Object[] values = new Object[fields.count()];
            for (int place = 0; place < values.length; place++) {
                final Object value = fields.get(record, place);
                values[place] =
                    value == null ? shape.shapeAt(place).absent() : copy(shape.shapeAt(place), value, depth);
            }
            final Object remade = fields.make(values);
            for (int place = 0; place < values.length; place++) {
                final Object kept = fields.get(remade, place);
                // A constructor can change only a collection or an array in place, so another component needs no walk.
                final boolean isImmutable = kept instanceof Record || LiveMaps.entriesOf(kept) != null;
                if (!(isImmutable && kept == values[place])
                    && Differences.first(fields.get(record, place), kept, "") != null) {
                    throw new IllegalArgumentException("the constructor changes " + fields.name(place));
                }
            }
            return remade;
        }

        /** A sorted copy keeps the comparator, and takes linear time unless its elements need copies. */
        @SuppressWarnings("unchecked") // the comparator gets copies of the set's own elements
        private Object copyCollection(CollectionShape shape, Collection<?> all, int depth) {
            charge(all.size(), all instanceof List ? SLOT_BYTES : NODE_BYTES);
            final Collection<@Nullable Object> copies =
                all instanceof SortedSet<?> sorted ? new TreeSet<>((Comparator<Object>) sorted.comparator())
                    : shape.empty(shape.declared() == Collection.class && all instanceof Set);
            if (mutability.mayChange(shape.element())) {
                for (final Object one : all) {
                    copies.add(copy(shape.element(), one, depth));
                }
            } else {
                copies.addAll(all);
            }
            return copies;
        }

        @SuppressWarnings("unchecked") // the comparator gets copies of the map's own keys
        private Object copyMap(MapShape shape, Map<?, ?> map, int depth) {
            charge(map.size(), NODE_BYTES);
            final Map<Object, @Nullable Object> copies = map instanceof SortedMap<?, ?> sorted
                ? new TreeMap<>((Comparator<Object>) sorted.comparator()) : shape.factory().get();
            if (mutability.mayChange(shape.keys())) {
                for (final Map.Entry<?, ?> entry : map.entrySet()) {
                    copies.put(copy(shape.keys(), entry.getKey(), depth), entry.getValue());
                }
            } else {
                copies.putAll(map);
            }
            if (mutability.mayChange(shape.values())) {
                for (final Map.Entry<Object, @Nullable Object> entry : copies.entrySet()) {
                    entry.setValue(copy(shape.values(), entry.getValue(), depth));
                }
            }
            return copies;
        }

        private Object copyArray(ArrayShape shape, @Nullable Object[] all, int depth) {
            charge(all.length, SLOT_BYTES);
            final @Nullable Object[] copies = all.clone();
            for (int at = 0; at < copies.length; at++) {
                copies[at] = copy(shape.element(), all[at], depth);
            }
            return copies;
        }
    }
}
