package io.balsa.typed.internal.codec;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.balsa.raft.shared.member.EventSource;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.RecordCodec;
import io.balsa.typed.Since;
import io.balsa.typed.StateMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PCollection;
import org.pcollections.PMap;

/**
 * Checks that a type can be stored, makes its {@link Shape}, and notes where the {@linkplain RecordCodec former form}
 * may lose values.
 *
 * <p>A parameter {@code place} names the component for messages, as in {@code Account.pin}. A <i>case</i> is a record
 * or enum that a sealed interface permits.
 */
public final class StorableTypes {
    /** The types of map keys, besides enums, that the former form keeps without loss. */
    private static final Set<Class<?>> FORMER_KEYS = Set.of(String.class, Integer.class, Long.class, UUID.class);
    private static final Map<Class<?>, Class<?>> OPTIONAL_NUMBERS =
        Map.of(OptionalInt.class, int.class, OptionalLong.class, long.class, OptionalDouble.class, double.class);
    /** A linked list is the one deque that has equals and takes null. */
    private static final Map<Class<?>, Supplier<Collection<@Nullable Object>>> COLLECTIONS = Map.of(
        Collection.class, ArrayList::new, List.class, ArrayList::new, ArrayList.class, ArrayList::new,
        Deque.class, LinkedList::new, Set.class, LinkedHashSet::new, SequencedSet.class, LinkedHashSet::new,
        LinkedHashSet.class, LinkedHashSet::new, SortedSet.class, TreeSet::new, NavigableSet.class, TreeSet::new,
        TreeSet.class, TreeSet::new);
    private static final Map<Class<?>, Supplier<Map<Object, @Nullable Object>>> MAPS = Map.of(
        Map.class, LinkedHashMap::new, SequencedMap.class, LinkedHashMap::new, LinkedHashMap.class, LinkedHashMap::new,
        SortedMap.class, TreeMap::new, NavigableMap.class, TreeMap::new, TreeMap.class, TreeMap::new);

    private final TypeFactory types = Jackson.types();
    /** The shapes of records and sealed interfaces. Each is entered before its parts, so a type may be recursive. */
    private final Map<JavaType, Shape> named = new HashMap<>();
    private final Map<Class<?>, Map<String, Class<?>>> sealed = new LinkedHashMap<>();
    private final Set<String> doubts = new LinkedHashSet<>();
    private final Set<String> losses = new LinkedHashSet<>();
    private final List<String> mutablePlaces = new ArrayList<>();
    private final Map<String, JavaType> arrays = new LinkedHashMap<>();
    private final Set<String> aliasedNames = new LinkedHashSet<>();
    private final Function<MapShape, ? extends Shape> frozenShapes;
    private final Shape root;
    private boolean isAnnotated;
    private Mark latestMark = Mark.NONE;

    /**
     * Checks a type.
     *
     * @param frozenShapes makes the shape of a {@link FrozenMap} from that of a sorted map with its types
     * @throws IllegalArgumentException that names the component whose type cannot be stored
     */
    public StorableTypes(JavaType type, Function<MapShape, ? extends Shape> frozenShapes) {
        this.frozenShapes = frozenShapes;
        root = shapeOf(type, type.getRawClass().getSimpleName());
    }

    public Shape shape() {
        return root;
    }

    /** Returns the shapes of the records within the type. */
    public List<RecordShape> records() {
        return named.values().stream().filter(RecordShape.class::isInstance).map(RecordShape.class::cast).toList();
    }

    /** Returns each sealed interface within the type, with its records and enums by their stored names. */
    public Map<Class<?>, Map<String, Class<?>>> sealed() {
        return sealed;
    }

    /** Returns the places whose annotation or type may lose values in the former form, each with the reason. */
    public List<String> doubts() {
        return List.copyOf(doubts);
    }

    /** Returns the components that an annotation can drop or alter in the former form, each with the annotation. */
    public List<String> losses() {
        return List.copyOf(losses);
    }

    /** Returns the places that declare a mutable class of collections or maps, each with that class. */
    public List<String> mutablePlaces() {
        return mutablePlaces;
    }

    /** Returns the places that declare an array other than {@code byte[]}, each with its outermost such array. */
    public Map<String, JavaType> arrays() {
        return arrays;
    }

    /** Returns the stored names within the type that have an alias. */
    public Set<String> aliasedNames() {
        return aliasedNames;
    }

