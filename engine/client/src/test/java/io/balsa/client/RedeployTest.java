package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import io.balsa.client.deployed.Application;
import io.balsa.harness.Poll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys an application below the class loader that holds Balsa, as a server with shared libraries does. */
@Tag("system")
class RedeployTest {
    /** Defines the application's classes itself. */
    private static final class Deployment extends ClassLoader {
        Deployment() {
            super(RedeployTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(Application.class.getName())) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                final Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                final byte[] bytes = in.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    @Test
    void nothingKeepsTheLoaderOfAClosedApplication(@TempDir Path directory) throws Exception {
        final WeakReference<ClassLoader> loader = deploy(directory);
        // Idle threads end within seconds.
        new Poll(Duration.ofMillis(500), () -> "it is the context of " + threadsOf(loader.get())).until(() -> {
            collectAll();
            return loader.refersTo(null);
        }, Poll.PATIENCE, "the loader is not collected");
    }

    /** Also clears soft references, by which the JDK's method handles keep any record that was compared. */
    private static void collectAll() {
        final int beyondTheHeap = Math.toIntExact(Runtime.getRuntime().maxMemory() / Long.BYTES + 1);
        assertThrows(OutOfMemoryError.class, () -> assertNotNull(new long[beyondTheHeap]));
    }

    /** The calling thread lives on, as those of a server do, so what is left in its thread locals counts. */
    @SuppressWarnings("unchecked")
    private static WeakReference<ClassLoader> deploy(Path directory) throws ReflectiveOperationException {
        final ClassLoader loader = new Deployment();
        final ClassLoader former = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            ((Consumer<Path>) loader.loadClass(Application.class.getName()).getConstructor().newInstance())
                .accept(directory);
        } finally {
            Thread.currentThread().setContextClassLoader(former);
        }
        return new WeakReference<>(loader);
    }

    private static List<String> threadsOf(ClassLoader loader) {
        return Thread.getAllStackTraces().keySet().stream().filter(thread -> thread.getContextClassLoader() == loader)
            .map(Thread::getName).toList();
    }
}
