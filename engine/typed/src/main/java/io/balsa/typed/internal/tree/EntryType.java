package io.balsa.typed.internal.tree;

import java.lang.invoke.MethodType;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;

import com.fasterxml.jackson.databind.JavaType;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.StateMap;
import io.balsa.typed.internal.codec.ArrayShape;
import io.balsa.typed.internal.codec.CborInput;
import io.balsa.typed.internal.codec.CborOutput;
import io.balsa.typed.internal.codec.CollectionShape;
import io.balsa.typed.internal.codec.CopyGuard;
import io.balsa.typed.internal.codec.Jackson;
import io.balsa.typed.internal.codec.MapShape;
import io.balsa.typed.internal.codec.OptionalShape;
import io.balsa.typed.internal.codec.PersistentShape;
import io.balsa.typed.internal.codec.Shape;
import io.balsa.typed.internal.codec.StorableTypes;
import org.jspecify.annotations.Nullable;

/** Writes and reads the keys or the values of a {@link PageTree}. Safe for use by many threads. */
public final class EntryType {
    /** Lets the maps of a host's groups share their shapes. Both sides are weak, so that no class loader leaks. */
    private static final Map<Class<?>, WeakReference<EntryType>> KNOWN =
        Collections.synchronizedMap(new WeakHashMap<>());

    private final JavaType type;
    private final Class<?> raw;
    private final Shape shape;
    private final boolean takesDecodedValues;
    /** Is found at the first use, since the shape of a recursive type is incomplete at first. All threads agree. */
    private @Nullable Boolean hasCollections;

    private EntryType(JavaType type, Shape shape, boolean takesDecodedValues) {
        this.type = type;
        this.shape = shape;
        this.takesDecodedValues = takesDecodedValues;
        raw = type.getRawClass();
    }

    /**
     * Returns the type of the keys or values of a {@link FrozenMap} that is being read. They have just been decoded, so
     * {@link #write} does not decode them again, which would double the work at each level of nested frozen maps.
     */
    static EntryType ofDecoded(JavaType type, Shape shape) {
        return new EntryType(type, shape, true);
    }

    /**
     * Returns the type of a {@link StateMap}'s keys or values.
     *
     * @param frozenShapes as for {@link StorableTypes}
     * @throws IllegalArgumentException that says why such a map cannot hold the type
     */
    public static EntryType of(Class<?> given, Function<MapShape, FrozenShape> frozenShapes) {
        final WeakReference<EntryType> reference = KNOWN.get(given);
        final EntryType known = reference == null ? null : reference.get();
        if (known != null) {
            return known;
        }
        final EntryType made = check(MethodType.methodType(given).wrap().returnType(), frozenShapes);
        KNOWN.put(given, new WeakReference<>(made));
        return made;
    }

    private static EntryType check(Class<?> raw, Function<MapShape, FrozenShape> frozenShapes) {
        Class<?> element = raw;
        while (element.isArray()) {
            element = element.getComponentType();
        }
        if (element.getTypeParameters().length > 0) {
            throw new IllegalArgumentException("a StateMap cannot hold the generic class " + element.getSimpleName()
                + ", whose type arguments it cannot know; declare a record around it, as in"
                + " record Tags(List<String> all)");
        }
        final JavaType type = Jackson.types().constructType(raw);
        final StorableTypes types = new StorableTypes(type, frozenShapes);
        if (!types.mutablePlaces().isEmpty()) {
            throw new IllegalArgumentException("a StateMap cannot hold " + types.mutablePlaces().getFirst()
                + ": it hands out copies, so a change to that collection would be lost; declare an interface, such as"
                + " List, Set or Map");
        }
        return new EntryType(type, types.shape(), false);
    }

    public JavaType type() {
        return type;
    }

    public Class<?> raw() {
        return raw;
    }

    Shape shape() {
        return shape;
    }

    /** Decodes the value at {@code from}. A caller may get the result, so its collections are unmodifiable. */
    Object read(byte[] bytes, int from) {
        final CborInput in = new CborInput().wrap(bytes, from, bytes.length - from);
        if (!hasCollections()) {
            return shape.readPresent(in);
        }
        final CopyGuard guard = new CopyGuard();
        in.guardBy(guard);
        final Object value = shape.readPresent(in);
        guard.close();
        return value;
    }

    /**
     * Appends {@code value} to {@code out}, and returns it as {@link #read} will. That can differ from {@code value},
     * even in its digest: elements that a set told apart only by their identity become one.
     */
    Object write(Object value, CborOutput out) {
        final int from = out.length();
        shape.writePresent(raw.cast(value), out);
        return !takesDecodedValues && hasCollections() ? read(out.buffer(), from) : value;
    }

    private boolean hasCollections() {
        Boolean known = hasCollections;
        if (known == null) {
            known = hasCollections(shape, Collections.newSetFromMap(new IdentityHashMap<>()));
            hasCollections = known;
        }
        return known;
    }

    /**
     * Returns whether a value can hold a collection that needs a guard. A frozen map needs none: it is immutable, and
     * has already decoded what it holds.
     */
    private static boolean hasCollections(Shape shape, Set<Shape> seen) {
        return switch (shape) {
            case CollectionShape collection -> true;
            case MapShape map -> true;
            case PersistentShape persistent -> true;
            case ArrayShape array -> hasCollections(array.element(), seen);
            case OptionalShape optional -> hasCollections(optional.content(), seen);
            default -> seen.add(shape) && shape.parts().stream().flatMap(part -> part.shape().stream())
                .anyMatch(inner -> hasCollections(inner, seen));
        };
    }
}