    /** Returns whether an annotation makes Jackson do more than rename. */
    public boolean isAnnotated() {
        return isAnnotated;
    }

    /** Returns the latest {@link Since} within the type. */
    public Mark latestMark() {
        return latestMark;
    }

    private Shape shapeOf(JavaType type, String place) {
        final Class<?> raw = type.getRawClass();
        final Shape scalar = Scalars.of(raw);
        if (scalar != null) {
            doubtUnless(Scalars.isFormer(raw), type, place);
            return scalar;
        }
        if (raw.isArray()) {
            doubtUnless(raw != char[].class, type, place);
            arrays.putIfAbsent(place, type);
            return new ArrayShape(raw.getComponentType(), shapeOf(type.getContentType(), place));
        }
        if (raw == Optional.class || OPTIONAL_NUMBERS.containsKey(raw)) {
            final JavaType content = raw == Optional.class ? type.containedTypeOrUnknown(0)
                : types.constructType(OPTIONAL_NUMBERS.get(raw));
            doubtUnless(raw == Optional.class && !content.hasRawClass(Optional.class), type, place);
            return OptionalShape.of(raw, shapeOf(content, place));
        }
        if (COLLECTIONS.containsKey(raw) || raw == EnumSet.class) {
            return collection(type, place, raw == List.class || raw == Set.class);
        }
        if (MAPS.containsKey(raw) || raw == EnumMap.class) {
            return map(type, place, raw == Map.class);
        }
        if (raw == FrozenMap.class) {
            return frozenShapes.apply(map(Persistent.MAP.plain(type, types), place, true));
        }
        final Persistent kind = Persistent.of(type);
        if (kind != null) {
            final JavaType plain = kind.plain(type, types);
            return new PersistentShape(kind,
                kind == Persistent.MAP ? map(plain, place, true) : collection(plain, place, true));
        }
        return named.containsKey(type) ? named.get(type) : declared(type, place);
    }

    private Shape declared(JavaType type, String place) {
        final Class<?> raw = type.getRawClass();
        if (PMap.class.isAssignableFrom(raw) || PCollection.class.isAssignableFrom(raw)) {
            throw new IllegalArgumentException(place + ": " + type.toCanonical() + " cannot be stored; declare a"
                + " TreePMap, TreePSet or TreePVector");
        }
        if (!raw.isEnum() && !raw.isRecord() && !(raw.isInterface() && raw.isSealed())) {
            throw new IllegalArgumentException(place + ": " + type.toCanonical() + " cannot be stored; "
                + adviceFor(raw));
        }
        isAnnotated |= doubts.addAll(JsonAnnotations.on(raw));
        final Shape shape = raw.isEnum() ? new EnumShape(raw) : raw.isRecord() ? record(type) : choice(type, place);
        latestMark = latestMark.orLater(shape.latestMark());
        aliasedNames.addAll(shape.aliasedNames());
        return shape;
    }

    private static String adviceFor(Class<?> refused) {
        if (refused == StateMap.class) {
            return "declare a FrozenMap, and return the map's freeze()";
        }
        if (EventSource.class.isAssignableFrom(refused)) {
            return "declare a FrozenQueue, and return the queue's freeze()";
        }
        if (Map.class.isAssignableFrom(refused)) {
            return "declare a Map or SortedMap";
        }
        if (Collection.class.isAssignableFrom(refused)) {
            return "declare a List, Set, SortedSet or Deque";
        }
        return "use records, sealed interfaces of records, or the types that RecordCodec lists" + kotlinAdvice(refused);
    }

    private Shape record(JavaType type) {
        final RecordShape shape = new RecordShape(type.getRawClass());
        named.put(type, shape);
        losses.addAll(LossyAnnotations.on(type.getRawClass()));
        final RecordParts parts = RecordParts.of(type.getRawClass());
        for (int place = 0; place < parts.count(); place++) {
            shape.define(place, shapeOf(
                types.resolveMemberType(parts.component(place).getGenericType(), type.getBindings()),
                parts.name(place)));
        }
        return shape;
    }

