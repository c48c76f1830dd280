package io.balsa.typed;

import java.util.function.BiFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;

/** Stores a record as a map from names to components, without those that have their {@link Shape#absent} value. */
final class RecordShape implements Shape {
    private static final int ATTEMPTS = 20;

    private final RecordParts parts;
    private final Shape[] shapes;
    private final StoredNames names;

    /** Leaves the shapes of the components to {@link #define}, since they may contain this one. */
    RecordShape(Class<?> type) {
        parts = RecordParts.of(type);
        shapes = new Shape[parts.count()];
        names = new StoredNames(type, "component", IntStream.range(0, shapes.length)
            .mapToObj(place -> new StoredNames.Member(parts.component(place).getName(), parts.carriers(place)))
            .toList());
    }

    void define(int place, Shape shape) {
        shapes[place] = shape;
    }

    @Override
    public void writePresent(Object record, CborOutput out) {
        out.begin(Cbor.OPEN_MAP);
        for (int place = 0; place < shapes.length; place++) {
            final Object value = parts.get(record, place);
            if (value != null && !value.equals(shapes[place].absent())) {
                names.write(place, out);
                shapes[place].writePresent(value, out);
            }
        }
        out.end();
        if (out.checksConstructors()) {
            try {
                requireSame(record, Shape::view);
            } catch (IllegalArgumentException e) { // the constructor may sort or clean a collection in place
                requireSame(record, Shape::copy);
            }
        }
    }

    /**
     * Calls the constructor as every reader does. It must accept the components and leave them as they are.
     *
     * @param shield keeps the constructor from changing a collection that belongs to the program
     */
    private void requireSame(Object record, BiFunction<Shape, Object, Object> shield) {
        final @Nullable Object[] values = new Object[shapes.length];
        for (int place = 0; place < shapes.length; place++) {
            final Object value = parts.get(record, place);
            values[place] = value == null ? shapes[place].absent() : shield.apply(shapes[place], value);
        }
        final Object remade = parts.make(values);
        for (int place = 0; place < shapes.length; place++) {
            if (Differences.first(parts.get(record, place), parts.get(remade, place), "") != null) {
                throw new IllegalArgumentException(parts.name(place) + " would not come back equal, since the"
                    + " constructor changes it at each reading; make that change in a factory method");
            }
        }
    }

    @Override
    public Object readPresent(CborInput in) {
        final @Nullable Object[] values = new Object[shapes.length];
        for (int place = 0; place < shapes.length; place++) {
            values[place] = shapes[place].absent();
        }
        in.begin(Cbor.OPEN_MAP);
        while (in.hasNext()) {
            final int place = names.read(in);
            values[place] = shapes[place].read(in);
        }
        return parts.make(values);
    }

    @Override
    public @Nullable Object sample(RandomGenerator random, int room) {
        for (int attempt = 0; attempt < ATTEMPTS && room >= 0; attempt++) {
            final @Nullable Object[] values = new Object[shapes.length];
            for (int place = 0; place < shapes.length; place++) {
                values[place] = shapes[place].sampleOrNull(random, room - 1);
            }
            try {
                return parts.make(values);
            } catch (IllegalArgumentException refused) {
                // a caller could not make this record either
            }
        }
        return null;
    }
}
