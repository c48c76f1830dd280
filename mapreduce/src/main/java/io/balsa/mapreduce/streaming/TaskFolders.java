package io.balsa.mapreduce.streaming;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The folders of an attempt's commands, which the {@link Warden} removes.
 *
 * @param spills  in the job's folder; made when it is needed
 * @param scratch holds {@link #temporary}, {@link #output} and the {@linkplain #report reports}
 */
record TaskFolders(Path working, Path spills, Path scratch) {
    /** The worker's own TMPDIR holds the commands', since it may have been chosen for its size. */
    static TaskFolders make(Path jobFolder) throws IOException {
        final Path working = Files.createTempDirectory("balsa-task-").toAbsolutePath();
        final Path roomy = Optional.ofNullable(System.getenv("TMPDIR")).map(Path::of).filter(Path::isAbsolute)
            .filter(Files::isDirectory).filter(Files::isWritable).orElseGet(working::getParent);
        try {
            return new TaskFolders(working, jobFolder.resolve("spills-" + working.getFileName()).toAbsolutePath(),
                Files.createTempDirectory(roomy, "balsa-"));
        } catch (final IOException e) {
            Files.delete(working);
            throw e;
        }
    }

    Path temporary() {
        return scratch.resolve("tmp");
    }

    /** Returns the folder whose files Hadoop would add to the job's output. */
    Path output() {
        return scratch.resolve("output");
    }

    /** Returns the file in which the task's command of this number names a failed stage. */
    Path report(int command) {
        return scratch.resolve("report-" + command);
    }

    /** Returns the name of a file that a command has put into {@link #output}. */
    Optional<Path> extraOutput() throws IOException {
        if (!Files.isDirectory(output())) {
            return Optional.empty();
        }
        try (Stream<Path> all = Files.walk(output())) {
            return all.filter(file -> !Files.isDirectory(file)).findFirst().map(output()::relativize);
        }
    }

    List<Path> all() {
        return List.of(working, spills, scratch);
    }
}
