package io.balsa.node;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import org.jspecify.annotations.Nullable;

/**
 * Gives real files paths that tell a hook of each call on them, so that a test of the public API can fail any one.
 * Calls through {@link Path#toFile}, as those of Chronicle Queue, bypass the hook.
 */
final class HookedFiles extends FileSystemProvider {
    /** The name of all calls that need a descriptor. */
    static final String OPEN = "open";
    private static final FileSystem REAL = FileSystems.getDefault();
    private static final FileSystemProvider FILES = REAL.provider();

    @FunctionalInterface
    interface Hook {
        void before(String call, Path file) throws IOException;
    }

    private final Hook hook;
    private final FileSystem system = new HookedSystem();

    HookedFiles(Hook hook) {
        this.hook = hook;
    }

    Path hooked(Path real) {
        return (Path) Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Path.class},
            new HookedPath(real));
    }

    private static Path real(Path path) {
        return REAL.getPath(path.toString());
    }

    private Path before(String call, Path path) throws IOException {
        hook.before(call, real(path));
        return real(path);
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
        throws IOException {
        return new HookedChannel(real(path), FILES.newFileChannel(before(OPEN, path), options, attributes), hook);
    }

    @Override
    public FileChannel newByteChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
        throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path dir, DirectoryStream.Filter<? super Path> filter)
        throws IOException {
        final DirectoryStream<Path> entries = FILES.newDirectoryStream(before(OPEN, dir), filter);
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return StreamSupport.stream(entries.spliterator(), false).map(HookedFiles.this::hooked).iterator();
            }

            @Override
            public void close() throws IOException {
                entries.close();
            }
        };
    }

    @Override
    public void createDirectory(Path dir, FileAttribute<?>... attributes) throws IOException {
        FILES.createDirectory(before("mkdir", dir), attributes);
    }

    @Override
    public void createLink(Path link, Path existing) throws IOException {
        FILES.createLink(before("link", link), real(existing));
    }

    @Override
    public void createSymbolicLink(Path link, Path target, FileAttribute<?>... attributes) throws IOException {
        FILES.createSymbolicLink(before("link", link), real(target), attributes);
    }

    @Override
    public Path readSymbolicLink(Path link) throws IOException {
        return FILES.readSymbolicLink(before("stat", link));
    }

    @Override
    public void delete(Path path) throws IOException {
        FILES.delete(before("delete", path));
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) throws IOException {
        FILES.copy(before(OPEN, source), real(target), options);
    }

    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        FILES.move(before("rename", source), real(target), options);
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return FILES.getFileStore(before(OPEN, path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        FILES.checkAccess(before("stat", path), modes);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
        throws IOException {
        return FILES.readAttributes(before("stat", path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) throws IOException {
        return FILES.readAttributes(before("stat", path), attributes, options);
    }

    @Override
    public boolean isSameFile(Path path, Path other) throws IOException {
        return FILES.isSameFile(before("stat", path), real(other));
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return FILES.getFileAttributeView(real(path), type, options);
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean isHidden(Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public String getScheme() {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }

    private final class HookedPath implements InvocationHandler {
        private final Path path;

        HookedPath(Path path) {
            this.path = path;
        }

        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            if (method.getName().equals("getFileSystem")) {
                return system;
            }
            if (method.getName().equals("toRealPath")) {
                hook.before("stat", path);
            }
            try {
                final Object result = method.invoke(path, Stream.ofNullable(arguments).flatMap(Stream::of)
                    .map(argument -> argument instanceof Path other ? real(other) : argument).toArray());
                // Bare names stay real, since the log compares them with those that Chronicle Queue reports.
                return result instanceof Path other && other.isAbsolute() ? hooked(other) : result;
            } catch (InvocationTargetException e) {
                throw e.getTargetException();
            }
        }
    }

    private final class HookedSystem extends FileSystem {
        @Override
        public FileSystemProvider provider() {
            return HookedFiles.this;
        }

        @Override
        public Set<String> supportedFileAttributeViews() {
            return REAL.supportedFileAttributeViews();
        }

        @Override
        public PathMatcher getPathMatcher(String pattern) {
            return REAL.getPathMatcher(pattern);
        }

        @Override
        public Path getPath(String first, String... more) {
            return hooked(REAL.getPath(first, more));
        }

        @Override
        public String getSeparator() {
            return REAL.getSeparator();
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public Iterable<Path> getRootDirectories() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Iterable<FileStore> getFileStores() {
            throw new UnsupportedOperationException();
        }

        @Override
        public UserPrincipalLookupService getUserPrincipalLookupService() {
            throw new UnsupportedOperationException();
        }

        @Override
        public WatchService newWatchService() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException();
        }
    }
}
