package io.balsa.mapreduce.data;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.JobFiles;

/**
 * Opens what a submitter writes to a service, whose processes may have another account, if the user has named the work
 * folder. The folders that the submitter makes then take the rights of the nearest one that was there: whoever could
 * have made them can use them. Otherwise the job's folder stays private, and those around it follow the umask.
 */
public final class SubmittedFolder {
    private static final int STICKY = 0b1_000_000_000;
    private static final int OWNER = 0b111_000_000;
    private static final int GROUP = 0b111_000;
    private static final int OTHERS = 0b111;
    private static final int EXECUTE = 0b001_001_001;
    private static final int MODE = 0xfff;

    private final Path folder;
    private final boolean shared;
    /** The folders between that one and the model, innermost first. */
    private final List<Path> missing = new ArrayList<>();
    /** The rights of a model that the end of another job may remove, and this job then makes again. */
    private final Map<String, Object> notedRights;
    private Path model;

    /** Notes which folders are there, and writes nothing. */
    public SubmittedFolder(JobSpec spec, long jobId) {
        folder = JobFiles.submittedDir(spec, jobId);
        shared = spec.options().containsKey(JobSpec.GIVEN_WORK);
        model = Path.of(spec.workDir()).toAbsolutePath();
        findModel();
        notedRights = missing.isEmpty() && JobFolder.worksInOwnFolder(spec) ? rightsOf(model) : Map.of();
    }

    /** Returns group, mode and owner; nothing if the folder has gone, or its file system knows none. */
    private static Map<String, Object> rightsOf(Path path) {
        try {
            return Files.readAttributes(path, "unix:gid,mode,uid");
        } catch (final IOException | UnsupportedOperationException e) {
            return Map.of();
        }
    }

    private void findModel() {
        while (model.getParent() != null && !Files.exists(model)) {
            missing.add(model);
            model = model.getParent();
        }
    }

    public Path path() {
        return folder;
    }

    /** Makes the folder, still private, and those around it. Returns why this process cannot, if so. */
    public Optional<String> make() {
        findModel(); // the end of another job may have removed it
        try {
            JobFiles.makeWorkDir(folder);
            if (missing.isEmpty() && !notedRights.isEmpty() && !notedRights.equals(rightsOf(model))) {
                for (final String right : List.of("gid", "mode", "uid")) {
                    trySet(model, "unix:" + right, notedRights.get(right));
                }
            }
            for (final Path made : missing) {
                inherit(made, MODE);
            }
            return Optional.empty();
        } catch (final IOException e) {
            return Optional.of("this process cannot write in " + folder.getParent() + " (" + Reason.of(e) + ")");
        }
    }

    /** Lets a service of another account read all in a shared folder, and remove it. */
    public void share() throws IOException {
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> tree = Files.walk(folder)) {
            for (final Path each : tree.toList().reversed()) { // the folder opens last
                inherit(each, Files.isDirectory(each) ? MODE & ~STICKY : rightsOfFile(each));
            }
        } catch (final UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Removes the folder and those that were made for it, as far as they are empty. */
    public void removeIfEmpty() {
        try {
            Files.deleteIfExists(folder);
            for (final Path made : missing) {
                if (Files.isDirectory(made, LinkOption.NOFOLLOW_LINKS)) {
                    Files.delete(made);
                }
            }
        } catch (final IOException e) {
            // it is in use
        }
    }

    private static int rightsOfFile(Path file) {
        final int readable = 0b110_100_100;
        return Files.isExecutable(file) ? readable | EXECUTE : readable;
    }

    private void inherit(Path path, int mask) throws IOException {
        if (!shared || !path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return;
        }
        int mode = (Integer) Files.getAttribute(model, "unix:mode") | OWNER;
        if (!trySet(path, "unix:gid", Files.getAttribute(model, "unix:gid"))) {
            mode = (mode & ~GROUP) | (mode & OTHERS) << 3; // another group gets what all others have
        }
        trySet(path, "unix:mode", mode & mask);
        trySet(path, "unix:uid", Files.getAttribute(model, "unix:uid")); // only root can, and has to
    }

    /** A file system may have fixed rights, and another account may have made the folder meanwhile. */
    private static boolean trySet(Path path, String attribute, Object value) throws IOException {
        try {
            Files.setAttribute(path, attribute, value, LinkOption.NOFOLLOW_LINKS);
            return true;
        } catch (final FileSystemException e) {
            return false;
        }
    }
}
