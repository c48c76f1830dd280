package io.balsa.node;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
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
import java.util.regex.Pattern;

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
 * it, through a link in the unfinished directory, so that no rename leaves a volume. A directory that exists gets
 * its files one by one, so it has a {@link RestoreJournal}, by which the next restore undoes one that was killed.
 */
final class NewDirectories implements AutoCloseable {
    private static final String UNFINISHED = ".restoring";
    private static final Pattern UNFINISHED_SUFFIX = Pattern.compile("\\.[0-9a-f]{16}" + Pattern.quote(UNFINISHED));
    private static final String VOTE = "vote";

    /** What is filled, by the name it will get. */
    private final Map<Path, Path> unfinished = new TreeMap<>();
    /** The hidden folders on other volumes, by the links that lead to them. */
    private final Map<Path, Path> linked = new TreeMap<>();
    /** The innermost first. */
    private final Deque<Path> parentsMade = new ArrayDeque<>();
    private final Deque<Path> published = new ArrayDeque<>();
    /** The locked journals, by their unfinished directories. */
    private final Map<Path, RestoreJournal> journals = new TreeMap<>();
    private final Runnable afterStep;
    private boolean done;

    private NewDirectories(Runnable afterStep) {
        this.afterStep = afterStep;
    }

    /**
     * Looks at all of them before anything is made.
     *
     * @param directories must not exist, or hold nothing but what systems and tools leave in any directory, and
     *                    folders for log and snapshots that are as empty. What a killed restore left is deleted
     * @throws RaftException when one does
     */
    static NewDirectories begin(Collection<Path> directories) throws IOException {
        return begin(directories, () -> {});
    }

    /** Lets a test see each state that a crash can leave. */
    static NewDirectories begin(Collection<Path> directories, Runnable afterStep) throws IOException {
        final NewDirectories made = new NewDirectories(afterStep);
        final String suffix = "." + HexFormat.of().toHexDigits(new SecureRandom().nextLong()) + UNFINISHED;
        try {
            final List<Path> leftovers = new ArrayList<>();
            for (final Path dir : directories) {
                leftovers.addAll(made.leftoversIn(dir));
            }
            for (final Path leftover : leftovers) {
                made.delete(leftover);
            }
            for (final Path dir : directories) {
                final Path place = dir.toAbsolutePath().normalize();
                made.makeParents(place.getParent());
                // what is there already may be a volume, which cannot be replaced
                made.unfinished.put(place, OwnerOnly.createDirectory(Files.isDirectory(place)
                    ? place.resolve(suffix) : place.resolveSibling(place.getFileName() + suffix)));
                if (made.unfinished(place).startsWith(place)) {
                    made.beginJournal(made.unfinished(place));
                    made.linkFolders(place, suffix);
                }
            }
            return made;
        } catch (IOException | RuntimeException e) {
            made.close();
            throw e;
        }
    }

