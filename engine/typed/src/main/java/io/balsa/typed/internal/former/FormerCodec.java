package io.balsa.typed.internal.former;

import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORFactoryBuilder;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.balsa.raft.spi.Levels;
import io.balsa.typed.internal.codec.Jackson;
import io.balsa.typed.internal.codec.MapShape;
import io.balsa.typed.internal.codec.StorableTypes;
import io.balsa.typed.internal.codec.StoredNames;
import io.balsa.typed.internal.tree.FrozenShape;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads the former form, which groups below {@link Levels#EXACT_RECORDS} stored: Jackson's CBOR, with all
 * of its annotations in force. Old bytes mean what this mapper makes of them, so its settings must stay.
 */
public final class FormerCodec {
    private static final List<Class<?>> PRIMITIVES =
        List.of(boolean.class, byte.class, short.class, char.class, int.class, long.class, float.class, double.class);

    private final String name;
    private final ObjectWriter writer;
    private final ObjectReader reader;

    /** Is mixed into a sealed interface, so that each of its values is wrapped in a map under its record's name. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    private interface Named {}

    /**
     * Is mixed into the records of a sealed interface, so that a component declared as the record itself is written
     * without the wrapper of {@code Named}.
     */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NONE)
    private interface Unnamed {}

    /**
     * Makes the codec of a type.
     *
     * @param sealed each sealed interface within {@code type}, with its records and enums by their stored names
     * @param frozenShapes as for {@link StorableTypes}
     * @param closesGaps whether to add {@link FormerGaps}, which also leaves computed properties out when writing
     */
    public FormerCodec(JavaType type, Map<Class<?>, Map<String, Class<?>>> sealed,
                       Function<MapShape, FrozenShape> frozenShapes, boolean closesGaps) {
        final ObjectMapper mapper = closesGaps ? mapper().registerModule(new FormerGaps(frozenShapes)) : mapper();
        sealed.forEach((parent, records) -> {
            mapper.addMixIn(parent, Named.class);
            records.forEach((stored, record) -> mapper.addMixIn(record, Unnamed.class)
                .registerSubtypes(new NamedType(record, stored)));
        });
        name = type.getRawClass().getSimpleName();
        writer = mapper.writerFor(type);
        reader = mapper.readerFor(type);
    }

    /**
     * Returns a new mapper with the settings of the former form. It stores fields and ignores unannotated getters,
     * omits null, empty optionals and primitive zeros, writes times as text, and refuses trailing items.
     */
    private static ObjectMapper mapper() {
        final CBORFactory factory = ofAnyLength()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES) // its table throws when keys of maps collide
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET).disable(StreamReadFeature.AUTO_CLOSE_SOURCE).build();
        final ObjectMapper mapper = CBORMapper.builder(factory)
            .annotationIntrospector(new JacksonAnnotationIntrospector()) // the shared one keeps classes of annotations
            .addModules(new Jdk8Module(), new JavaTimeModule(), new FormerTables(), ExactTexts.module(),
                new SimpleModule().addAbstractTypeMapping(Set.class, LinkedHashSet.class))
            .visibility(PropertyAccessor.GETTER, JsonAutoDetect.Visibility.NONE)
            .visibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
            .visibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.ANY)
            .defaultPropertyInclusion(only(JsonInclude.Include.NON_ABSENT))
            .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS, SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
                SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
            .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();
        mapper.setSerializerProvider(new FormerProxies());
        PRIMITIVES.forEach(type -> mapper.configOverride(type).setIncludeAsProperty(
            only(JsonInclude.Include.NON_DEFAULT)));
        return mapper;
    }

    /**
     * Returns a factory builder without Jackson's limits on the length of strings, numbers and names. Every written
     * value must be readable, and the log and the snapshots have limits of their own.
     */
    private static CBORFactoryBuilder ofAnyLength() {
        if (!Jackson.parsersAreAtLeast(15)) { // which brought the limits
            return CBORFactory.builder();
        }
        final StreamReadConstraints.Builder limits =
            StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE).maxNumberLength(Integer.MAX_VALUE);
        if (Jackson.parsersAreAtLeast(16)) {
            limits.maxNameLength(Integer.MAX_VALUE);
        }
        return CBORFactory.builder().streamReadConstraints(limits.build());
    }

    /** Returns a rule that filters a record's components by {@code components}, and keeps all entries of a map. */
    private static JsonInclude.Value only(JsonInclude.Include components) {
        return JsonInclude.Value.construct(components, JsonInclude.Include.ALWAYS);
    }

    /** Encodes {@code value} without checking for losses. Throws {@code IllegalArgumentException} if Jackson fails. */
    public byte[] encode(@Nullable Object value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(placeOf(e) + " cannot be written: " + firstLineOf(e), e);
        }
    }

    /** Decodes a range of {@code bytes}, or throws {@code IllegalArgumentException}. A stored null gives null. */
    public @Nullable Object decode(byte[] bytes, int offset, int length) {
        try {
            return reader.readValue(bytes, offset, length);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    /**
     * Reads one value and leaves {@code in} open. Bytes that Jackson refuses throw {@code IllegalArgumentException}.
     */
    public @Nullable Object read(InputStream in) throws IOException {
        try {
            return reader.readValue(in);
        } catch (JsonProcessingException e) {
            throw unreadable(e);
        }
    }

    private IllegalArgumentException unreadable(IOException cause) {
        final String advice = StoredNames.OF_OTHER_RELEASE;
        return new IllegalArgumentException(switch (cause) {
            case InvalidTypeIdException e ->
                e.getBaseType().getRawClass().getSimpleName() + " has no record " + e.getTypeId() + advice;
            case UnrecognizedPropertyException e ->
                e.getReferringClass().getSimpleName() + " has no component " + e.getPropertyName() + advice;
            case JsonProcessingException e -> placeOf(e) + " cannot be read: " + firstLineOf(e);
            default -> name + " cannot be read: " + cause.getMessage();
        }, cause);
    }

    /** Returns the innermost component at which Jackson failed, as in {@code Account.pin}, or else the type's name. */
    private String placeOf(JsonProcessingException failure) {
        if (failure instanceof JsonMappingException mapping) {
            for (final JsonMappingException.Reference step : mapping.getPath().reversed()) {
                final Class<?> owner =
                    step.getFrom() instanceof Class<?> type ? type : ClassUtil.classOf(step.getFrom());
                if (owner != null && owner.isRecord()) {
                    return owner.getSimpleName() + "." + step.getFieldName();
                }
            }
        }
        return name;
    }

    private static String firstLineOf(JsonProcessingException failure) {
        return String.valueOf(failure.getOriginalMessage()).lines().findFirst().orElse("");
    }
}
