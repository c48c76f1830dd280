package io.balsa.mmap;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chronicle's start leaves an embedder's JVM as it was, and an application that has closed its log can be unloaded. */
@Tag("system")
class ChronicleRuntimeTest {
    /** Makes a collection clear soft references, as one does when memory is short. */
    private static final String NO_SOFT_REFERENCES = "-XX:SoftRefLRUPolicyMSPerMB=0";

    @TempDir
    private Path temp;

    @Test
    void aFileOfPropertiesIsLoadedOnlyWhereTheEmbedderNamesIt() throws Exception {
        final Path above = Files.writeString(temp.resolve("system.properties"), "mode=above");
        Files.writeString(Files.createDirectory(temp.resolve("work")).resolve("system.properties"), "mode=beside");
        assertEquals(List.of("mode: null, file: null"), run(List.of(), Properties.class));
        assertEquals(List.of("mode: above, file: " + above),
            run(List.of("-Dsystem.properties=" + above), Properties.class));
    }

    @Test
    void anApplicationBelowBalsaIsUnloadedWhileChronicleRunsOn() throws Exception {
        assertEquals(List.of("unloaded: true", "threads: [background~resource~releaser, disk~space~checker]"),
            run(List.of(NO_SOFT_REFERENCES), Server.class));
    }

    @Test
    void anApplicationThatBringsBalsaIsUnloadedAfterTheStop() throws Exception {
        assertEquals(List.of("unloaded: true", "threads: []"),
            run(List.of(NO_SOFT_REFERENCES, "-Dbundled=true"), Server.class));
    }

    private List<String> run(List<String> options, Class<?> main) throws IOException, InterruptedException {
        final Path dir = Directories.formatted(Files.createTempDirectory(temp, "node"));
        final Path working = Files.createDirectories(temp.resolve("work"));
        return ChildJvm.of(main, dir, options.toArray(String[]::new)).in(working).run().expect(0).lines();
    }

    /** Opens the log, and prints what became of the properties. */
    static final class Properties {
        private Properties() {
        }

        public static void main(String[] args) {
            Directories.use(Path.of(args[0]), storage -> {});
            System.out.println("mode: " + System.getProperty("mode") + ", file: "
                + System.getProperty("system.properties"));
        }
    }

    /** Writes some segments, with an object of its own wherever a new thread would inherit it. */
    public static final class Application implements Consumer<Path> {
        private static final ThreadLocal<Object> CONTEXT = new InheritableThreadLocal<>();

        @Override
        public void accept(Path dir) {
            CONTEXT.set(this);
            Writing.segments(dir);
            if (MmapStorage.class.getClassLoader() == getClass().getClassLoader()) {
                ChronicleRuntime.stop();
                Writing.segments(dir); // a late user finds the library working, and starts no thread
            }
        }
    }

    /** Is public for the application, which may belong to another class loader. */
    public static final class Writing {
        private Writing() {
        }

        public static void segments(Path dir) {
            Directories.use(dir, storage -> Directories.appendDurably(storage.log(), 1, 30, 20_000));
        }
    }

    /** Runs the application in a class loader of its own, and prints what is left of it. */
    static final class Server {
        private Server() {
        }

        public static void main(String[] args) throws Exception {
            final Set<Thread> before = Thread.getAllStackTraces().keySet();
            final WeakReference<ClassLoader> loader = deploy(Path.of(args[0]));
            Poll.await("the application is unloaded", () -> {
                System.gc();
                return loader.refersTo(null);
            });
            System.out.println("unloaded: " + loader.refersTo(null));
            System.out.println("threads: " + Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !before.contains(thread)).map(thread -> thread.getName().replaceAll(".*/", ""))
                .sorted().toList());
        }

        private static WeakReference<ClassLoader> deploy(Path dir) throws Exception {
            final List<URL> all = new ArrayList<>();
            for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
                all.add(Path.of(entry).toUri().toURL());
            }
            final URL[] urls = all.toArray(URL[]::new);
            try (URLClassLoader loader = Boolean.getBoolean("bundled")
                ? new URLClassLoader(urls, ClassLoader.getPlatformClassLoader()) : new ApplicationOnly(urls)) {
                @SuppressWarnings("unchecked")
                final Consumer<Path> application =
                    (Consumer<Path>) loader.loadClass(Application.class.getName()).getConstructor().newInstance();
                final Thread thread = new Thread(() -> application.accept(dir));
                thread.setContextClassLoader(loader);
                thread.setUncaughtExceptionHandler((ended, thrown) -> System.out.println(thrown));
                thread.start();
                thread.join();
                return new WeakReference<>(loader);
            }
        }
    }

    /** Defines the application itself, and leaves all other classes to its parent. */
    private static final class ApplicationOnly extends URLClassLoader {
        ApplicationOnly(URL[] urls) {
            super(urls);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            return name.equals(Application.class.getName()) ? findClass(name) : super.loadClass(name, resolve);
        }
    }
}
