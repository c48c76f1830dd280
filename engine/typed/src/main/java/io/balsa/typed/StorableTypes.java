package io.balsa.typed;

import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;

/** Checks that all values of a type come back from their bytes unchanged, and finds the sealed interfaces in it. */
final class StorableTypes {
    private static final Set<Class<?>> KEYS = Set.of(String.class, Integer.class, Long.class, UUID.class);
    private static final Set<Class<?>> OTHER_VALUES = Set.of(Boolean.class, Byte.class, Short.class, Character.class,
        Float.class, Double.class, BigInteger.class, BigDecimal.class, Instant.class, Duration.class, LocalDate.class,
        LocalTime.class, LocalDateTime.class, Void.class);
    private static final Set<Class<?>> CONTAINERS = Set.of(List.class, Set.class, Optional.class);

    private final TypeFactory factory = TypeFactory.defaultInstance();
    private final Set<JavaType> seen = new HashSet<>();
    private final Map<Class<?>, Map<String, Class<?>>> sealed = new LinkedHashMap<>();

    private StorableTypes() {
    }

    /** Returns each sealed interface within the type, with its records by their stored names. */
    static Map<Class<?>, Map<String, Class<?>>> check(JavaType root) {
        final StorableTypes types = new StorableTypes();
        types.visit(root, root.getRawClass().getSimpleName());
        return types.sealed;
    }

    private void visit(JavaType type, String place) {
        final Class<?> raw = type.getRawClass();
        if (!seen.add(type) || raw.isPrimitive() || isKey(raw) || OTHER_VALUES.contains(raw)) {
            return;
        }
        if (raw.isArray() && raw != char[].class || raw == Map.class && isKey(type.getKeyType().getRawClass())) {
            visit(type.getContentType(), place);
        } else if (CONTAINERS.contains(raw)) {
            visit(type.containedTypeOrUnknown(0), place);
        } else if (raw.isRecord()) {
            for (final RecordComponent component : raw.getRecordComponents()) {
                visit(factory.resolveMemberType(component.getGenericType(), type.getBindings()),
                    raw.getSimpleName() + "." + component.getName());
            }
        } else if (raw.isInterface() && raw.isSealed()) {
            final Map<String, Class<?>> records = new TreeMap<>();
            collect(raw, records);
            sealed.put(raw, records);
            records.values().forEach(one -> visit(factory.constructType(one), place));
        } else {
            throw new IllegalArgumentException(place + ": " + type.toCanonical() + " cannot be stored; use records,"
                + " sealed interfaces of records, or the types that RecordCodec lists");
        }
    }

    private static boolean isKey(Class<?> type) {
        return type.isEnum() || KEYS.contains(type);
    }

    private static void collect(Class<?> parent, Map<String, Class<?>> records) {
        for (final Class<?> child : parent.getPermittedSubclasses()) {
            if (child.isInterface() && child.isSealed()) {
                collect(child, records);
            } else if (child.isRecord()) {
                final JsonTypeName named = child.getAnnotation(JsonTypeName.class);
                final Class<?> other = records.put(named == null ? child.getSimpleName() : named.value(), child);
                if (other != null && other != child) {
                    throw new IllegalArgumentException(child.getName() + " and " + other.getName()
                        + " would be stored under one name; rename one, or give it a @JsonTypeName");
                }
            } else {
                throw new IllegalArgumentException(
                    parent.getSimpleName() + " permits " + child.getName() + "; make that a record");
            }
        }
    }
}
