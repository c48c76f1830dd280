package io.balsa.mapreduce.code;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;

import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.GuardedLogger;

/** Lists jars and folders of classes with all that their manifests add, in the order of search. */
final class ClassPath {
    private final Set<Path> all = new LinkedHashSet<>();
    private final boolean copying;

    private ClassPath(boolean copying) {
        this.copying = copying;
    }

    /** Leaves out, with a warning, a manifest's folder that holds its jar: that may be a whole home folder. */
    static List<Path> toCopy(List<String> jars) throws IOException {
        return new ClassPath(true).list(jars);
    }

    /** Follows the manifests of originals as the JVM does: jobs that earlier versions have stored have no copies. */
    static List<Path> toLoad(List<String> jars) throws IOException {
        return new ClassPath(false).list(jars);
    }

    /**
     * Returns the empty file that marks a jar as a copy. A copy's manifest is not followed: it names originals, whose
     * copies are listed already. Editing the manifest instead would break the jar's signature.
     */
    static Path markOf(Path jar) {
        return jar.resolveSibling(jar.getFileName() + ".frozen");
    }

    private List<Path> list(List<String> jars) throws IOException {
        for (final String jar : jars) {
            if (!Files.isReadable(Path.of(jar))) {
                throw new IOException("no jar at " + jar + "; build it, or give its path");
            }
            add(Path.of(jar));
        }
        return List.copyOf(all);
    }

    private void add(Path jar) throws IOException {
        if (!all.add(jar) || Files.isDirectory(jar) || Files.exists(markOf(jar))) {
            return;
        }
        for (final String entry : classPathOf(jar).split("\\s+")) {
            final URI named;
            try {
                named = jar.toUri().resolve(entry);
            } catch (final IllegalArgumentException e) {
                continue; // as the JVM does
            }
            if (!entry.isEmpty() && "file".equals(named.getScheme()) && named.getPath() != null) {
                addNamed(jar, Path.of(named.getPath()).normalize());
            }
        }
    }

    private void addNamed(Path jar, Path named) throws IOException {
        if (Files.isRegularFile(named)) {
            try {
                classPathOf(named);
            } catch (final IOException e) {
                if (!(e.getCause() instanceof ZipException) && Files.isReadable(named)) {
                    FileFailures.rethrowUnlessDamage(e);
                }
                warn(jar, named, "is no readable jar; build it again if the job needs it"); // the JVM skips it too
                return;
            }
            add(named);
        } else if (Files.isDirectory(named)) {
            if (copying && holds(named, jar)) {
                warn(jar, named, "holds the jar itself; move what the job needs of it into a jar or another folder");
            } else {
                add(named);
            }
        }
    }

    /** The jar may be a link, so both its own place and that of its target count. */
    private static boolean holds(Path folder, Path jar) throws IOException {
        final Path real = folder.toRealPath();
        return jar.toAbsolutePath().normalize().startsWith(folder) || jar.toRealPath().startsWith(real)
            || jar.toAbsolutePath().resolveSibling(".").toRealPath().startsWith(real);
    }

    private void warn(Path jar, Path named, String why) {
        if (copying) {
            GuardedLogger.of(ClassPath.class).log(System.Logger.Level.WARNING,
                named + " in the Class-Path of " + jar + " is left out, since it " + why);
        }
    }

    /** Reads the bytes first, since the JDK reports a malformed manifest in the same way as a failed read. */
    private static Manifest manifestOf(JarFile jar) throws IOException {
        final ZipEntry entry = jar.getEntry(JarFile.MANIFEST_NAME);
        if (entry == null) {
            return jar.getManifest(); // its name may be in lower case
        }
        final byte[] bytes = jar.getInputStream(entry).readAllBytes();
        try {
            return new Manifest(new ByteArrayInputStream(bytes));
        } catch (final IOException malformed) {
            throw new ZipException(malformed.getMessage());
        }
    }

    private static String classPathOf(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile(), false)) {
            final Manifest manifest = manifestOf(file);
            return manifest == null ? ""
                : Objects.toString(manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH), "");
        } catch (final ZipException e) {
            throw new IOException(jar + " is not a whole jar (" + e.getMessage() + "); build it again", e);
        }
    }
}
