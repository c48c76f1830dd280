package io.balsa.node;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.mmap.shared.Strangers;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Trees;
import org.jspecify.annotations.Nullable;

/**
 * Directories that come to be together: each is filled under another name beside its own, and all get theirs once all
 * are whole. A half one would pass for a new node's. Where it fails, what was made is gone again.
 */
final class NewDirectories implements AutoCloseable {
    private static final String UNFINISHED = ".restoring";

    /** What is filled, by the name it will get. */
    private final Map<Path, Path> unfinished = new TreeMap<>();
    /** The innermost first. */
    private final Deque<Path> parentsMade = new ArrayDeque<>();
    private final Deque<Path> published = new ArrayDeque<>();
    private boolean done;

    private NewDirectories() {
    }

    /**
     * Looks at all of them before anything is made.
     *
     * @param directories must not exist, or hold nothing but what systems and tools leave in any directory
     * @throws RaftException when one does
     */
    static NewDirectories begin(Collection<Path> directories) throws IOException {
        for (final Path dir : directories) {
            requireNothingIn(dir);
        }
        final NewDirectories made = new NewDirectories();
        final String mark = "." + HexFormat.of().toHexDigits(new SecureRandom().nextLong()) + UNFINISHED;
        try {
            for (final Path dir : directories) {
                final Path place = dir.toAbsolutePath().normalize();
                made.makeParents(place.getParent());
                // what is there already may be a volume, which cannot be replaced
                made.unfinished.put(place, OwnerOnly.createDirectory(Files.isDirectory(place)
                    ? place.resolve(mark) : place.resolveSibling(place.getFileName() + mark)));
            }
            return made;
        } catch (IOException | RuntimeException e) {
            made.close();
            throw e;
        }
    }

    private static void requireNothingIn(Path dir) throws IOException {
        if (Files.isDirectory(dir)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(dir, file -> !Strangers.isStranger(file))) {
                if (!files.iterator().hasNext()) {
                    return;
                }
            }
        } else if (!Files.exists(dir)) {
            return;
        }
        throw new RaftException("directory " + dir + " is not empty; choose another for the new member");
    }

    /** From the outermost in, each durable in the one around it. */
    private void makeParents(@Nullable Path dir) throws IOException {
        if (dir == null || Files.isDirectory(dir)) {
            return;
        }
        makeParents(dir.getParent());
        OwnerOnly.createDirectory(dir);
        parentsMade.push(dir);
        forceName(dir);
    }

    /** Where to put what belongs into {@code dir}. */
    Path unfinished(Path dir) {
        return Objects.requireNonNull(unfinished.get(dir.toAbsolutePath().normalize()));
    }

    /** Gives all of them their names, durably. */
    void publish() throws IOException {
        for (final Map.Entry<Path, Path> one : unfinished.entrySet()) {
            if (one.getValue().startsWith(one.getKey())) {
                publishIn(one.getKey(), one.getValue());
            } else {
                publish(one.getValue(), one.getKey());
            }
        }
        for (final Path dir : published) {
            forceName(dir);
        }
        done = true;
    }

    /** The vote at the end: without it the directory is not taken for a member's. */
    private void publishIn(Path dir, Path whole) throws IOException {
        final List<Path> parts = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(whole)) {
            files.forEach(parts::add);
        }
        parts.sort(Comparator.comparing(part -> part.endsWith("vote")));
        for (final Path part : parts) {
            publish(part, dir.resolve(whole.relativize(part)));
        }
        Files.delete(whole);
    }

    private void publish(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        published.push(to);
    }

    /** Makes the name of {@code dir} durable in the directory around it. */
    private static void forceName(Path dir) throws IOException {
        try (FileChannel directory = FileChannel.open(dir.resolveSibling("."), StandardOpenOption.READ)) {
            directory.force(true);
        }
    }

    /** Deletes what was made, unless it was published. */
    @Override
    public void close() throws IOException {
        if (done) {
            return;
        }
        for (final Path dir : published) {
            Trees.delete(dir);
        }
        for (final Path dir : unfinished.values()) {
            Trees.delete(dir);
        }
        for (final Path dir : parentsMade) {
            Files.deleteIfExists(dir);
        }
    }
}
