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
import io.balsa.mmap.shared.Presence;
import io.balsa.mmap.shared.Strangers;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.SystemPaths;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.RaftException;
import org.jspecify.annotations.Nullable;

/**
 * Creates the directories of a restore, all or none. The caller fills an <em>unfinished</em> directory for each target
 * directory, and {@link #publish()} then moves them into place, since a half-filled target would pass for a new node's.
 * The unfinished directory lies beside its target, or inside it if the target exists. Without a successful
 * {@code publish}, {@link #close} deletes what was created.
 *
 * <p>A {@link DataFolder} that exists already may be on another volume. Its files are written to a hidden folder within
 * it, through a link in the unfinished directory, so that no rename leaves a volume. A target that exists gets its
 * files one by one, so it has a {@link RestoreJournal}, by which the next restore undoes one that was killed.
 */
final class NewDirectories implements AutoCloseable {
    static final String UNFINISHED = ".restoring";
    private static final System.Logger LOGGER = GuardedLogger.of(NewDirectories.class);
    private static final Pattern UNFINISHED_SUFFIX = Pattern.compile("\\.[0-9a-f]{16}" + Pattern.quote(UNFINISHED));
    private static final String VOTE = "vote";

    /** Maps the absolute path of each target to its unfinished directory. */
    private final Map<Path, Path> unfinished = new TreeMap<>();
    /** Maps each link in an unfinished directory to the hidden folder that it leads to. */
    private final Map<Path, Path> linked = new TreeMap<>();
    /** The parents of targets that were created here, the innermost first. */
    private final Deque<Path> parentsMade = new ArrayDeque<>();
    /** The files and folders that have their final names already, the latest first. */
    private final Deque<Rename> published = new ArrayDeque<>();
    /** The locked journals, by their unfinished directories. */
    private final Map<Path, RestoreJournal> journals = new TreeMap<>();
    private final Runnable afterStep;
    private boolean done;

    private record Rename(Path from, Path to) {
    }

    private NewDirectories(Runnable afterStep) {
        this.afterStep = afterStep;
    }

    /**
     * Creates an unfinished directory for each target, and any missing parents. Before that it checks all targets, and
     * then deletes what killed restores have left inside them.
     *
     * @param directories the targets. Each must be absent or empty. Files that {@link Strangers} recognizes, such as
     *     {@code Thumbs.db}, do not count, nor do folders for log and snapshots that are empty in the same sense
     * @throws RaftException when a target is not empty, or another restore is using it
     */
    static NewDirectories begin(Collection<Path> directories) throws IOException {
        return begin(directories, () -> {});
    }

    /**
     * Begins as {@link #begin(Collection)} does. {@code afterStep} runs after each durable step, also those of
     * {@code publish}, so that a test can see each state that a crash can leave.
     */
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
                final Path place = SystemPaths.absolute(dir);
                made.makeParents(place.getParent());
                // what is there already may be a volume, which cannot be replaced
                made.unfinished.put(place, OwnerOnly.createDirectory(Presence.isDirectory(place)
                    ? place.resolve(suffix) : place.resolveSibling(place.getFileName() + suffix)));
                if (made.unfinished(place).startsWith(place)) {
                    made.beginJournal(made.unfinished(place));
                    made.linkFolders(place, suffix);
                }
            }
            return made;
        } catch (IOException | RuntimeException | Error e) {
            made.close();
            throw e;
        }
    }

    /**
     * Returns the paths that killed restores have left in {@code dir}, in the order in which to delete them: the
     * unfinished directories, which hold the journals, come last. It locks those journals.
     *
     * @throws RaftException when {@code dir} holds a vote, or any file that is neither a leftover nor recognized by
     *     {@link Strangers}; also when a journal is in use, or the volume of a {@link DataFolder} is missing
     */
    private List<Path> leftoversIn(Path dir) throws IOException {
        DataFolder.requireVolumes(dir);
        final List<Path> files = contentsOf(dir);
        final List<Path> killed = files.stream().filter(file -> Presence.isDirectory(file, LinkOption.NOFOLLOW_LINKS)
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
        if (Presence.exists(dir.resolve(VOTE))) { // a restore may have finished between the listing and the lock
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
        if (Presence.isDirectory(dir)) {
            return filesIn(dir);
        }
        if (Presence.exists(dir)) {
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

    /** Must precede the deletion of the directory {@code whole}, since NFS keeps the folder of an open file. */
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
            if (Presence.isDirectory(folder.of(dir))) {
                final Path link = folder.of(unfinished(dir));
                final Path hidden = OwnerOnly.createDirectory(hiddenIn(folder.of(dir), suffix));
                linked.put(link, hidden);
                Files.createSymbolicLink(link, hidden);
            }
        }
    }

    private void makeParents(@Nullable Path dir) throws IOException {
        if (dir == null || Presence.isDirectory(dir)) {
            return;
        }
        makeParents(dir.getParent());
        OwnerOnly.createDirectory(dir);
        parentsMade.push(dir);
        forceName(dir);
    }

    /** Returns the unfinished directory to fill for {@code dir}, which must be one of the targets. */
    Path unfinished(Path dir) {
        return Objects.requireNonNull(unfinished.get(SystemPaths.absolute(dir)));
    }

    /**
     * Moves each unfinished directory to its target, durably: by one rename if the target was absent, and otherwise
     * entry by entry. Once this has returned, {@code close} deletes nothing.
     */
    void publish() throws IOException {
        for (final Map.Entry<Path, Path> one : unfinished.entrySet()) {
            if (one.getValue().startsWith(one.getKey())) {
                publishIn(one.getKey(), one.getValue(), Objects.requireNonNull(journals.get(one.getValue())));
            } else {
                publish(one.getValue(), one.getKey());
            }
        }
        done = true;
        deleteEmptied();
    }

    /** The members are complete by now, so a failure is only logged. */
    private void deleteEmptied() {
        try {
            for (final Path hidden : linked.values()) {
                delete(hidden);
            }
            for (final Path whole : List.copyOf(journals.keySet())) {
                delete(whole);
            }
        } catch (IOException | OutOfMemoryError e) {
            LOGGER.log(System.Logger.Level.WARNING, "the restore is complete, but folders named *" + UNFINISHED
                + " may be left in " + unfinished.keySet() + ": " + Causes.of(e) + "; delete them");
        }
    }

    /**
     * Journals each entry before it moves. The vote file moves last, since a directory without it is not taken for a
     * member's.
     *
     * @param whole an unfinished directory or a hidden folder, completely filled
     */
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
            }
        }
    }

    /** Forces the new name at once, since the vote's volume could otherwise be ahead of the others. */
    private void publish(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        published.push(new Rename(from, to));
        forceName(to);
    }

    /** Makes the creation, renaming or deletion of {@code dir} durable. {@code dir} may also be a file. */
    private void forceName(Path dir) throws IOException {
        try (FileChannel directory = FileChannel.open(dir.resolveSibling("."), StandardOpenOption.READ)) {
            directory.force(true);
        }
        afterStep.run();
    }

    /**
     * Deletes all that was created, even what has its final name, unless {@code publish} has succeeded. It always
     * unlocks the journals.
     */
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

    /**
     * Takes the final names back first, which needs no descriptor, so that the restore can be repeated even if the
     * deletions fail.
     */
    private void undo() throws IOException {
        for (final Rename rename : published) {
            Files.move(rename.to, rename.from, StandardCopyOption.ATOMIC_MOVE);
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
