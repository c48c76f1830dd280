package io.balsa.mapreduce.code;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.balsa.raft.shared.Causes;

/** Copies jars and side files into a folder. Each failure is one line that names the file. */
public final class Copies {
    private final Path folder;
    private final boolean durable;

    /**
     * @param folder  exists; a copy that it holds already stays as it is
     * @param durable whether the copies must outlast a crash of the computer
     */
    public Copies(Path folder, boolean durable) {
        this.folder = folder;
        this.durable = durable;
    }

    /** Copies jars, folders of classes, and all that their manifests add. Returns the copies in the order of search. */
    public List<String> jars(List<String> jars) throws IOException {
        final List<String> copies = new ArrayList<>();
        for (final Path jar : ClassPath.toCopy(jars)) {
            final Path target = folder.resolve("jar-" + copies.size()).resolve(jar.getFileName());
            copies.add(copy("jar", jar, target));
            if (!Files.exists(ClassPath.markOf(target))) {
                force(Files.createFile(ClassPath.markOf(target)));
            }
        }
        return copies;
    }

    /** Copies a side file or a folder. All lie side by side, so that a script finds the modules that it imports. */
    public String sideFile(String name, String file) throws IOException {
        if (!Files.exists(Path.of(file))) {
            throw new IOException("no side file at " + file + "; check the path");
        }
        return copy("side file", Path.of(file), folder.resolve("files").resolve(name));
    }

    private String copy(String role, Path source, Path target) throws IOException {
        try {
            if (!Files.exists(target)) {
                openToAll(Files.createDirectories(target.getParent()));
                if (folder.toRealPath().startsWith(source.toRealPath())) {
                    throw new IOException("it holds the job's own folder; move the one or the other");
                }
                copyTree(source, target);
            }
            return target.toString();
        } catch (final IOException e) {
            throw new IOException(role + " " + source + " cannot be copied to " + folder + ": "
                + Causes.of(e), e);
        }
    }

    /** Follows links. The system refuses a path through too many of them, which ends a cycle. */
    private void copyTree(Path source, Path target) throws IOException {
        final BasicFileAttributes before = Files.readAttributes(source, BasicFileAttributes.class);
        if (before.isDirectory()) {
            openToAll(Files.createDirectory(target));
            try (Stream<Path> entries = Files.list(source)) {
                for (final Path entry : entries.toList()) {
                    copyTree(entry, target.resolve(entry.getFileName()));
                }
            }
            return;
        }
        if (!before.isRegularFile()) {
            throw new IOException(source + " is not a regular file; save it as one");
        }
        Files.copy(source, target);
        final BasicFileAttributes after = Files.readAttributes(source, BasicFileAttributes.class);
        if (after.size() != before.size() || !after.lastModifiedTime().equals(before.lastModifiedTime())) {
            throw new IOException(source + " has changed meanwhile; submit the job again");
        }
        openToAll(target);
        force(target);
    }

    /**
     * Workers may run under another account, so the folder around the copies alone decides who reads them. As on
     * Hadoop, a script needs no chmod. A file system without modes refuses, and its files need none.
     */
    static void openToAll(Path copy) {
        final boolean unusedReadable = copy.toFile().setReadable(true, false);
        final boolean unusedExecutable = copy.toFile().setExecutable(true, false);
    }

    private void force(Path file) throws IOException {
        if (durable) {
            try (FileChannel copy = FileChannel.open(file)) {
                copy.force(true);
            }
        }
    }
}
