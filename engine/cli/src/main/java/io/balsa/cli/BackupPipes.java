package io.balsa.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.function.Function;

import io.balsa.mmap.shared.tools.SnapshotCopy;
import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.Trees;
import io.balsa.raft.spi.LogCorruptException;
import io.balsa.raft.spi.RaftException;

/**
 * Lets the commands for backups take a pipe for their file. A backup is checked from both ends and read more than once,
 * so it passes through a private temporary file. A pipe therefore gets only a verified backup, and nothing is restored
 * from one that ends early.
 */
public final class BackupPipes {
    /** The help of a file that is written. */
    public static final String TO = "- or a pipe gets the backup once it is verified in $TMPDIR, and the summary goes "
        + "to stderr";
    /** The help of a file that is read. */
    public static final String FROM = "- or a pipe is copied to $TMPDIR first";

    private static final String STANDARD = "-";
    private static final Set<String> STDOUT = Set.of(STANDARD, "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");
    private static final int FILE_TYPE = 0xF000;
    private static final int CHARACTER_DEVICE = 0x2000;
    private static final int BLOCK_DEVICE = 0x6000;
    private static final int PART_BYTES = 256 << 10;

    private BackupPipes() {
    }

    /**
     * Saves a backup to a file or a pipe, and prints its summary where the backup does not go.
     *
     * @param saver writes a new file, and returns the summary
     */
    public static void save(Path target, Function<Path, String> saver) {
        final boolean isStdout = STDOUT.contains(target.toString());
        if (!isStdout && !isPipe(target)) {
            System.out.println(saver.apply(target.toAbsolutePath()));
            return;
        }
        final String name = isStdout ? "standard output" : target.toString();
        refuseTerminal(isStdout ? Path.of("/dev/fd/1") : target, name);
        final String summary;
        // A named pipe is opened first, so that its reader sees an end after a failure too.
        try (OutputStream out = isStdout ? new FileOutputStream(FileDescriptor.out)
            : Files.newOutputStream(target, StandardOpenOption.WRITE);
             Spool spool = new Spool(name)) {
            summary = spool.named(spool.use(saver));
            Files.copy(spool.file, out);
        } catch (IOException e) {
            throw new RaftException("the backup cannot be written to " + name + ": " + Causes.of(e)
                + "; discard what has arrived, and save again", e);
        }
        System.err.println(summary);
    }

    /**
     * Verifies a backup in a file or a pipe, prints its summary or its damage, and returns the exit status.
     *
     * @param verifier returns the summary, or throws {@link LogCorruptException}
     */
    public static int verify(Path source, Function<Path, String> verifier) {
        try {
            System.out.println(
                "ok " + read(source, file -> verifier.apply(file).replace(file.toString(), nameOf(source))));
            return ExitStatus.OK;
        } catch (LogCorruptException damage) {
            System.out.println(damage.getMessage());
            return ExitStatus.NEGATIVE;
        }
    }

    /** Returns what {@code reader} makes of a backup in a file or a pipe. */
    public static <T> T read(Path source, Function<Path, T> reader) {
        final boolean isStdin = source.toString().equals(STANDARD);
        if (!isStdin && !isPipe(source)) {
            return reader.apply(source);
        }
        final String name = nameOf(source);
        refuseTerminal(isStdin ? Path.of("/dev/fd/0") : source, name);
        try (InputStream in = isStdin ? System.in : Files.newInputStream(source); Spool spool = new Spool(name)) {
            spool.fill(in);
            return spool.use(reader);
        } catch (IOException e) {
            throw new RaftException(name + " cannot be read: " + Causes.of(e) + "; check its path and rights", e);
        }
    }

    private static String nameOf(Path source) {
        return source.toString().equals(STANDARD) ? "standard input" : source.toString();
    }

    private static boolean isPipe(Path file) {
        try {
            final BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.isOther() && !isBlockDevice(file);
        } catch (IOException absent) {
            return false; // the command names what is wrong with a file
        }
    }

    /** A disk is no pipe: like a file that exists, it is never overwritten. */
    private static boolean isBlockDevice(Path file) throws IOException {
        return typeOf(file) == BLOCK_DEVICE;
    }

    private static int typeOf(Path file) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:mode") & FILE_TYPE;
    }

    private static void refuseTerminal(Path file, String name) {
        try {
            if (typeOf(file) != CHARACTER_DEVICE || Files.isSameFile(file, Path.of("/dev/null"))) {
                return;
            }
        } catch (IOException unknown) {
            return; // a system without /dev/fd
        }
        throw new UsageException(name + " is a terminal or another device; give the backup a file or a pipe");
    }

    /** Holds the temporary file, which goes also when a signal ends the process. */
    private static final class Spool implements AutoCloseable {
        private final String name;
        private final Path folder;
        private final Path file;
        private final Thread cleaner;

        Spool(String name) {
            this.name = name;
            final String chosen = System.getenv("TMPDIR");
            final Path parent = Path.of(chosen == null || chosen.isEmpty() ? System.getProperty("java.io.tmpdir")
                : chosen).toAbsolutePath();
            try {
                folder = Files.createTempDirectory(parent, "balsa-backup-");
            } catch (IOException e) {
                throw noRoom(parent, e);
            }
            file = folder.resolve("backup");
            cleaner = new Thread(() -> Trees.deleteQuietly(folder), "balsa-backup-cleaner");
            Runtime.getRuntime().addShutdownHook(cleaner);
        }

        /** Stops early where the bytes are no backup: they may never end, and the first ones show what is wrong. */
        void fill(InputStream in) throws IOException {
            byte[] part = in.readNBytes(PART_BYTES);
            final boolean isBackup = SnapshotCopy.canBeginWith(part);
            append(part);
            while (isBackup && part.length > 0) {
                part = in.readNBytes(PART_BYTES);
                append(part);
            }
        }

        private void append(byte[] part) {
            try {
                Files.write(file, part, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw noRoom(folder.getParent(), e);
            }
        }

        private RaftException noRoom(Path parent, IOException e) {
            return new RaftException("the backup for " + name + " cannot be kept in " + parent + ": " + Causes.of(e)
                + "; set TMPDIR to a folder with room for it", e);
        }

        /** Lets failures of the backup's content name the pipe. Those of the disk keep the path. */
        <T> T use(Function<Path, T> command) {
            try {
                return command.apply(file);
            } catch (LogCorruptException damage) {
                throw new LogCorruptException(named(damage.getMessage()));
            } catch (IllegalArgumentException mistake) {
                throw new IllegalArgumentException(named(mistake.getMessage()), mistake);
            } catch (RaftException failure) {
                if (failure.getCause() instanceof IOException e
                    && String.valueOf(failure.getMessage()).startsWith(file + FileFailures.CANNOT_BE_WRITTEN)) {
                    throw noRoom(folder.getParent(), e);
                }
                throw failure;
            }
        }

        String named(String text) {
            return String.valueOf(text).replace(file.toString(), name);
        }

        @Override
        public void close() {
            Trees.deleteQuietly(folder);
            try {
                Runtime.getRuntime().removeShutdownHook(cleaner);
            } catch (IllegalStateException ending) {
                // the hook runs already
            }
        }
    }
}
