package io.balsa.typed;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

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
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.exc.InvalidTypeIdException;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.dataformat.cbor.CBORFactory;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jdk8.Jdk8TypeModifier;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.balsa.raft.spi.Codec;

/**
 * Stores records as CBOR (RFC 8949), by Jackson. Safe for use by many threads.
 *
 * <p>A value is a record, a sealed interface of records, an enum, a primitive or its box, {@code String},
 * {@code BigInteger}, {@code BigDecimal}, {@code UUID}, {@code Instant}, {@code Duration}, {@code LocalDate},
 * {@code LocalTime} or {@code LocalDateTime}; or an array, {@code List}, {@code Set}, {@code Optional} or {@code Map}
 * of values. A key is a {@code String}, {@code Integer}, {@code Long}, {@code UUID} or enum. Sets and maps keep the
 * order in which they were written. Decoding creates only these declared types. Use a {@code String} in place of
 * a {@code char[]}.
 *
 * <p>Records and components are stored by their simple names, so they may be added, reordered and moved. Jackson's
 * {@code @JsonTypeName} and {@code @JsonProperty} keep a stored name over a renaming, or shorten it. A component that
 * is null, an empty {@code Optional}, or a primitive zero or false is left out, and a missing one is read as that. So
 * an older program reads all values that leave the additions unused. It refuses the others: a member that skipped
 * part of a command would diverge.
 *
 * @param <T> the values
 */
public final class RecordCodec<T> implements Codec<T> {
    /** Resolves types as the codecs do, which know {@code Optional}. */
    static final TypeFactory TYPES = TypeFactory.defaultInstance().withModifier(new Jdk8TypeModifier());

    private static final List<Class<?>> PRIMITIVES =
        List.of(boolean.class, byte.class, short.class, char.class, int.class, long.class, float.class, double.class);

    private final String name;
    private final ObjectWriter writer;
    private final ObjectReader reader;

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    private interface Named {}

    /** Keeps a component that is declared as one record free of a name, wherever else its interface is used. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.NONE)
    private interface Unnamed {}

    RecordCodec(JavaType type) {
        final ObjectMapper mapper = mapper();
        StorableTypes.check(type).forEach((parent, records) -> {
            mapper.addMixIn(parent, Named.class);
            records.forEach((stored, record) -> mapper.addMixIn(record, Unnamed.class)
                .registerSubtypes(new NamedType(record, stored)));
        });
        name = type.getRawClass().getSimpleName();
        writer = mapper.writerFor(type);
        reader = mapper.readerFor(type);
    }

    /**
     * Returns the codec of a type. Keep it: making one is slow.
     *
     * @throws IllegalArgumentException that names the component whose type cannot be stored
     */
    public static <T> RecordCodec<T> of(Class<T> type) {
        return new RecordCodec<>(TYPES.constructType(type));
    }

    private static ObjectMapper mapper() {
        // What was written must be readable, however long: the log and the snapshots have limits of their own.
        final StreamReadConstraints anyLength = StreamReadConstraints.builder().maxStringLength(Integer.MAX_VALUE)
            .maxNameLength(Integer.MAX_VALUE).maxNumberLength(Integer.MAX_VALUE).build();
        final CBORFactory factory = CBORFactory.builder().streamReadConstraints(anyLength)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES) // its table throws when keys of maps collide
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET).disable(StreamReadFeature.AUTO_CLOSE_SOURCE).build();
        final ObjectMapper mapper = CBORMapper.builder(factory)
            .addModules(new Jdk8Module(), new JavaTimeModule(), ExactTexts.module(),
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
        PRIMITIVES.forEach(type -> mapper.configOverride(type).setIncludeAsProperty(
            only(JsonInclude.Include.NON_DEFAULT)));
        return mapper;
    }

    private static JsonInclude.Value only(JsonInclude.Include components) {
        return JsonInclude.Value.construct(components, JsonInclude.Include.ALWAYS);
    }

    @Override
    public byte[] encode(T value) {
        try {
            return writer.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException(name + " cannot be written: " + e.getOriginalMessage(), e);
        }
    }

    /**
     * Returns the value of these bytes.
     *
     * @throws IllegalArgumentException when they are damaged, or use what this program does not know
     */
    @Override
    public T decode(byte[] bytes) {
        try {
            return reader.readValue(bytes);
        } catch (IOException e) {
            throw unreadable(e);
        }
    }

    void write(T value, OutputStream out) throws IOException {
        writer.writeValue(out, value);
    }

    T read(InputStream in) throws IOException {
        try {
            return reader.readValue(in);
        } catch (JsonProcessingException e) {
            throw unreadable(e);
        }
    }

    private IllegalArgumentException unreadable(IOException cause) {
        final String advice = "; run the version of the program that wrote it";
        return new IllegalArgumentException(switch (cause) {
            case InvalidTypeIdException e ->
                e.getBaseType().getRawClass().getSimpleName() + " has no record " + e.getTypeId() + advice;
            case UnrecognizedPropertyException e ->
                e.getReferringClass().getSimpleName() + " has no component " + e.getPropertyName() + advice;
            case JsonProcessingException e -> name + " cannot be read: " + e.getOriginalMessage();
            default -> name + " cannot be read: " + cause.getMessage();
        }, cause);
    }
}