    /** Returns what killed restores have left, their journals last, and refuses a directory that holds more. */
    private List<Path> leftoversIn(Path dir) throws IOException {
        DataFolder.requireVolumes(dir);
        final List<Path> files = contentsOf(dir);
        final List<Path> killed = files.stream().filter(file -> Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)
            && UNFINISHED_SUFFIX.matcher(String.valueOf(file.getFileName())).matches()).toList();
        for (final Path whole : killed) {
            journals.put(whole, RestoreJournal.lock(whole));
        }
        final List<Path> leftovers = new ArrayList<>();
        for (final DataFolder folder : DataFolder.values()) {
            if (files.remove(folder.of(dir))) {
                files.addAll(contentsOf(folder.of(dir)));
                killed.forEach(whole -> leftovers.add(hiddenIn(folder.of(dir), String.valueOf(whole.getFileName()))));
            }
        }
        if (Files.exists(dir.resolve(VOTE))) { // a restore may have finished between the listing and the lock
            throw notEmpty(dir);
        }
        for (final Path file : files) {
            if (isInAJournal(file)) {
                leftovers.add(file);
            } else if (!Strangers.isStranger(file)) {
                throw notEmpty(Objects.requireNonNullElse(file.getParent(), dir));
            }
        }
        leftovers.addAll(killed);
        return leftovers;
    }

    private boolean isInAJournal(Path file) throws IOException {
        for (final RestoreJournal journal : journals.values()) {
            if (journal.lists(file)) {
                return true;
            }
        }
        return false;
    }

    private static List<Path> contentsOf(Path dir) throws IOException {
        if (Files.isDirectory(dir)) {
            return filesIn(dir);
        }
        if (Files.exists(dir)) {
            throw notEmpty(dir);
        }
        return new ArrayList<>();
    }

    private static RaftException notEmpty(Path dir) {
        return new RaftException("directory " + dir + " is not empty; choose another for the new member");
    }

    private static Path hiddenIn(Path folder, String suffix) {
        return folder.resolve("." + folder.getFileName() + suffix);
    }

    private void beginJournal(Path whole) throws IOException {
        forceName(whole);
        journals.put(whole, RestoreJournal.lock(whole));
        forceName(whole.resolve(RestoreJournal.NAME));
    }

    /** Deletes durably, since a journal on another volume must outlast what it lists. */
    private void delete(Path tree) throws IOException {
        unlock(tree);
        Trees.delete(tree);
        forceName(tree);
    }

    /** Comes before a deletion, since NFS keeps the folder of an open file. */
    private void unlock(Path whole) throws IOException {
        final RestoreJournal journal = journals.remove(whole);
        if (journal != null) {
            journal.close();
        }
    }

    private static List<Path> filesIn(Path dir) throws IOException {
        final List<Path> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(dir)) {
            files.forEach(found::add);
        }
        return found;
    }

    private void linkFolders(Path dir, String suffix) throws IOException {
        for (final DataFolder folder : DataFolder.values()) {
            if (Files.isDirectory(folder.of(dir))) {
                final Path link = folder.of(unfinished(dir));
                final Path hidden = OwnerOnly.createDirectory(hiddenIn(folder.of(dir), suffix));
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
                publishIn(one.getKey(), one.getValue(), Objects.requireNonNull(journals.get(one.getValue())));
            } else {
                publish(one.getValue(), one.getKey());
            }
        }
        done = true;
    }

    /** The vote at the end: without it the directory is not taken for a member's. */
    private void publishIn(Path dir, Path whole, RestoreJournal journal) throws IOException {
        final List<Path> parts = filesIn(whole);
        parts.remove(whole.resolve(RestoreJournal.NAME));
        parts.sort(Comparator.comparing(part -> part.endsWith(VOTE)));
        for (final Path part : parts) {
            final Path target = dir.resolve(whole.relativize(part));
            final Path hidden = linked.get(part);
            if (hidden == null) {
                journal.add(part);
                afterStep.run();
                publish(part, target);
            } else {
                publishIn(target, hidden, journal);
                Files.delete(part);
            }
        }
        delete(whole);
    }

    /** Forces each name at once, since the vote's volume could otherwise be ahead of the others. */
    private void publish(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        published.push(to);
        forceName(to);
    }

    /** Makes the name of {@code dir} durable in the directory around it. */
    private void forceName(Path dir) throws IOException {
        try (FileChannel directory = FileChannel.open(dir.resolveSibling("."), StandardOpenOption.READ)) {
            directory.force(true);
        }
        afterStep.run();
    }

    /** Deletes what was made, unless it was published. */
    @Override
    public void close() throws IOException {
        try {
            if (!done) {
                undo();
            }
        } finally {
            for (final Path whole : List.copyOf(journals.keySet())) {
                unlock(whole);
            }
        }
    }

    private void undo() throws IOException {
        for (final Path dir : published) {
            Trees.delete(dir);
        }
        for (final Path dir : linked.values()) {
            Trees.delete(dir);
        }
        for (final Path dir : unfinished.values()) {
            unlock(dir);
            Trees.delete(dir);
        }
        for (final Path dir : parentsMade) {
            Files.deleteIfExists(dir);
        }
    }
}
