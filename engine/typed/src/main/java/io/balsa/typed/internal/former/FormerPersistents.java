package io.balsa.typed.internal.former;

import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.Collections;
import java.util.Iterator;
import java.util.Set;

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
import io.balsa.typed.internal.codec.Persistent;
import io.balsa.typed.internal.codec.PersistentBuilder;
import org.jspecify.annotations.Nullable;

/** Lets Jackson read a {@link Persistent} collection from the former form, into a {@link PersistentBuilder}. */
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
        return kind == null ? null : new StdDelegatingDeserializer<>(new FromSink(kind, type));
    }

    /** Poses as an empty map or collection that Jackson creates and fills, and passes all on to a builder. */
    private interface Sink {
        PersistentBuilder builder();
    }

    private static final class MapSink<K, V> extends AbstractMap<K, V> implements Sink {
        /** Jackson's own maps accept a repeated key, so a command in a log may have one. */
        private final PersistentBuilder builder = new PersistentBuilder(Persistent.MAP, true);

        @Override
        public @Nullable V put(K key, @Nullable V value) {
            builder.put(key, value);
            return null;
        }

        @Override
        public Set<Entry<K, V>> entrySet() {
            return Set.of();
        }

        @Override
        public PersistentBuilder builder() {
            return builder;
        }
    }

    private abstract static class ElementSink<E> extends AbstractCollection<E> implements Sink {
        private final PersistentBuilder builder;

        ElementSink(Persistent kind) {
            builder = new PersistentBuilder(kind, false);
        }

        @Override
        public boolean add(@Nullable E element) {
            builder.add(element);
            return true;
        }

        @Override
        public Iterator<E> iterator() {
            return Collections.emptyIterator();
        }

        @Override
        public int size() {
            return 0;
        }

        @Override
        public PersistentBuilder builder() {
            return builder;
        }
    }

    private static final class SetSink<E> extends ElementSink<E> {
        SetSink() {
            super(Persistent.SET);
        }
    }

    private static final class VectorSink<E> extends ElementSink<E> {
        VectorSink() {
            super(Persistent.LIST);
        }
    }

    /** Converts the sink that Jackson has filled into the persistent collection {@code declared}. */
    private record FromSink(Persistent kind, JavaType declared) implements Converter<Object, Object> {
        @Override
        public Object convert(Object sink) {
            return ((Sink) sink).builder().build("the " + declared.getRawClass().getSimpleName());
        }

        @Override
        public JavaType getInputType(TypeFactory factory) {
            return switch (kind) {
                case MAP -> factory.constructMapType(MapSink.class, declared.getKeyType(), declared.getContentType());
                case SET -> factory.constructCollectionType(SetSink.class, declared.getContentType());
                case LIST -> factory.constructCollectionType(VectorSink.class, declared.getContentType());
            };
        }

        @Override
        public JavaType getOutputType(TypeFactory factory) {
            return declared;
        }
    }
}
