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
import java.util.stream.Stream;

import io.balsa.mmap.shared.DataFolder;
import io.balsa.mmap.shared.OwnerOnly;
import io.balsa.mmap.shared.Strangers;
import io.balsa.raft.spi.RaftException;
import io.balsa.raft.spi.Trees;
import org.jspecify.annotations.Nullable;

/**
 * Directories that come to be together: each is filled under another name beside its own, and all get theirs once all
 * are whole. A half one would pass for a new node's. Where it fails, what was made is gone again.
 *
 * <p>A {@link DataFolder} that exists already may be on another volume. Its files are written to a hidden folder within
 * it, through a link in the unfinished directory, so that no rename leaves a volume.
 */
final class NewDirectories implements AutoCloseable {
    private static final String UNFINISHED = ".restoring";

    /** What is filled, by the name it will get. */
    private final Map<Path, Path> unfinished = new TreeMap<>();
    /** The hidden folders on other volumes, by the links that lead to them. */
    private final Map<Path, Path> linked = new TreeMap<>();
    /** The innermost first. */
    private final Deque<Path> parentsMade = new ArrayDeque<>();
    private final Deque<Path> published = new ArrayDeque<>();
    private boolean done;

    private NewDirectories() {
    }

    /**
     * Looks at all of them before anything is made.
     *
     * @param directories must not exist, or hold nothing but what systems and tools leave in any directory, and
     *                    folders for log and snapshots that are as empty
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
                made.linkFolders(place, mark);
            }
            return made;
        } catch (IOException | RuntimeException e) {
            made.close();
            throw e;
        }
    }

    private static void requireNothingIn(Path dir) throws IOException {
        DataFolder.requireVolumes(dir);
        final List<Path> folders = Stream.of(DataFolder.values()).map(folder -> folder.of(dir)).toList();
        requireOnly(folders, dir);
        for (final Path folder : folders) {
            requireOnly(List.of(), folder);
        }
    }

    private static void requireOnly(List<Path> allowed, Path dir) throws IOException {
        final boolean isEmpty = Files.isDirectory(dir)
            ? filesIn(dir).stream().allMatch(file -> Strangers.isStranger(file) || allowed.contains(file))
            : !Files.exists(dir);
        if (!isEmpty) {
            throw new RaftException("directory " + dir + " is not empty; choose another for the new member");
        }
    }

    private static List<Path> filesIn(Path dir) throws IOException {
        final List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dir)) {
            files.forEach(found::add);
        }
        return found;
    }

    private void linkFolders(Path dir, String mark) throws IOException {
        for (final DataFolder folder : DataFolder.values()) {
            if (Files.isDirectory(folder.of(dir))) {
                final Path link = folder.of(unfinished(dir));
                final Path hidden = OwnerOnly.createDirectory(folder.of(dir).resolve("." + link.getFileName() + mark));
                linked.put(link, hidden);
                Files.createSymbolicLink(link, hidden);
            }
        }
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
        done = true;
    }

    /** The vote at the end: without it the directory is not taken for a member's. */
    private void publishIn(Path dir, Path whole) throws IOException {
        final List<Path> parts = filesIn(whole);
        parts.sort(Comparator.comparing(part -> part.endsWith("vote")));
        for (final Path part : parts) {
            final Path target = dir.resolve(whole.relativize(part));
            final Path hidden = linked.get(part);
            if (hidden == null) {
                publish(part, target);
            } else {
                publishIn(target, hidden);
                Files.delete(part);
            }
        }
        Files.delete(whole);
    }

    /** Forces each name at once, since the vote's volume could otherwise be ahead of the others. */
    private void publish(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        published.push(to);
        forceName(to);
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
        for (final Path dir : linked.values()) {
            Trees.delete(dir);
        }
        for (final Path dir : parentsMade) {
            Files.deleteIfExists(dir);
        }
    }
}
