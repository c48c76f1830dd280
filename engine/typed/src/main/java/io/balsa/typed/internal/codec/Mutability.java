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
import org.pcollections.PCollection;
import org.pcollections.PMap;

/** Tells which parts of one declared type, and which of its values, later commands can change. Is thread-safe. */
public final class Mutability {
    /** A wrapper of up to so many elements is copied sooner than {@link JdkCollections#behind} looks into it. */
    private static final int MAX_UNOPENED_SIZE = 256;
    /** A part with more values than these is searched only once. */
    private static final int MAX_REPEATED_STEPS = 64;

    /** Says what a value is for, which decides how far it is trusted. */
    public enum Use {
        /**
         * A state may be large, and commands wait for its copy. So frozen, persistent and a program's own collections
         * count as unchanging, with all that they hold.
         */
        STATE,
        /** A reply is encoded anyway, and its caller may change it. So only what is immutable counts as unchanging. */
        REPLY
    }

    /** Says how a map or collection becomes one that nobody else can change. */
    enum Cure {
        NONE,
        /** It is immutable, so it needs a copy only if an element does. */
        COPY_FOR_ELEMENTS,
        COPY,
        FREEZE
    }

    /** The shapes that declare an array, or a map or collection that may be mutable, at any depth. */
    private final Set<Shape> mutable = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Use use;

    Mutability(Shape root, Use use) {
        this.use = use;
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

    /** Looks into one value. It remembers large unchanging parts, since a value may name one part very often. */
    final class Search {
        private @Nullable Map<Object, Shape> unchanging;
        /** Counts the visited values. A remembered part counts as one, which keeps {@code unchanging} small. */
        private long steps;

        /**
         * Returns whether {@code value} is or holds an array, or a mutable map or collection of the JDK, also behind an
         * unmodifiable view. It looks into records, optionals and the JDK's immutable collections. {@link Use} says how
         * other collections count.
         *
         * @param shape is the root or lies within it
         * @param depth counts the records and containers around {@code value}
         * @throws IllegalArgumentException if it meets a value that is nested too deep
         */
        @SuppressWarnings("ReferenceEquality") // a shape may be recursive, so its equals need not end
        boolean canChange(Shape shape, @Nullable Object value, int depth) {
            final long before = ++steps;
            if (value == null || !mayChange(shape) || (unchanging != null && unchanging.get(value) == shape)) {
                return false;
            }
            if (depth > Cbor.MAX_DEPTH) {
                throw Cbor.tooDeep();
            }
            final boolean isChanging = switch (shape) {
                case RecordShape record -> hasChangingComponent(record, value, depth + 1);
                case SealedShape sealed -> canChange(sealed.shapeOf(value), value, depth + 1);
                case OptionalShape optional ->
                    !value.equals(optional.absent())
                        && canChange(optional.content(), optional.unwrap().apply(value), depth);
                case CollectionShape all -> canContainerChange(all, value, depth + 1);
                case MapShape map -> canContainerChange(map, value, depth + 1);
                case PersistentShape persistent ->
                    use == Use.REPLY && canContainerChange(persistent.plain(), value, depth + 1);
                default -> Array.getLength(value) > 0;
            };
            if (!isChanging && steps - before > MAX_REPEATED_STEPS) {
                if (unchanging == null) {
                    unchanging = new IdentityHashMap<>();
                }
                unchanging.put(value, shape);
                steps = before;
            }
            return isChanging;
        }

        private boolean canContainerChange(Shape shape, Object container, int depth) {
            return switch (cureOf(container)) {
                case NONE -> false;
                case COPY, FREEZE -> true;
                case COPY_FOR_ELEMENTS -> shape instanceof MapShape map
                    ? hasChanging(map.keys(), ((Map<?, ?>) container).keySet(), depth)
                        || hasChanging(map.values(), ((Map<?, ?>) container).values(), depth)
                    : hasChanging(((CollectionShape) shape).element(), (Collection<?>) container, depth);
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
                final boolean repeatsOne = JdkCollections.repeatsOneElement(backingOf(all));
                for (final Object one : all) {
                    final boolean isChanging = canChange(element, one, depth);
                    if (isChanging || repeatsOne) {
                        return isChanging;
                    }
                }
            }
            return false;
        }
    }

    Cure cureOf(Object container) {
        final Object backing = backingOf(container);
        return switch (JdkCollections.kindOf(backing)) {
            case IMMUTABLE -> Cure.COPY_FOR_ELEMENTS;
            case WRAPPER, MUTABLE -> Cure.COPY;
            case FOREIGN -> use == Use.STATE ? Cure.NONE : cureInReply(backing);
        };
    }

    private static Cure cureInReply(Object foreign) {
        if (LiveMaps.entriesOf(foreign) != null) {
            return LiveMaps.isLive(foreign) ? Cure.FREEZE : Cure.NONE;
        }
        return foreign instanceof PMap || foreign instanceof PCollection || CopyGuard.hasClosed(foreign)
            ? Cure.COPY_FOR_ELEMENTS : Cure.COPY;
    }

    /** Looks behind a large wrapper, since the copy of a frozen map might not even fit the heap. */
    static Object backingOf(Object container) {
        return JdkCollections.kindOf(container) == Kind.WRAPPER && JdkCollections.sizeOf(container) > MAX_UNOPENED_SIZE
            ? JdkCollections.behind(container) : container;
    }
}
