package io.balsa.typed.internal.codec;

import java.lang.reflect.Array;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.balsa.typed.internal.codec.JdkCollections.Kind;
import org.jspecify.annotations.Nullable;

/** Tells which parts of one declared type, and which of its values, later commands can change. Is thread-safe. */
public final class Mutability {
    /** A wrapper of up to so many elements is copied sooner than {@link JdkCollections#behind} looks into it. */
    private static final int MAX_UNOPENED_SIZE = 32;

    /** The shapes that declare an array, or a map or collection that may be mutable, at any depth. */
    private final Set<Shape> mutable = Collections.newSetFromMap(new IdentityHashMap<>());

    public Mutability(Shape root) {
        final Map<Shape, List<Shape>> all = new IdentityHashMap<>();
        collect(root, all);
        int known;
        do { // a type may be recursive
            known = mutable.size();
            all.forEach((shape, within) -> {
                if (isMutableItself(shape) || within.stream().anyMatch(mutable::contains)) {
                    mutable.add(shape);
                }
            });
        } while (mutable.size() > known);
    }

    private static void collect(Shape shape, Map<Shape, List<Shape>> all) {
        if (!all.containsKey(shape)) {
            final List<Shape> within = shapesIn(shape);
            all.put(shape, within);
            within.forEach(part -> collect(part, all));
        }
    }

    private static List<Shape> shapesIn(Shape shape) {
        return switch (shape) {
            case OptionalShape optional -> List.of(optional.content());
            case ArrayShape array -> List.of(array.element());
            case CollectionShape all -> List.of(all.element());
            case MapShape map -> List.of(map.keys(), map.values());
            case PersistentShape persistent -> shapesIn(persistent.plain());
            default -> shape.parts().stream().flatMap(part -> part.shape().stream()).toList();
        };
    }

    private static boolean isMutableItself(Shape shape) {
        return shape instanceof ArrayShape || shape instanceof CollectionShape || shape instanceof MapShape
            || (shape instanceof Scalar<?> scalar && scalar.type() == byte[].class);
    }

    /** Returns whether a value of {@code shape}, which is the root or lies within it, can hold something mutable. */
    public boolean mayChange(Shape shape) {
        return mutable.contains(shape);
    }

    /**
     * Returns whether {@code value} is or holds an array, or a mutable map or collection of the JDK, also behind an
     * unmodifiable view. It looks into records, optionals and the JDK's immutable collections. Frozen, persistent and
     * a program's own collections count as unchanging, with all that they hold.
     *
     * @param shape is the root or lies within it
     * @throws IllegalArgumentException if it meets a value that is nested too deep
     */
    public boolean canChange(Shape shape, @Nullable Object value) {
        return canChange(shape, value, 0);
    }

    /** {@code depth} counts the records and containers around {@code value}. */
    boolean canChange(Shape shape, @Nullable Object value, int depth) {
        if (value == null || !mayChange(shape)) {
            return false;
        }
        if (depth > Cbor.MAX_DEPTH) {
            throw Cbor.tooDeep();
        }
        return switch (shape) {
            case RecordShape record -> hasChangingComponent(record, value, depth + 1);
            case SealedShape sealed -> canChange(sealed.shapeOf(value), value, depth + 1);
            case OptionalShape optional ->
                !value.equals(optional.absent())
                    && canChange(optional.content(), optional.unwrap().apply(value), depth);
            case CollectionShape all -> kindOf(value) == Kind.IMMUTABLE
                ? hasChanging(all.element(), (Collection<?>) value, depth + 1) : kindOf(value) != Kind.FOREIGN;
            case MapShape map -> kindOf(value) == Kind.IMMUTABLE
                ? hasChanging(map.keys(), ((Map<?, ?>) value).keySet(), depth + 1)
                    || hasChanging(map.values(), ((Map<?, ?>) value).values(), depth + 1)
                : kindOf(value) != Kind.FOREIGN;
            case PersistentShape persistent -> false;
            default -> Array.getLength(value) > 0;
        };
    }

    private boolean hasChangingComponent(RecordShape shape, Object record, int depth) {
        for (int place = 0; place < shape.fields().count(); place++) {
            if (canChange(shape.shapeAt(place), shape.fields().get(record, place), depth)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasChanging(Shape element, Collection<?> all, int depth) {
        if (mayChange(element)) {
            for (final Object one : all) {
                if (canChange(element, one, depth)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A large wrapper of a foreign collection is foreign too, since its copy might not even fit the heap. */
    private static Kind kindOf(Object container) {
        final Kind kind = JdkCollections.kindOf(container);
        return kind == Kind.WRAPPER && JdkCollections.sizeOf(container) > MAX_UNOPENED_SIZE
            && JdkCollections.kindOf(JdkCollections.behind(container)) == Kind.FOREIGN ? Kind.FOREIGN : kind;
    }
}
