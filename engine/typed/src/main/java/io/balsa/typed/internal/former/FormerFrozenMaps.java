package io.balsa.typed.internal.former;

import java.util.AbstractMap;
import java.util.Set;
import java.util.function.Function;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.std.MapDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.internal.codec.MapShape;
import io.balsa.typed.internal.codec.StorableTypes;
import io.balsa.typed.internal.tree.EntryCodec;
import io.balsa.typed.internal.tree.FrozenShape;
import io.balsa.typed.internal.tree.TreeLoader;
import org.jspecify.annotations.Nullable;

/** Lets Jackson read a {@link FrozenMap} from the former form, into a {@link TreeLoader}. */
final class FormerFrozenMaps extends Deserializers.Base {
    private final Function<MapShape, FrozenShape> frozenShapes;

    FormerFrozenMaps(Function<MapShape, FrozenShape> frozenShapes) {
        this.frozenShapes = frozenShapes;
    }

    @Override
    @SuppressWarnings("unchecked") // Jackson passes its deserializers without their type arguments
    public @Nullable JsonDeserializer<?> findMapDeserializer(MapType type, DeserializationConfig config,
                                                             BeanDescription description, KeyDeserializer keys,
                                                             TypeDeserializer types, JsonDeserializer<?> values) {
        if (!type.hasRawClass(FrozenMap.class)) {
            return null;
        }
        final FrozenShape shape = (FrozenShape) new StorableTypes(type, frozenShapes).shape();
        final JavaType sinkType =
            config.getTypeFactory().constructMapType(Sink.class, type.getKeyType(), type.getContentType());
        return new StdDelegatingDeserializer<>(new FromSink(shape), sinkType,
            new MapDeserializer(sinkType, new Sinks(shape.codec()), keys, (JsonDeserializer<Object>) values, types));
    }

    /** Poses as an empty map that Jackson fills, and passes all on to a loader. */
    private static final class Sink<K, V> extends AbstractMap<K, V> {
        private final TreeLoader loader;

        Sink(EntryCodec codec) {
            loader = new TreeLoader(codec, "the FrozenMap");
        }

        @Override
        public @Nullable V put(K key, @Nullable V value) {
            loader.add(key, value);
            return null;
        }

        @Override
        public Set<Entry<K, V>> entrySet() {
            return Set.of();
        }
    }

    @SuppressWarnings("serial") // the mapper is never serialized
    private static final class Sinks extends ValueInstantiator.Base {
        private final EntryCodec codec;

        Sinks(EntryCodec codec) {
            super(Sink.class);
            this.codec = codec;
        }

        @Override
        public boolean canCreateUsingDefault() {
            return true;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) {
            return new Sink<>(codec);
        }
    }

    private static final class FromSink extends StdConverter<Object, Object> {
        private final FrozenShape shape;

        FromSink(FrozenShape shape) {
            this.shape = shape;
        }

        @Override
        public Object convert(Object sink) {
            return shape.factory().apply(((Sink<?, ?>) sink).loader.build());
        }
    }
}
