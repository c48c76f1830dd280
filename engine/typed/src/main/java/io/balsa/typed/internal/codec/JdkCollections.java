package io.balsa.typed.internal.codec;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

/** Sorts maps and collections by whether their class lets them change. */
final class JdkCollections {
    // A JDK class retains these values, so they are of a JDK type: one of Balsa's would leak its class loader.
    private static final ClassValue<Integer> KINDS = new ClassValue<>() {
        @Override
        @SuppressWarnings("EnumOrdinal") // it only indexes ALL_KINDS
        protected Integer computeValue(Class<?> type) {
            return classify(type).ordinal();
        }
    };
    private static final Kind[] ALL_KINDS = Kind.values();
    private static final Class<?> COPIES = Collections.nCopies(2, "").getClass();

    enum Kind {
        /** Is made by {@code List.of} or the like, or is its serial proxy. Only its elements can change. */
        IMMUTABLE,
        /** Wraps another one, as the result of {@code Collections.unmodifiableList} does. */
        WRAPPER,
        /** Is any other class of the JDK, or a subclass of one such as {@code LinkedHashMap}. */
        MUTABLE,
        /** Is frozen, persistent, or of a program's own class. */
        FOREIGN
    }

    private JdkCollections() {
    }

    static Kind kindOf(Object container) {
        return ALL_KINDS[KINDS.get(container.getClass())];
    }

    private static Kind classify(Class<?> type) {
        final String name = type.getName();
        if (name.startsWith("java.util.ImmutableCollections$") || name.equals("java.util.CollSer")
            || isOfCollections(name, "Empty", "Singleton", "Copies")) {
            return Kind.IMMUTABLE;
        }
        if (isOfCollections(name, "Unmodifiable", "Synchronized", "Checked")) {
            return Kind.WRAPPER;
        }
        Class<?> base = type;
        while (!base.getName().startsWith("java.")) {
            base = base.getSuperclass();
        }
        final boolean isContainer = Collection.class.isAssignableFrom(base) || Map.class.isAssignableFrom(base);
        return base == type || (isContainer && !Modifier.isAbstract(base.getModifiers())) ? Kind.MUTABLE : Kind.FOREIGN;
    }

    private static boolean isOfCollections(String name, String... beginnings) {
        return Stream.of(beginnings).anyMatch(beginning -> name.startsWith("java.util.Collections$" + beginning));
    }

    /** Returns whether {@code Collections.nCopies} has made it, so that its size says nothing about its heap. */
    static boolean repeatsOneElement(Object container) {
        return COPIES.isInstance(container);
    }

    static int sizeOf(Object container) {
        return container instanceof Map<?, ?> map ? map.size() : ((Collection<?>) container).size();
    }

    /**
     * Returns what lies behind all wrappers around a map or collection, or its serial proxy. It takes a few
     * microseconds. A wrapper that does not tell is returned itself.
     */
    static Object behind(Object wrapper) {
        try (FirstField fields = new FirstField()) {
            fields.writeObject(wrapper);
            return fields.found == null ? wrapper : fields.found;
        } catch (IOException e) {
            return wrapper;
        }
    }

    /** Serializes the wrappers alone, since that is the one way in which the JDK shows their fields. */
    private static final class FirstField extends ObjectOutputStream {
        private @Nullable Object found;

        FirstField() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        @Override
        protected @Nullable Object replaceObject(Object field) {
            if (kindOf(field) == Kind.WRAPPER) {
                return field;
            }
            if (found == null) {
                found = field;
            }
            return null;
        }
    }
}
