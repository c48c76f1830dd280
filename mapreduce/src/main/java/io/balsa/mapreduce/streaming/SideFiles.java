package io.balsa.mapreduce.streaming;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.balsa.mapreduce.JobSpec;

/** The side files as commands meet them: programs that win over the system's, and copies that all tasks share. */
public final class SideFiles {
    /** The time of a sealed file. Root may write to it in spite of its mode, which then shows in its time. */
    private static final FileTime SEALED = FileTime.from(Instant.parse("2000-01-01T00:00:00Z"));
    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));
    private static final Pattern ALIAS = Pattern.compile("\\w[\\w.+-]*");
    private static final int LONGEST_FIRST_LINE = 256;

    private final JobSpec spec;
    private final Path folder;

    /** Links the files into a working folder. */
    SideFiles(JobSpec spec, Path folder) throws IOException {
        this.spec = spec;
        this.folder = folder;
        for (final Map.Entry<String, String> file : spec.files().entrySet()) {
            Files.createSymbolicLink(folder.resolve(file.getKey()), Path.of(file.getValue()).toRealPath());
        }
    }

    /** Returns whether the copies of a job's side files are to be {@linkplain #seal sealed}. */
    public static boolean needSeals(JobSpec spec) {
        return spec.followsHadoop() && (spec.mapperCommand().isPresent() || spec.reducerCommand().isPresent());
    }

    /**
     * Makes the copy of a side file read-only, or the files in that of a folder. Folders stay writable, so that they
     * can be removed. A file system without times or modes refuses, and its files stay as they are.
     */
    public static void seal(Path copy) throws IOException {
        try (Stream<Path> all = Files.walk(copy)) {
            for (final Path file : all.filter(Files::isRegularFile).toList()) {
                final boolean unused = file.toFile().setLastModified(SEALED.toMillis())
                    && Files.getLastModifiedTime(file).equals(SEALED) && file.toFile().setReadOnly();
            }
        }
    }

    /**
     * Returns a command in which the name of a side file runs that file. Hadoop does so for the program that it starts,
     * and leaves the PATH alone: a script named sort may call the system's. Aliases have that reach, and also win over
     * the shell's own commands, such as test.
     */
    String preferredIn(String command) {
        final String aliases = namedIn(command).filter(name -> ALIAS.matcher(name).matches())
            .filter(name -> !name.equals("cat") || firstLine(name).startsWith("#!")) // the default command
            .map(name -> " " + name + "=" + quoted(quoted(folder.resolve(name).toString())))
            .collect(Collectors.joining());
        return aliases.isEmpty() ? command : "alias" + aliases + "\n" + command;
    }

    private static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    /** Returns a script of the command whose first line names its interpreter with a CR at the end. */
    Optional<String> scriptWithCrLf(String command) {
        return namedIn(command).filter(name -> firstLine(name).matches("#!.*\r")).findFirst();
    }

    private Stream<String> namedIn(String command) {
        return spec.files().keySet().stream().filter(command::contains)
            .filter(name -> Files.isRegularFile(folder.resolve(name)));
    }

    private String firstLine(String name) {
        try (InputStream file = Files.newInputStream(folder.resolve(name))) {
            return new String(file.readNBytes(LONGEST_FIRST_LINE), StandardCharsets.ISO_8859_1).split("\n", 2)[0];
        } catch (final IOException e) {
            return ""; // the shell reports a file that cannot be read
        }
    }

    /** Returns the name of a sealed file to which some task has written. */
    Optional<String> changed() throws IOException {
        if (!ROOT) {
            return Optional.empty();
        }
        final List<String> changed = new ArrayList<>();
        for (final Map.Entry<String, String> side : spec.files().entrySet()) {
            final Path copy = Path.of(side.getValue());
            Files.walkFileTree(copy, new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    if (attributes.isRegularFile() && !attributes.lastModifiedTime().equals(SEALED)
                        && isReadOnly(file)) {
                        changed.add(Path.of(side.getKey()).resolve(copy.relativize(file)).toString());
                        return FileVisitResult.TERMINATE;
                    }
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path file, IOException gone) {
                    return FileVisitResult.CONTINUE; // Python's caches come and go
                }
            });
        }
        return changed.stream().findFirst();
    }

    private static boolean isReadOnly(Path file) {
        try {
            return !Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_WRITE);
        } catch (final IOException gone) {
            return false;
        }
    }
}
