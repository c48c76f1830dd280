package io.balsa.mapreduce.code;

import java.io.Closeable;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipFile;

import io.balsa.raft.shared.SystemPaths;

/** Reads one jar or folder of classes, and nothing that its manifest names. Any thread. */
sealed interface Source extends Closeable {
    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    record Content(byte[] bytes, CodeSource origin, Optional<Manifest> manifest) {}

    static Source open(Path path) throws IOException {
        final URL url = path.toUri().toURL();
        return Files.isDirectory(path) ? new Folder(url, SystemPaths.absolute(path))
            : new Jar(url, new JarFile(path.toFile(), true, ZipFile.OPEN_READ, JarFile.runtimeVersion()));
    }

    URL url();

    Optional<URL> find(String name);

    Optional<Content> read(String name) throws IOException;

    /** Checks signatures, and takes the entries for this JVM's version from a multi-release jar. */
    record Jar(URL url, JarFile file) implements Source {
        @Override
        public Optional<URL> find(String name) {
            return Optional.ofNullable(file.getJarEntry(name))
                .map(entry -> locate(entry.isDirectory() ? name : entry.getRealName()));
        }

        private URL locate(String entry) {
            try {
                return new URI("jar:" + url + "!" + new URI(null, null, "/" + entry, null).getRawPath()).toURL();
            } catch (final URISyntaxException | MalformedURLException e) {
                throw new IllegalArgumentException(entry + " in " + url + " has no URL", e);
            }
        }

        @Override
        public Optional<Content> read(String name) throws IOException {
            final JarEntry entry = file.getJarEntry(name);
            if (entry == null) {
                return Optional.empty();
            }
            try (InputStream content = file.getInputStream(entry)) {
                final byte[] bytes = content.readAllBytes(); // the signers are known only after this
                return Optional.of(new Content(bytes, new CodeSource(url, entry.getCodeSigners()),
                    Optional.ofNullable(file.getManifest())));
            }
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    record Folder(URL url, Path root) implements Source {
        private Optional<File> file(String name) {
            try {
                return Optional.of(root.resolve(name).normalize())
                    .filter(path -> path.startsWith(root) && Files.exists(path)).map(Path::toFile);
            } catch (final InvalidPathException e) {
                return Optional.empty();
            }
        }

        @Override
        public Optional<URL> find(String name) {
            return file(name).map(file -> {
                try {
                    return file.toURI().toURL();
                } catch (final MalformedURLException e) {
                    throw new IllegalArgumentException(file + " has no URL", e);
                }
            });
        }

        @Override
        public Optional<Content> read(String name) throws IOException {
            final Optional<File> file = file(name);
            if (file.isEmpty()) {
                return Optional.empty();
            }
            try (InputStream content = new FileInputStream(file.get())) {
                return Optional.of(
                    new Content(content.readAllBytes(), new CodeSource(url, (CodeSigner[]) null), Optional.empty()));
            }
        }

        @Override
        public void close() {
            // nothing is open
        }
    }
}
