package io.balsa.typed.internal.tree;

import java.lang.invoke.MethodType;
import java.lang.ref.WeakReference;
import java.lang.reflect.Type;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import com.fasterxml.jackson.core.type.TypeReference;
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
import io.balsa.typed.internal.codec.Scalar;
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
    private final @Nullable String arrayRefusal;
    /** Is found at the first use, since the shape of a recursive type is incomplete at first. All threads agree. */
    private @Nullable Boolean hasCollections;
    private @Nullable Boolean isImmutable;

    private EntryType(JavaType type, Shape shape, boolean takesDecodedValues, @Nullable String arrayRefusal) {
        this.type = type;
        this.shape = shape;
        this.takesDecodedValues = takesDecodedValues;
        this.arrayRefusal = arrayRefusal;
        raw = type.getRawClass();
    }

    /**
     * Returns the type of the keys or values of a {@link FrozenMap} that is being read. They have just been decoded, so
     * {@link #write} does not decode them again, which would double the work at each level of nested frozen maps.
     */
    static EntryType ofDecoded(JavaType type, Shape shape) {
        return new EntryType(type, shape, true, null);
    }

    /**
     * Returns the type of a {@link StateMap}'s keys or values.
     *
     * @param frozenShapes as for {@link StorableTypes}
     * @throws IllegalArgumentException that says why such a map cannot hold the type
     */
    public static EntryType of(Class<?> given, Function<MapShape, FrozenShape> frozenShapes) {
        return known(given, () -> {
            Class<?> element = given;
            while (element.isArray()) {
                element = element.getComponentType();
            }
            if (element.getTypeParameters().length > 0) {
                throw new IllegalArgumentException("StateMap.of cannot know the type arguments of "
                    + element.getSimpleName() + "; declare a record around it, as in record Tags(List<String> all), or"
                    + " use StateMap.ofGeneric for such values");
            }
            return check(MethodType.methodType(given).wrap().returnType(), frozenShapes);
        });
    }

    /** Returns the type of a {@link StateMap}'s values, which may have type arguments. It throws as its overload. */
    public static EntryType of(TypeReference<?> given, Function<MapShape, FrozenShape> frozenShapes) {
        return known(given.getClass(), () -> check(given.getType(), frozenShapes));
    }

    private static EntryType known(Class<?> key, Supplier<EntryType> maker) {
        final WeakReference<EntryType> reference = KNOWN.get(key);
        final EntryType known = reference == null ? null : reference.get();
        if (known != null) {
            return known;
        }
        final EntryType made = maker.get();
        KNOWN.put(key, new WeakReference<>(made));
        return made;
    }

    private static EntryType check(Type given, Function<MapShape, FrozenShape> frozenShapes) {
        final JavaType type = Jackson.types().constructType(given);
        final StorableTypes types = new StorableTypes(type, frozenShapes);
        if (!types.mutablePlaces().isEmpty()) {
            throw new IllegalArgumentException("a StateMap cannot hold " + types.mutablePlaces().getFirst()
                + ": it hands out copies, so a change to that collection would be lost; declare an interface, such as"
                + " List, Set or Map");
        }
        return new EntryType(type, types.shape(), false,
            types.arrays().entrySet().stream().findFirst().map(first -> refusalOf(type, first)).orElse(null));
    }

    /** Words the refusal of an array within {@code type}, given with its place. */
    private static String refusalOf(JavaType type, Map.Entry<String, JavaType> array) {
        final String list = nameOf(array.getValue(), true);
        return "a StateMap's value cannot " + (type.isArrayType() ? "be " + nameOf(type, false)
            : "hold " + array.getKey() + " (" + nameOf(array.getValue(), false) + ")")
            + ": the map hands out copies, so a change to that array would be lost; "
            + (type.isArrayType() ? "use StateMap.ofGeneric with new TypeReference<" + list + ">() {}"
                : "declare " + list)
            + ", which has the same stored bytes and hash";
    }

    /** Returns a type as a source spells it. With {@code asLists}, lists replace the arrays that a value refuses. */
    private static String nameOf(JavaType type, boolean asLists) {
        if (asLists && type.isArrayType() && !type.hasRawClass(byte[].class)) {
            return "List<" + nameOf(type.getContentType(), true) + ">";
        }
        if (type.isArrayType()) {
            return nameOf(type.getContentType(), false) + "[]";
        }
        final Class<?> raw = asLists ? MethodType.methodType(type.getRawClass()).wrap().returnType()
            : type.getRawClass();
        return raw.getSimpleName() + (type.getBindings().isEmpty() ? "" : type.getBindings().getTypeParameters()
            .stream().map(argument -> nameOf(argument, asLists)).collect(Collectors.joining(", ", "<", ">")));
    }

    /**
     * Returns this type, or throws {@code IllegalArgumentException} if it holds an array other than {@code byte[]}. An
     * array cannot be made unmodifiable. Keys may hold one, since nobody expects a change to a key to last.
     */
    public EntryType forValues() {
        if (arrayRefusal != null) {
            throw new IllegalArgumentException(arrayRefusal);
        }
        return this;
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

    /** Returns whether a program cannot change a value that it gets. A constructor may make a collection mutable. */
    boolean isImmutable() {
        Boolean known = isImmutable;
        if (known == null) {
            known = !hasCollections() && !holds(part -> part instanceof ArrayShape
                || (part instanceof Scalar<?> scalar && scalar.type() == byte[].class));
            isImmutable = known;
        }
        return known;
    }

    /**
     * Returns whether a value can hold a collection that needs a guard. A frozen map needs none: it is immutable, and
     * has already decoded what it holds.
     */
    private boolean hasCollections() {
        Boolean known = hasCollections;
        if (known == null) {
            known = holds(
                part -> part instanceof CollectionShape || part instanceof MapShape || part instanceof PersistentShape);
            hasCollections = known;
        }
        return known;
    }

    private boolean holds(Predicate<Shape> isSought) {
        return holds(shape, isSought, Collections.newSetFromMap(new IdentityHashMap<>()));
    }

    private static boolean holds(Shape shape, Predicate<Shape> isSought, Set<Shape> seen) {
        return isSought.test(shape) || switch (shape) {
            case ArrayShape array -> holds(array.element(), isSought, seen);
            case OptionalShape optional -> holds(optional.content(), isSought, seen);
            default -> seen.add(shape) && shape.parts().stream().flatMap(part -> part.shape().stream())
                .anyMatch(inner -> holds(inner, isSought, seen));
        };
    }
}
