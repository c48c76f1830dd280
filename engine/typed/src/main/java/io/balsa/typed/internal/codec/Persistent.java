package io.balsa.typed.internal.codec;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * Lists the collections of PCollections that can be stored. The hashed ones are left out: their order follows
 * {@code hashCode}, which for an enum differs between JVMs.
 */
public enum Persistent {
    MAP(TreePMap.class, PSortedMap.class, SortedMap.class),
    SET(TreePSet.class, PSortedSet.class, SortedSet.class),
    LIST(TreePVector.class, PVector.class, List.class);

    private final Class<?> tree;
    private final Class<?> contract;
    private final Class<?> plain;

    Persistent(Class<?> tree, Class<?> contract, Class<?> plain) {
        this.tree = tree;
        this.contract = contract;
        this.plain = plain;
    }

    public static @Nullable Persistent of(JavaType type) {
        for (final Persistent kind : values()) {
            if (type.hasRawClass(kind.tree) || type.hasRawClass(kind.contract)) {
                return kind;
            }
        }
        return null;
    }

    /** Returns the type of {@code java.util} that is stored in place of the declared one. */
    JavaType plain(JavaType declared, TypeFactory types) {
        return this == MAP
            ? types.constructParametricType(plain, declared.getKeyType(), declared.getContentType())
            : types.constructParametricType(plain, declared.getContentType());
    }

    /** Returns the persistent collection with the content of {@code value}, which is of the {@link #plain} type. */
    Object from(Object value) {
        return switch (this) {
            case MAP -> TreePMap.fromSortedMap((SortedMap<?, ?>) value);
            case SET -> TreePSet.fromSortedSet((SortedSet<?>) value);
            case LIST -> TreePVector.from((List<?>) value);
        };
    }
}
