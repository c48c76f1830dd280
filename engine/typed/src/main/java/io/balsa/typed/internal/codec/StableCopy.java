package io.balsa.typed.internal.codec;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;

import org.jspecify.annotations.Nullable;

/**
 * Copies the parts of a state that {@linkplain Mutability#canChange later commands can change}, so that another thread
 * may write or digest it. The copy shares all other parts, and has the bytes, the marks and the digest of the state.
 */
public final class StableCopy {
    static { // commands wait for the first copy too, so it must find its code loaded and linked
        final Shape grid = new CollectionShape("", List.class,
            new ArrayShape(long.class, Objects.requireNonNull(Scalars.of(long.class))), ArrayList::new);
        final Object sample = new ArrayList<>(List.of(new long[1]));
        Differences.first(sample, new StableCopy(grid).of(sample), "");
    }

    private final Shape root;
    private final Mutability mutability;

    public StableCopy(Shape root) {
        this.root = root;
        mutability = new Mutability(root);
    }

    public Mutability mutability() {
        return mutability;
    }

    /**
     * Returns a copy of {@code value}, or the value itself if nothing in it can change.
     *
     * @throws IllegalArgumentException if no equal copy can be made. The caller must then walk the value before the
     *     next command. Such a value has only the former form, or cannot be stored
     */
    public @Nullable Object of(@Nullable Object value) {
        LiveMaps.beginSnapshot();
        try {
            return copy(root, value, 0);
        } catch (RuntimeException e) { // the program's hashCode and compareTo run here too
            throw new IllegalArgumentException("it cannot be copied: " + e.getMessage(), e);
        } finally {
            LiveMaps.endSnapshot();
        }
    }

    private @Nullable Object copy(Shape shape, @Nullable Object value, int depth) {
        return value != null && mutability.canChange(shape, value, depth) ? copyChanging(shape, value, depth) : value;
    }

    private Object copyChanging(Shape shape, Object value, int depth) {
        return switch (shape) {
            case RecordShape record -> copyRecord(record, value, depth + 1);
            case SealedShape sealed -> copyChanging(sealed.shapeOf(value), value, depth + 1);
            case OptionalShape optional ->
                optional.wrap().apply(copyChanging(optional.content(), optional.unwrap().apply(value), depth));
            case CollectionShape all -> copyCollection(all, (Collection<?>) value, depth + 1);
            case MapShape map -> copyMap(map, (Map<?, ?>) value, depth + 1);
            case ArrayShape array when value instanceof Object[] all -> copyArray(array, all, depth + 1);
            default -> shape.copy(value);
        };
    }

    private Object copyRecord(RecordShape shape, Object record, int depth) {
        final RecordParts fields = shape.fields();
        final @Nullable Object[] values = new Object[fields.count()];
        for (int place = 0; place < values.length; place++) {
            final Object value = fields.get(record, place);
            values[place] = value == null ? shape.shapeAt(place).absent() : copy(shape.shapeAt(place), value, depth);
        }
        final Object remade = fields.make(values);
        shape.requireSameComponents(record, remade);
        return remade;
    }

    private Object copyCollection(CollectionShape shape, Collection<?> all, int depth) {
        if (SortedSet.class.isAssignableFrom(shape.declared())) {
            CollectionShape.requireNaturalOrder(shape.place(), ((SortedSet<?>) all).comparator());
        }
        if (!mutability.mayChange(shape.element())) {
            return shape.copy(all);
        }
        final Collection<@Nullable Object> copies =
            shape.empty(shape.declared() == Collection.class && all instanceof Set);
        for (final Object one : all) {
            copies.add(copy(shape.element(), one, depth));
        }
        return copies;
    }

    private Object copyMap(MapShape shape, Map<?, ?> map, int depth) {
        if (SortedMap.class.isAssignableFrom(shape.type().getRawClass())) {
            CollectionShape.requireNaturalOrder(shape.place(), ((SortedMap<?, ?>) map).comparator());
        }
        final Map<Object, @Nullable Object> copies = shape.factory().get();
        if (mutability.mayChange(shape.keys())) {
            for (final Map.Entry<?, ?> entry : map.entrySet()) {
                copies.put(copy(shape.keys(), entry.getKey(), depth), entry.getValue());
            }
        } else {
            copies.putAll(map); // takes linear time for a sorted map too
        }
        if (mutability.mayChange(shape.values())) {
            for (final Map.Entry<Object, @Nullable Object> entry : copies.entrySet()) {
                entry.setValue(copy(shape.values(), entry.getValue(), depth));
            }
        }
        return copies;
    }

    private Object copyArray(ArrayShape shape, @Nullable Object[] all, int depth) {
        final @Nullable Object[] copies = all.clone();
        for (int at = 0; at < copies.length; at++) {
            copies[at] = copy(shape.element(), all[at], depth);
        }
        return copies;
    }
}