    private Shape choice(JavaType type, String place) {
        final Map<String, Class<?>> byName = new TreeMap<>();
        collect(type.getRawClass(), byName);
        sealed.put(type.getRawClass(), byName);
        final List<Class<?>> cases = List.copyOf(byName.values());
        final SealedShape shape = new SealedShape(type.getRawClass(), cases);
        named.put(type, shape);
        for (int i = 0; i < cases.size(); i++) {
            doubtUnless(cases.get(i).isRecord() && cases.get(i).getTypeParameters().length == 0, type, place);
            shape.define(i, shapeOf(caseOf(type, cases.get(i)), place));
        }
        return shape;
    }

    /**
     * Returns the type of the case {@code child}, with the type arguments that follow from its interface
     * {@code parent}. If none follow, or they do not fit {@code child}, its type parameters keep their bounds.
     */
    private JavaType caseOf(JavaType parent, Class<?> child) {
        final JavaType bounded = types.constructType(child);
        if (child.getTypeParameters().length == 0 || parent.getBindings().isEmpty()) {
            return bounded;
        }
        try {
            final JavaType bound = types.constructSpecializedType(parent, child);
            return bound.getBindings().getTypeParameters().stream().allMatch(JavaType::isJavaLangObject) ? bounded
                : bound;
        } catch (IllegalArgumentException otherArguments) { // such a case is never a value of this parent
            return bounded;
        }
    }

    private static void collect(Class<?> parent, Map<String, Class<?>> cases) {
        for (final Class<?> child : parent.getPermittedSubclasses()) {
            if (child.isInterface() && child.isSealed()) {
                collect(child, cases);
            } else if (child.isRecord() || child.isEnum()) {
                final Class<?> other =
                    cases.put(new StoredNames.Member(child.getSimpleName(), List.of(child)).stored(), child);
                if (other != null && other != child) {
                    throw new IllegalArgumentException(child.getName() + " and " + other.getName()
                        + " would be stored under one name; rename one, or give it a @JsonTypeName");
                }
            } else {
                throw new IllegalArgumentException(parent.getSimpleName() + " permits " + child.getName()
                    + "; make that a record or an enum" + kotlinAdvice(child));
            }
        }
    }

    /** Returns the end of a refusal for a class that Kotlin's compiler has marked, and "" for any other. */
    private static String kotlinAdvice(Class<?> refused) {
        return Stream.of(refused.getAnnotations())
            .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"))
                ? ". In Kotlin, a record is a data class with @JvmRecord" : "";
    }

    /** {@code isFormer} says whether the former form keeps this kind of collection. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // the shape of the elements makes only constants of this enum
    private Shape collection(JavaType type, String place, boolean isFormer) {
        final Class<?> raw = type.getRawClass();
        final Class element = type.getContentType().getRawClass();
        doubtUnless(isFormer, type, place);
        noteIfMutable(raw, place);
        requireOrder(SortedSet.class.isAssignableFrom(raw), type.getContentType(), place);
        return new CollectionShape(place, raw, shapeOf(type.getContentType(), place),
            COLLECTIONS.getOrDefault(raw, () -> EnumSet.noneOf(element)));
    }

    /** {@code isFormer} says whether the former form keeps this kind of map. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // the shape of the keys makes only constants of this enum
    private MapShape map(JavaType type, String place, boolean isFormer) {
        final Class<?> raw = type.getRawClass();
        final Class key = type.getKeyType().getRawClass();
        doubtUnless(isFormer && (key.isEnum() || FORMER_KEYS.contains(key)), type, place);
        noteIfMutable(raw, place);
        requireOrder(SortedMap.class.isAssignableFrom(raw), type.getKeyType(), place);
        return new MapShape(place, type, shapeOf(type.getKeyType(), place), shapeOf(type.getContentType(), place),
            MAPS.getOrDefault(raw, () -> new EnumMap(key)));
    }

    private static void requireOrder(boolean isSorted, JavaType key, String place) {
        if (isSorted && !key.isTypeOrSubTypeOf(Comparable.class)) {
            throw new IllegalArgumentException(place + ": " + key.toCanonical() + " has no natural order, and a"
                + " comparator cannot be stored; implement Comparable, or declare a Map or Set");
        }
    }

    private void noteIfMutable(Class<?> declared, String place) {
        if (!declared.isInterface()) {
            mutablePlaces.add(place + " (" + declared.getSimpleName() + ")");
        }
    }

    private void doubtUnless(boolean isKept, JavaType type, String place) {
        if (!isKept) {
            doubts.add(place + " (" + type.getRawClass().getSimpleName() + ")");
        }
    }
}
