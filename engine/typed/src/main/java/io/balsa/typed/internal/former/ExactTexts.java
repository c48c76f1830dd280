package io.balsa.typed.internal.former;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.balsa.typed.internal.codec.Utf8;

/**
 * Lets Jackson store strings with an unpaired surrogate, which UTF-8 cannot hold and {@code substring} may leave. Such
 * a string is written as U+FFFF followed by its chars in hex, and so is a string that begins with U+FFFF. A single
 * {@code char} is written as a number.
 */
final class ExactTexts {
    private static final String ESCAPE = Character.toString(0xFFFF);

    private interface Writer<T> {
        void write(T value, JsonGenerator out) throws IOException;
    }

    private ExactTexts() {
    }

    /** Returns a Jackson module that applies this encoding to chars, strings and the string keys of maps. */
    static SimpleModule module() {
        final JsonSerializer<Character> chars = serializer((value, out) -> out.writeNumber((int) value.charValue()));
        final JsonSerializer<String> values = serializer((text, out) -> out.writeString(escape(text)));
        final JsonSerializer<String> keys = serializer((text, out) -> out.writeFieldName(escape(text)));
        return new SimpleModule("exact-texts").addSerializer(char.class, chars).addSerializer(Character.class, chars)
            .addSerializer(String.class, values).addKeySerializer(String.class, keys)
            .addDeserializer(String.class, new JsonDeserializer<String>() {
                @Override
                public String deserialize(JsonParser in, DeserializationContext context) throws IOException {
                    return unescape(StringDeserializer.instance.deserialize(in, context));
                }
            }).addKeyDeserializer(String.class, new KeyDeserializer() {
                @Override
                public String deserializeKey(String key, DeserializationContext context) {
                    return unescape(key);
                }
            });
    }

    private static <T> JsonSerializer<T> serializer(Writer<T> writer) {
        return new JsonSerializer<>() {
            @Override
            public void serialize(T value, JsonGenerator out, SerializerProvider provider) throws IOException {
                writer.write(value, out);
            }
        };
    }

    private static String escape(String text) {
        if (!text.startsWith(ESCAPE) && Utf8.canHold(text)) {
            return text;
        }
        final ByteBuffer bytes = ByteBuffer.allocate(Character.BYTES * text.length());
        bytes.asCharBuffer().put(text);
        return ESCAPE + HexFormat.of().formatHex(bytes.array());
    }

    private static String unescape(String text) {
        return text.startsWith(ESCAPE)
            ? ByteBuffer.wrap(HexFormat.of().parseHex(text, 1, text.length())).asCharBuffer().toString() : text;
    }
}
