package io.balsa.typed;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.random.RandomGenerator;

/** Writes the source of random records, {@code Drawn.R0} and so on. A third use only what loses nothing in any form. */
final class RandomTypes {
    private static final List<String> PRIMITIVES =
        List.of("boolean", "byte", "short", "char", "int", "long", "float", "double", "byte[]", "long[]", "float[]");
    private static final List<String> FORMER_KEYS = List.of("String", "Integer", "Long", "UUID", "Colour");
    private static final List<String> FORMER = List.of("String", "Integer", "Long", "UUID", "Colour", "Boolean", "Byte",
        "Short", "Character", "Float", "Double", "BigInteger", "BigDecimal", "Instant", "Duration", "LocalDate",
        "LocalTime", "LocalDateTime", "String[]", "Tree");
    private static final List<String> NEWER = List.of("Currency", "java.net.URI", "OffsetDateTime", "ZonedDateTime",
        "OffsetTime", "Year", "YearMonth", "MonthDay", "Period", "ZoneId", "ZoneOffset", "OptionalInt", "OptionalLong",
        "OptionalDouble", "char[]", "EnumSet<Colour>", "Odd", "SortedSet<String>", "NavigableSet<Instant>");
    private static final List<String> FORMER_HOLDERS = List.of("List<%s>", "Set<%s>", "Optional<%s>", "Box<%s>");
    private static final List<String> NEWER_HOLDERS = List.of("Collection<%s>", "Deque<%s>", "Result<%s>",
        "SortedMap<LocalDate, %s>", "TreeMap<BigDecimal, %s>", "EnumMap<Colour, %s>", "Map<%s, Long>",
        "Map<Box<Long>, %s>", "Optional<Optional<%s>>", "ArrayList<%s>", "SequencedSet<%s>");
    private static final List<String> ON_COMPONENTS = List.of("@JsonIgnore",
        "@JsonProperty(access = JsonProperty.Access.READ_ONLY)",
        "@JsonProperty(access = JsonProperty.Access.WRITE_ONLY)", "@JsonProperty(required = true)",
        "@JsonProperty(\"same\")", "@JsonInclude(JsonInclude.Include.NON_EMPTY)", "@JsonFormat(pattern = \"yyyy\")",
        "@JsonFormat(shape = JsonFormat.Shape.STRING)", "@JsonUnwrapped", "@JsonRawValue", "@JsonAlias(\"c0\")",
        "@JsonSerialize(using = ToStringSerializer.class)", "@JsonSetter(nulls = Nulls.AS_EMPTY)", "@JsonValue");
    private static final List<String> ON_RECORDS = List.of("@JsonIgnoreProperties(ignoreUnknown = true)",
        "@JsonIgnoreProperties(\"c0\")", "@JsonIncludeProperties(\"c1\")", "@JsonIgnoreType",
        "@JsonInclude(JsonInclude.Include.NON_DEFAULT)", "@JsonFormat(shape = JsonFormat.Shape.ARRAY)",
        "@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)",
        "@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)");

    private final RandomGenerator random;

    RandomTypes(RandomGenerator random) {
        this.random = random;
    }

    static String source(List<String> declarations) {
        return """
            import com.fasterxml.jackson.annotation.*;
            import com.fasterxml.jackson.databind.PropertyNamingStrategies;
            import com.fasterxml.jackson.databind.annotation.*;
            import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
            import java.math.*;
            import java.time.*;
            import java.util.*;
            public class Drawn {
                public enum Colour { RED { }, @JsonProperty("g") GREEN }
                public enum Odd { @JsonProperty("x") ONE, @JsonProperty("x") TWO }
                public record Box<T>(T content) { }
                public sealed interface Tree { }
                @JsonTypeName("L") public record Leaf(int size) implements Tree { }
                public record Fork(Tree left, Tree right) implements Tree { }
                public sealed interface Result<T> { }
                public record Ok<T>(T value) implements Result<T> { }
                public record Failed<T>(String why) implements Result<T> { }
                public sealed interface Mixed { }
                public enum Plain implements Mixed { NONE, SOME { } }
                public record Other(Plain plain) implements Mixed { }
            """ + String.join("\n", declarations) + "}";
    }

    List<String> declare(int count) {
        final List<String> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            final boolean annotated = i % 3 == 1;
            final StringJoiner components = new StringJoiner(", ", "(", ")");
            for (int place = random.nextInt(4); place >= 0; place--) {
                final String annotation = annotated && random.nextBoolean() ? any(ON_COMPONENTS)
                    : random.nextInt(4) == 0 ? "@JsonProperty(\"n" + place + "\")" : "";
                components.add(annotation + " " + (random.nextInt(4) == 0 ? any(PRIMITIVES) : type(i, 2)) + " c"
                    + place);
            }
            all.add((annotated && random.nextBoolean() ? any(ON_RECORDS) : "") + " public record R" + i + components
                + (annotated && random.nextInt(3) == 0 ? " { @JsonProperty int computed() { return 1; } }" : " { }"));
        }
        return all;
    }

    private String type(int record, int depth) {
        final boolean newer = record % 3 == 2 && random.nextBoolean();
        return switch (random.nextInt(depth == 0 ? 3 : 6)) {
            case 0, 1 -> newer ? random.nextInt(8) == 0 ? "Mixed" : any(NEWER) : any(FORMER);
            case 2 -> record < 3 ? any(FORMER) : "R" + (record - 3 * random.nextInt(1, record / 3 + 1));
            case 3 -> "Map<" + any(FORMER_KEYS) + ", " + type(record, depth - 1) + ">";
            default -> any(newer ? NEWER_HOLDERS : FORMER_HOLDERS).replace("%s", type(record, depth - 1));
        };
    }

    private String any(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
