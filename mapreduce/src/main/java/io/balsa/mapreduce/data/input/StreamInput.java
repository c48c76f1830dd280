package io.balsa.mapreduce.data.input;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.task.JobFiles;

/** Keeps what can be read only once, a pipe or standard input, as a file: tasks run in any order, and again. */
final class StreamInput {
    private static final Set<String> STDIN = Set.of("/dev/stdin", "/dev/fd/0", "/proc/self/fd/0");
    private static final int BUFFER = 1 << 18;

    private StreamInput() {
    }

    static boolean isStdin(String input) {
        return STDIN.contains(input);
    }

    /** Reads it to its end into {@code folder}, and returns the file, whose name is the only one of its kind there. */
    static Path keep(Path stream, Path folder) {
        final String name = isStdin(stream.toString()) ? "stdin" : stream.getFileName().toString();
        try {
            final Path inputs = Files.createDirectories(JobFiles.makeWorkDir(folder).resolve("inputs"));
            Path file = inputs.resolve(name);
            for (int same = 2; Files.exists(file); same++) {
                file = inputs.resolve(name + "-" + same);
            }
            try (FileChannel from = open(stream);
                 FileChannel to = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                final ByteBuffer bytes = ByteBuffer.allocateDirect(BUFFER);
                while (from.read(bytes) >= 0) {
                    bytes.flip();
                    while (bytes.hasRemaining()) {
                        to.write(bytes);
                    }
                    bytes.clear();
                }
            }
            return file;
        } catch (final ClosedByInterruptException e) {
            throw new InvalidJobException("told to stop while input " + stream + " was read", e);
        } catch (final IOException e) {
            throw new InvalidJobException("input " + stream + " cannot be read into " + folder + ": "
                + Reason.of(e), e);
        }
    }

    /** An open channel ends when its thread is interrupted, as it is by ^C; a plain stream would read on. */
    @SuppressWarnings("resource") // the channel closes it
    private static FileChannel open(Path stream) throws IOException {
        return isStdin(stream.toString()) ? new FileInputStream(FileDescriptor.in).getChannel()
            : FileChannel.open(stream, StandardOpenOption.READ);
    }
}
