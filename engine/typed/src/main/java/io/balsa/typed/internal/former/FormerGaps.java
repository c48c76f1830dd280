package io.balsa.typed.internal.former;

import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.type.CollectionType;
import io.balsa.typed.FrozenMap;
import io.balsa.typed.internal.codec.MapShape;
import io.balsa.typed.internal.tree.FrozenShape;
import org.jspecify.annotations.Nullable;

/**
 * Lets Jackson read stored bytes of the former form that it would otherwise refuse. These are bytes with a computed
 * property, such as {@code @JsonProperty boolean overdrawn()}, and those of a record that has since gained a persistent
 * collection, a {@link FrozenMap}, or a map with keys that Jackson cannot read. Computed properties are skipped when
 * reading, and left out when writing.
 */
final class FormerGaps extends SimpleModule {
    private static final long serialVersionUID = 1L;

    private final transient FormerFrozenMaps frozenMaps;

    FormerGaps(Function<MapShape, FrozenShape> frozenShapes) {
        super("former-gaps");
        frozenMaps = new FormerFrozenMaps(frozenShapes);
    }

    @Override
    public void setupModule(SetupContext context) {
        final ObjectMapper mapper = context.getOwner();
        context.addDeserializers(new FormerPersistents());
        context.addDeserializers(frozenMaps);
        context.addKeyDeserializers(FormerGaps::newKeys);
        context.addBeanDeserializerModifier(new BeanDeserializerModifier() {
            @Override
            public BeanDeserializerBuilder updateBuilder(DeserializationConfig config, BeanDescription record,
                                                         BeanDeserializerBuilder builder) {
                computed(mapper, record.getType()).forEach(builder::addIgnorable);
                return builder;
            }

            @Override
            public JsonDeserializer<?> modifyCollectionDeserializer(DeserializationConfig config, CollectionType type,
                                                                    BeanDescription list, JsonDeserializer<?> plain) {
                return type.hasRawClass(ArrayList.class) && type.getContentType().hasRawClass(Character.class)
                    ? new Chars(plain) : plain;
            }
        });
        // Leaving them out lets an older member read what this one writes.
        context.addBeanSerializerModifier(new BeanSerializerModifier() {
            @Override
            public List<BeanPropertyWriter> changeProperties(SerializationConfig config, BeanDescription record,
                                                             List<BeanPropertyWriter> properties) {
                final Set<String> computed = computed(mapper, record.getType());
                properties.removeIf(property -> computed.contains(property.getName()));
                return properties;
            }
        });
    }

    /** Lets a {@code List<Character>} read the text that Jackson writes for a {@code char[]}, which it may replace. */
    @SuppressWarnings("serial") // the mapper is never serialized
    private static final class Chars extends DelegatingDeserializer {
        Chars(JsonDeserializer<?> plain) {
            super(plain);
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> plain) {
            return new Chars(plain);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return in.hasToken(JsonToken.VALUE_STRING)
                ? in.getText().chars().mapToObj(unit -> (char) unit).collect(Collectors.toCollection(ArrayList::new))
                : super.deserialize(in, context);
        }
    }

    /**
     * Returns the names of a record's properties that are not components, and that Jackson writes but refuses to read.
     * The set is empty for any other type, and for a record that accepts unknown properties.
     */
    private static Set<String> computed(ObjectMapper mapper, JavaType type) {
        if (!type.isRecordType()) {
            return Set.of();
        }
        final BeanDescription reading = mapper.getDeserializationConfig().introspect(type);
        final JsonIgnoreProperties.Value ignored =
            mapper.getDeserializationConfig().getDefaultPropertyIgnorals(type.getRawClass(), reading.getClassInfo());
        if (reading.findAnySetterAccessor() != null || (ignored != null && ignored.getIgnoreUnknown())) {
            return Set.of();
        }
        final Set<String> read = reading.findProperties().stream().filter(BeanPropertyDefinition::couldDeserialize)
            .map(BeanPropertyDefinition::getName).collect(Collectors.toCollection(HashSet::new));
        read.addAll(reading.getIgnoredPropertyNames());
        read.addAll(ignored == null ? Set.of() : ignored.findIgnoredForDeserialization());
        final Set<String> components = Stream.of(type.getRawClass().getRecordComponents())
            .map(RecordComponent::getName).collect(Collectors.toSet());
        return mapper.getSerializationConfig().introspect(type).findProperties().stream()
            .filter(property -> !components.contains(property.getInternalName()) && !read.contains(property.getName()))
            .map(BeanPropertyDefinition::getName).collect(Collectors.toSet());
    }

    /**
     * Returns a deserializer that refuses every map key, if {@code type} is a record, interface, array or reference
     * type such as {@code Optional}. A record with such a map is then readable as long as the bytes hold no entry of
     * it. Returns null for other types, which leaves them to Jackson.
     */
    private static @Nullable KeyDeserializer newKeys(JavaType type, DeserializationConfig config, BeanDescription key) {
        if (!type.isRecordType() && !type.isInterface() && !type.isArrayType() && !type.isReferenceType()) {
            return null;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String text, DeserializationContext context) throws IOException {
                return context.reportInputMismatch(type, "its keys are of a type that this form lacks");
            }
        };
    }
}
