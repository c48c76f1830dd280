package io.balsa.typed;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.Converter;
import org.jspecify.annotations.Nullable;

/** Lets Jackson read a {@link Persistent} collection from the former form, by way of its plain counterpart. */
final class FormerPersistents extends Deserializers.Base {
    @Override
    public @Nullable JsonDeserializer<?> findMapDeserializer(MapType type, DeserializationConfig config,
                                                             BeanDescription description, KeyDeserializer keys,
                                                             TypeDeserializer types, JsonDeserializer<?> values) {
        return readerOf(type);
    }

    @Override
    public @Nullable JsonDeserializer<?> findCollectionDeserializer(CollectionType type, DeserializationConfig config,
                                                                    BeanDescription description, TypeDeserializer types,
                                                                    JsonDeserializer<?> elements) {
        return readerOf(type);
    }

    /** Returns the deserializer of a {@link Persistent} collection, or null to leave any other type to Jackson. */
    private static @Nullable JsonDeserializer<?> readerOf(JavaType type) {
        final Persistent kind = Persistent.of(type);
        return kind == null ? null : new StdDelegatingDeserializer<>(new FromPlain(kind, type));
    }

    /** Converts the unsorted map or list that Jackson has read into the persistent collection {@code declared}. */
    private record FromPlain(Persistent kind, JavaType declared) implements Converter<Object, Object> {
        @Override
        public Object convert(Object plain) {
            return kind.from(switch (kind) {
                case MAP -> sorted((Map<?, ?>) plain);
                case SET -> sorted((List<?>) plain);
                case LIST -> plain;
            });
        }

        private Object sorted(Map<?, ?> stored) {
            final Map<?, ?> all = new TreeMap<>(stored);
            requireAll(all.size(), stored.size());
            return all;
        }

        private Object sorted(List<?> stored) {
            if (stored.contains(null)) {
                throw new IllegalArgumentException(name() + " holds null, which has no order; keep the former"
                    + " collection");
            }
            final Set<?> all = new TreeSet<>(stored);
            requireAll(all.size(), stored.size());
            return all;
        }

        private void requireAll(int kept, int stored) {
            if (kept < stored) {
                throw Persistent.collision(name());
            }
        }

        private String name() {
            return "the " + declared.getRawClass().getSimpleName();
        }

        @Override
        public JavaType getInputType(TypeFactory factory) {
            // Unsorted, since Jackson would merge what compares as equal.
            return kind == Persistent.MAP
                ? factory.constructMapType(LinkedHashMap.class, declared.getKeyType(), declared.getContentType())
                : factory.constructCollectionType(List.class, declared.getContentType());
        }

        @Override
        public JavaType getOutputType(TypeFactory factory) {
            return declared;
        }
    }
}
