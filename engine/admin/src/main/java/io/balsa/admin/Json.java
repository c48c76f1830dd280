package io.balsa.admin;

import java.lang.reflect.Type;
import java.util.Locale;
import java.util.stream.Stream;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializationContext;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;

/** Writes and reads the JSON of the programs: records by their components, enum constants in lower case. */
public final class Json {
    private static final Gson GSON = new GsonBuilder().serializeNulls().disableHtmlEscaping()
        .registerTypeHierarchyAdapter(Enum.class, new Constants()).create();

    private Json() {
    }

    /** Returns {@code value} as one line of JSON. */
    public static String write(Object value) {
        return GSON.toJson(value);
    }

    /** Returns an object to which fields can be added. */
    public static JsonObject tree(Object value) {
        return GSON.toJsonTree(value).getAsJsonObject();
    }

    /**
     * Reads what any version wrote: an unknown field is ignored, and a missing one is null, false or 0.
     *
     * @throws com.google.gson.JsonParseException when the text is no such object
     */
    public static <T> T read(String json, Class<T> type) {
        return GSON.fromJson(json, type);
    }

    /** Returns a constant as JSON and tables show it. */
    public static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static final class Constants implements JsonSerializer<Enum<?>>, JsonDeserializer<Enum<?>> {
        @Override
        public JsonElement serialize(Enum<?> constant, Type type, JsonSerializationContext context) {
            return new JsonPrimitive(name(constant));
        }

        @Override
        public Enum<?> deserialize(JsonElement json, Type type, JsonDeserializationContext context) {
            return Stream.of(((Class<?>) type).getEnumConstants()).map(constant -> (Enum<?>) constant)
                .filter(constant -> name(constant).equals(json.getAsString())).findFirst()
                .orElseThrow(() -> new JsonParseException(json + " is unknown to this version; upgrade it"));
        }
    }
}
