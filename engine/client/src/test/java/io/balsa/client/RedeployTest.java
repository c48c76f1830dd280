package io.balsa.client;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.balsa.client.deployed.Application;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Deploys an application below the class loader that holds Balsa, as a server with shared libraries does. */
class RedeployTest {
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(30);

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
        final ReferenceQueue<ClassLoader> collected = new ReferenceQueue<>();
        final WeakReference<ClassLoader> loader = deploy(directory, collected);
        final long startNs = System.nanoTime();
        do { // idle threads end within seconds
            collectAll();
        } while (collected.remove(500) == null && System.nanoTime() - startNs < PATIENCE_NS);
        assertTrue(loader.refersTo(null), () -> "the loader is kept; it is the context of " + threadsOf(loader.get()));
    }

    /** Also clears soft references, by which the JDK's method handles keep any record that was compared. */
    private static void collectAll() {
        final int beyondTheHeap = Math.toIntExact(Runtime.getRuntime().maxMemory() / Long.BYTES + 1);
        assertThrows(OutOfMemoryError.class, () -> assertNotNull(new long[beyondTheHeap]));
    }

    /** The calling thread lives on, as those of a server do, so what is left in its thread locals counts. */
    @SuppressWarnings("unchecked")
    private static WeakReference<ClassLoader> deploy(Path directory, ReferenceQueue<ClassLoader> collected)
        throws ReflectiveOperationException {
        final ClassLoader loader = new Deployment();
        final ClassLoader former = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            ((Consumer<Path>) loader.loadClass(Application.class.getName()).getConstructor().newInstance())
                .accept(directory);
        } finally {
            Thread.currentThread().setContextClassLoader(former);
        }
        return new WeakReference<>(loader, collected);
    }

    private static List<String> threadsOf(ClassLoader loader) {
        return Thread.getAllStackTraces().keySet().stream().filter(thread -> thread.getContextClassLoader() == loader)
            .map(Thread::getName).toList();
    }
}
