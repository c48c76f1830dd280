package io.balsa.monitor;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Holds the space of a node's fullest file system, and the lengths of its files. */
record DiskUsage(long free, long size, long log, int segments, long snapshots, OptionalLong newestSnapshotMs) {
    /** Measures the directory of a node; empty when it cannot be read. */
    static Optional<DiskUsage> of(Path dir) {
        try {
            final FileStore store = fullestStore(dir);
            final Map<String, BasicFileAttributes> log = filesIn(dir.resolve("log"));
            final Map<String, BasicFileAttributes> snapshots = filesIn(dir.resolve("snapshots"));
            return Optional.of(new DiskUsage(store.getUsableSpace(), store.getTotalSpace(), length(log),
                (int) log.keySet().stream().filter(name -> name.endsWith(".cq4")).count(), length(snapshots),
                snapshots.entrySet().stream().filter(file -> file.getKey().endsWith(".snapshot"))
                    .mapToLong(file -> file.getValue().lastModifiedTime().toMillis()).max()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Log and snapshots may have volumes of their own, and an alert must see whichever fills. */
    private static FileStore fullestStore(Path dir) throws IOException {
        FileStore fullest = Files.getFileStore(dir);
        for (final Path folder : List.of(dir.resolve("log"), dir.resolve("snapshots"))) {
            if (Files.isDirectory(folder)
                && !Files.getAttribute(folder, "unix:dev").equals(Files.getAttribute(dir, "unix:dev"))) {
                final FileStore store = Files.getFileStore(folder);
                fullest = freeShare(store) < freeShare(fullest) ? store : fullest;
            }
        }
        return fullest;
    }

    private static double freeShare(FileStore store) throws IOException {
        final long size = store.getTotalSpace();
        return size == 0 ? 1 : (double) store.getUsableSpace() / size;
    }

    private static long length(Map<String, BasicFileAttributes> files) {
        return files.values().stream().mapToLong(BasicFileAttributes::size).sum();
    }

    private static Map<String, BasicFileAttributes> filesIn(Path folder) throws IOException {
        final Map<String, BasicFileAttributes> files = new HashMap<>();
        Files.walkFileTree(folder.resolve("."), new SimpleFileVisitor<>() { // the folder may be a link
            @Override
            public FileVisitResult preVisitDirectory(Path inner, BasicFileAttributes attributes) {
                // A volume also holds what a rebuild has set aside, and the folders of others.
                final String name = String.valueOf(inner.getFileName());
                return name.equals(".") || name.startsWith("run-") ? FileVisitResult.CONTINUE
                    : FileVisitResult.SKIP_SUBTREE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                files.put(file.toString(), attributes);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) {
                return FileVisitResult.CONTINUE; // the node deletes files meanwhile
            }
        });
        return files;
    }
}
