package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.balsa.raft.spi.TransportException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Watches which system properties Aeron reads, so that one which a new release adds is noticed. */
@Isolated
@Tag("system")
final class AeronPropertiesTest {
    /** Read outside the contexts and without effect: Balsa sets the timeout and the flow control itself. */
    private static final Set<String> REPLACED = Set.of("aeron.driver.timeout", "aeron.unicast.flow.control.strategy",
        "aeron.multicast.flow.control.strategy");
    /** The manual names these, in docs/runtime.md. */
    private static final Set<String> FOR_THE_WHOLE_JVM = Set.of("aeron.debug.timeout", "aeron.fallback.logger");
    /** Each property takes one of these, as a value other than its default. */
    private static final List<String> VALUES = List.of("true", "false", "7", "0707070707070707");

    /** Runs two members until they have heard each other. */
    public static final class Members implements Consumer<Path> {
        @Override
        public void accept(Path directory) {
            try (Group group = Group.start(2, directory, config -> config)) {
                group.connect();
            }
        }
    }

    @Test
    void noPropertyThatAContextReadsReachesTheDriverOrTheClient(@TempDir Path directory) {
        final Map<String, Object> expected = settingsOfAMember(directory); // first, which fills the static fields
        final Set<String> keys = new TreeSet<>();
        final Map<String, Object> plain = with(noting(keys::add), AeronPropertiesTest::plainSettings);
        assertTrue(keys.contains("aeron.driver.resolver.interface"), keys::toString);
        final Map<String, String> foreign = new TreeMap<>();
        for (final String key : keys) {
            foreign.put(key, VALUES.stream().filter(value -> changes(plain, key, value)).findFirst()
                .orElseThrow(() -> new AssertionError(key + " takes none of " + VALUES + "; add a value for it")));
        }
        final Map<String, Object> taken = with(foreign::get, () -> settingsOfAMember(directory));
        taken.entrySet().removeAll(expected.entrySet());
        assertEquals(Map.of(), taken, "set these in AeronDefaults");
    }

    /** A loader of its own makes Aeron fill its static fields again. */
    @Test
    @SuppressWarnings("unchecked")
    void aeronReadsOnlyKnownPropertiesOutsideItsContexts(@TempDir Path directory) throws Exception {
        final List<URL> path = new ArrayList<>();
        for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        final Set<String> keys = new ConcurrentSkipListSet<>();
        try (URLClassLoader fresh =
            new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            final Consumer<Path> members =
                (Consumer<Path>) fresh.loadClass(Members.class.getName()).getConstructor().newInstance();
            with(noting(key -> {
                if (!isInAContext()) {
                    keys.add(key);
                }
            }), () -> {
                members.accept(directory);
                return null;
            });
        }
        keys.removeAll(REPLACED);
        assertEquals(FOR_THE_WHOLE_JVM, keys, "set these in AeronDefaults, or name them in the manual");
    }

    @Test
    void aValueThatAeronCannotParseIsNamed(@TempDir Path directory) {
        for (final String key : List.of("aeron.mtu.length", "aeron.client.idle.sleep.duration")) {
            final String message = assertThrows(TransportException.class,
                () -> with(Map.of(key, "1x")::get, () -> settingsOfAMember(directory))).getMessage();
            assertTrue(message.contains(key) && message.endsWith("; correct or remove it"), message);
        }
    }

    /** Returns whether the constructor of a context is reading, and for a field of its own. */
    private static boolean isInAContext() {
        return StackWalker.getInstance().walk(frames -> frames
            .takeWhile(frame -> !frame.getMethodName().equals("<clinit>"))
            .anyMatch(frame -> frame.getMethodName().equals("<init>") && frame.getClassName().endsWith("Context")));
    }

    private static boolean changes(Map<String, Object> plain, String key, String value) {
        try {
            return !plain.equals(with(Map.of(key, value)::get, AeronPropertiesTest::plainSettings));
        } catch (IllegalArgumentException | IndexOutOfBoundsException unparsable) {
            return false;
        }
    }

    private static Map<String, Object> plainSettings() {
        return settings(new MediaDriver.Context(), new Aeron.Context());
    }

    private static Map<String, Object> settingsOfAMember(Path directory) {
        final Map<String, Object> settings = new TreeMap<>();
        Group.start(1, directory, config -> config, (driver, client) -> settings.putAll(settings(driver, client)))
            .close();
        settings.replaceAll((name, value) -> name.endsWith(".aeronDirectoryName")
            ? Path.of(value.toString()).getFileName().toString().replaceAll("\\d", "") : value);
        return settings;
    }

    /** Returns the fields that hold plain values. */
    private static Map<String, Object> settings(CommonContext... contexts) {
        final Map<String, Object> settings = new TreeMap<>();
        for (final CommonContext context : contexts) {
            for (final Class<?> type : List.of(context.getClass(), CommonContext.class)) {
                for (final Field field : type.getDeclaredFields()) {
                    final Object value = Modifier.isStatic(field.getModifiers()) ? null : valueOf(field, context);
                    if (value instanceof Comparable<?>) {
                        settings.put(context.getClass().getName() + "." + field.getName(), value);
                    }
                }
            }
        }
        return settings;
    }

    private static Object valueOf(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field.toString(), e);
        }
    }

    private static UnaryOperator<String> noting(Consumer<String> keys) {
        return key -> {
            keys.accept(key);
            return null;
        };
    }

    /** Runs work while a function answers for the {@code aeron.*} properties. */
    private static <T> T with(UnaryOperator<String> aeron, Supplier<T> work) {
        final Properties real = System.getProperties();
        System.setProperties(new Properties(real) {
            private static final long serialVersionUID = 1L;

            @Override
            public String getProperty(String key) {
                return key.startsWith("aeron.") ? aeron.apply(key) : super.getProperty(key);
            }
        });
        try {
            return work.get();
        } finally {
            System.setProperties(real);
        }
    }
}
