package io.balsa.mapreduce.code;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Optional;
import java.util.jar.Manifest;

import org.agrona.CloseHelper;

/**
 * Loads a job's classes and resources from its jars first, and then from the program's class path. The JDK and the
 * MapReduce API always come from the program, which shares their types with the job.
 *
 * <p>A job with an SLF4J binding gets an SLF4J of its own. Any other job logs through the program's.
 */
public final class JobLoader extends URLClassLoader {
    private static final String API = "io.balsa.mapreduce.";
    private static final String SLF4J = "org.slf4j.";
    private static final String SLF4J_PROVIDER = "org.slf4j.spi.SLF4JServiceProvider";
    private static final String SERVICES = "META-INF/services/";

    static {
        registerAsParallelCapable();
    }

    private final boolean bindsSlf4j;
    /** Empty once this is closed. The superclass gets no jars, since it would follow their manifests. */
    private volatile List<Source> sources;

    private JobLoader(List<Source> sources, ClassLoader parent) {
        super(new URL[0], parent);
        this.sources = List.copyOf(sources);
        final boolean version1 = has("org.slf4j.LoggerFactory") && !has(SLF4J_PROVIDER);
        bindsSlf4j = version1 ? has("org.slf4j.impl.StaticLoggerBinder")
            : findResource(SERVICES + SLF4J_PROVIDER) != null;
    }

    /**
     * Opens a loader above the {@linkplain #context context loader}.
     *
     * @throws IOException one line, if a jar is missing
     */
    public static JobLoader open(List<String> jars) throws IOException {
        final List<Source> sources = new ArrayList<>();
        try {
            for (final Path jar : ClassPath.toLoad(jars)) {
                sources.add(Source.open(jar));
            }
        } catch (final IOException e) {
            CloseHelper.quietCloseAll(sources);
            throw e;
        }
        return new JobLoader(sources, context());
    }

    /** Returns the calling thread's context loader, or the program's loader if the thread has none. */
    public static ClassLoader context() {
        final ClassLoader context = Thread.currentThread().getContextClassLoader();
        return context == null ? JobLoader.class.getClassLoader() : context;
    }

    private boolean has(String className) {
        return findResource(fileOf(className)) != null;
    }

    private static String fileOf(String className) {
        return className.replace('.', '/') + ".class";
    }

    private boolean isShared(String className) {
        return className.startsWith(API) || className.startsWith(SLF4J) && !bindsSlf4j
            || getPlatformClassLoader().getResource(fileOf(className)) != null;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            final Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            if (has(name) && !isShared(name)) {
                return findClass(name);
            }
            return bindsSlf4j && name.startsWith(SLF4J) ? defineCopy(name) : super.loadClass(name, resolve);
        }
    }

    /** The job has a binding and lacks SLF4J itself. The program's classes are bound already, but their copies not. */
    private Class<?> defineCopy(String name) throws ClassNotFoundException {
        try (InputStream file = getParent().getResourceAsStream(fileOf(name))) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            final byte[] bytes = file.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length);
        } catch (final IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    @Override
    public URL getResource(String name) {
        final URL own = findResource(name);
        return own == null ? super.getResource(name) : own;
    }

    @Override
    public Enumeration<URL> getResources(String name) throws IOException {
        final List<URL> found = Collections.list(findResources(name));
        if (!isOwnService(name)) {
            found.addAll(Collections.list(getParent().getResources(name)));
        }
        return Collections.enumeration(found);
    }

    /** Where the job has its own copy of a service's interface, the program's providers implement another type. */
    private boolean isOwnService(String resource) {
        if (!resource.startsWith(SERVICES)) {
            return false;
        }
        final String service = resource.substring(SERVICES.length());
        return service.equals(SLF4J_PROVIDER) ? bindsSlf4j : has(service) && !isShared(service);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        try {
            for (final Source source : sources) {
                final Optional<Source.Content> found = source.read(fileOf(name));
                if (found.isPresent()) {
                    final Source.Content content = found.get();
                    content.manifest().ifPresent(manifest -> describePackage(name, manifest, source.url()));
                    return defineClass(name, content.bytes(), 0, content.bytes().length, content.origin());
                }
            }
        } catch (final IOException e) {
            throw new ClassNotFoundException(name, e);
        }
        throw new ClassNotFoundException(name);
    }

    /** Libraries read their own version from their package. */
    private void describePackage(String className, Manifest manifest, URL jar) {
        final int dot = className.lastIndexOf('.');
        if (dot > 0 && getDefinedPackage(className.substring(0, dot)) == null) {
            try {
                definePackage(className.substring(0, dot), manifest, jar);
            } catch (final IllegalArgumentException e) {
                // another thread was first
            }
        }
    }

    @Override
    public URL findResource(String name) {
        return sources.stream().flatMap(source -> source.find(name).stream()).findFirst().orElse(null);
    }

    @Override
    public Enumeration<URL> findResources(String name) {
        return Collections.enumeration(sources.stream().flatMap(source -> source.find(name).stream()).toList());
    }

    @Override
    public URL[] getURLs() {
        return sources.stream().map(Source::url).toArray(URL[]::new);
    }

    @Override
    public void close() throws IOException {
        final List<Source> open = sources;
        sources = List.of();
        CloseHelper.quietCloseAll(open);
        super.close();
    }
}
