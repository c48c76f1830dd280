package io.balsa.mapreduce.data;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.balsa.mapreduce.task.OutputFile;

/** Gives outputs of accepted attempts their names. */
public final class Publication {
    private static final Pattern OUTPUT = Pattern.compile("mr-out-(\\d{1,9})");

    private Publication() {
    }

    /**
     * Renames all outputs of a job, removes further outputs that the job before has left, and makes that durable. May
     * be repeated after it was cut off in its midst: an output that is gone under its temporary name and there under
     * its own, with its length, was renamed before. Where all were, nothing is removed: a later job may have written
     * to the directory meanwhile.
     *
     * @param directory the job's output directory
     * @return the outputs under their own names
     * @throws IOException if an output is under neither name, or cannot be renamed: this call leaves none that looks
     *                     like one
     */
    public static List<Path> publish(Path directory, List<OutputFile> outputs) throws IOException {
        final List<OutputFile> left = new ArrayList<>();
        for (final OutputFile output : outputs) {
            requirePlainNames(output);
            if (Files.isDirectory(directory.resolve(output.name()))) {
                throw new FileAlreadyExistsException(directory.resolve(output.name()).toString(), null,
                    "is a folder where an output must go");
            }
            if (Files.exists(directory.resolve(output.temporary()))) {
                left.add(output);
            } else {
                requireRenamed(directory, output);
            }
        }
        if (!left.isEmpty()) {
            rename(directory, left, outputs.stream().map(OutputFile::name).toList());
        }
        try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
            entries.force(true);
        }
        return outputs.stream().map(output -> directory.resolve(output.name())).toList();
    }

    /** The names come from a worker's message, and must stay within the output directory. */
    private static void requirePlainNames(OutputFile output) throws IOException {
        if (output.name().contains("/") || output.temporary().contains("/")) {
            throw new IOException("output " + output.name() + " (" + output.temporary() + ") names another folder");
        }
    }

    /** Returns an output that a job with more reduces has left: who reads mr-out-* would take it for a later one's. */
    public static Optional<String> beyond(Path directory, int reduces) {
        final String[] names = directory.toFile().list();
        return names == null ? Optional.empty()
            : Stream.of(names).filter(name -> reduce(name) >= reduces).findFirst();
    }

    /** Returns the reduce whose output has this name, -1 if none has. */
    private static int reduce(String name) {
        final Matcher output = OUTPUT.matcher(name);
        return output.matches() ? Integer.parseInt(output.group(1)) : -1;
    }

    private static void rename(Path directory, List<OutputFile> left, List<String> names) throws IOException {
        final Optional<String> other =
            beyond(directory, 1 + names.stream().mapToInt(Publication::reduce).max().orElse(-1));
        if (other.isPresent()) {
            throw new FileAlreadyExistsException(directory.resolve(other.get()).toString(), null,
                "was written meanwhile by a job with more reduces");
        }
        final NamedOutputs named = NamedOutputs.in(directory);
        named.add(names);
        final List<Path> renamed = new ArrayList<>();
        try {
            for (final OutputFile output : left) {
                if (output == left.getLast()) {
                    named.keepOnly(names); // before it: when no output is left to be renamed, nothing else is to do
                }
                rename(directory, output);
                renamed.add(directory.resolve(output.name()));
            }
        } catch (final NoSuchFileException e) {
            throw e; // another coordinator was faster, and what has these names now may be a later job's
        } catch (final IOException e) {
            for (final Path part : renamed) {
                Files.deleteIfExists(part);
            }
            throw e;
        }
    }

    private static void rename(Path directory, OutputFile output) throws IOException {
        try {
            Files.move(directory.resolve(output.temporary()), directory.resolve(output.name()),
                StandardCopyOption.ATOMIC_MOVE);
        } catch (final NoSuchFileException e) {
            requireRenamed(directory, output);
        }
    }

    /** An output of another job may have the same name, and must not pass for one that was lost. */
    private static void requireRenamed(Path directory, OutputFile output) throws IOException {
        final Path target = directory.resolve(output.name());
        if (!Files.exists(target) || Files.size(target) != output.bytes()) {
            throw new NoSuchFileException(directory.resolve(output.temporary()).toString(), null,
                "is not there; the output folder must be the same for all workers and coordinators");
        }
    }
}
