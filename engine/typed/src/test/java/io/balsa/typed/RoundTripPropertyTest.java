package io.balsa.typed;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.RecordComponent;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.balsa.typed.internal.codec.Jackson;
import io.balsa.typed.internal.codec.StorableTypes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles random records with random annotations, and stores random values of them. {@code -Dseed} draws others. */
class RoundTripPropertyTest {
    private static final int VALUES = 15;

    private int former;
    private int refused;

    @Test
    @Tag("slow")
    void everyComponentComesBackOrIsNamed(@TempDir Path dir) throws Exception {
        checkRecords(9, dir);
    }

    @Test
    @Tag("slow")
    void everyComponentOfManyRecordsComesBackOrIsNamed(@TempDir Path dir) throws Exception {
        checkRecords(60, dir);
    }

    private void checkRecords(int records, Path dir) throws Exception {
        final String given = System.getProperty("seed", "");
        final long seed = given.isEmpty() ? 1 : Long.parseLong(given);
        final RandomGenerator random = new SplittableRandom(seed);
        final List<String> declarations = new RandomTypes(random).declare(records);
        final Path source = Files.writeString(dir.resolve("Drawn.java"), RandomTypes.source(declarations));
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", "-cp",
            jarOf(JsonProperty.class) + File.pathSeparator + jarOf(ObjectMapper.class), source.toString()));
        try (URLClassLoader loader = new URLClassLoader(new URL[] {dir.toUri().toURL()}, getClass().getClassLoader())) {
            for (int i = 0; i < records; i++) {
                try {
                    check(RecordCodec.of(loader.loadClass("Drawn$R" + i)), random);
                    new BothCodecs<>(loader.loadClass("Drawn$R" + i)).compareSamples(3, new SplittableRandom(seed + i));
                    checkHash(loader.loadClass("Drawn$R" + i), new SplittableRandom(seed + i));
                } catch (RuntimeException | AssertionError e) {
                    throw new AssertionError("-Dseed=" + seed + ": " + declarations.get(i), e);
                }
            }
        }
        assertTrue(former > records && refused > records, former + " fitted the former form, " + refused + " did not");
    }

    private static void checkHash(Class<?> type, RandomGenerator random) {
        final StorableTypes types = new StorableTypes(Jackson.types().constructType(type), FrozenMap::shape);
        if (types.mutablePlaces().isEmpty() && types.arrays().isEmpty()) {
            SampleMaps.assertOneHash(type, VALUES, random);
        }
    }

    private static Path jarOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private <T> void check(RecordCodec<T> codec, RandomGenerator random) throws IOException {
        for (int i = 0; i < VALUES; i++) {
            final T value = codec.sample(random);
            final Object expected = plain(value);
            final byte[] exact = codec.encodeExact(value);
            assertEquals(expected, plain(codec.decode(exact)));
            assertEquals(expected, plain(codec.decode(codec.encode(value))));
            final ByteArrayOutputStream stream = new ByteArrayOutputStream();
            codec.writeExact(value, stream);
            assertArrayEquals(exact, stream.toByteArray());
            assertEquals(expected, plain(codec.read(new ByteArrayInputStream(exact))));
            final byte[] cut = Arrays.copyOf(exact, random.nextInt(1, exact.length));
            assertThrows(IllegalArgumentException.class, () -> codec.decode(cut));
            checkFormer(codec, value, expected);
            TypedContentsTest.assertSurvivesSnapshots(codec, value);
        }
    }

    private <T> void checkFormer(RecordCodec<T> codec, T value, Object expected) throws IOException {
        final byte[] bytes;
        try {
            bytes = codec.encodeFormer(value, false);
        } catch (RecordCodec.NeedsExactForm e) {
            assertTrue(e.getMessage().matches("(R\\d+|Box|Ok)\\b.*Jackson's form"), e.getMessage());
            refused++;
            return;
        }
        assertEquals(expected, plain(codec.read(new ByteArrayInputStream(bytes))));
        former++;
    }

    /** Turns a value into nested lists, which compare by content and order without the codec's own comparison. */
    private static Object plain(Object value) {
        return switch (value) {
            case null -> "null";
            case Record record -> components(record);
            case Optional<?> maybe -> List.of("optional", maybe.map(RoundTripPropertyTest::plain));
            case Map<?, ?> map -> List.of(plain(map.keySet()), plain(map.values()));
            case Collection<?> all ->
                List.of(all instanceof Set, all.stream().map(RoundTripPropertyTest::plain).toList());
            default -> value.getClass().isArray()
                ? IntStream.range(0, Array.getLength(value)).mapToObj(i -> plain(Array.get(value, i))).toList()
                : List.of(value);
        };
    }

    private static List<Object> components(Record record) {
        final List<Object> all = new ArrayList<>(List.of(record.getClass()));
        for (final RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                all.add(plain(component.getAccessor().invoke(record)));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(e.getMessage(), e);
            }
        }
        return all;
    }
}
