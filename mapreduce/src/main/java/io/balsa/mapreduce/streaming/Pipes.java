package io.balsa.mapreduce.streaming;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * This process's ends of a command's stdin, stdout and stderr.
 *
 * @param leftovers present if the pipes stay open when the command exits
 */
record Pipes(Process process, OutputStream stdin, InputStream stdout, InputStream stderr,
             Optional<Leftovers> leftovers) {
    /** Returns the JDK's streams, which it closes when the process exits, although children may still use them. */
    static Pipes closedAtExit(Process process) {
        return new Pipes(process, process.getOutputStream(), process.getInputStream(), process.getErrorStream(),
            Optional.empty());
    }

    /** Opens the pipes anew, out of the JDK's reach, if the system has Linux's /proc. The process must be waiting. */
    static Pipes lasting(Process process) throws IOException {
        if (!ProcessEntry.AVAILABLE) {
            return closedAtExit(process);
        }
        final Path files = ProcessEntry.openFiles(process.pid());
        final Leftovers leftovers = new Leftovers(process.pid(), Files.readSymbolicLink(files.resolve("1")),
            Files.readSymbolicLink(files.resolve("2")));
        final List<FileChannel> ends = new ArrayList<>();
        try {
            ends.add(FileChannel.open(files.resolve("0"), StandardOpenOption.WRITE));
            ends.add(FileChannel.open(files.resolve("1")));
            ends.add(FileChannel.open(files.resolve("2")));
            process.getInputStream().close();
            process.getErrorStream().close();
        } catch (final IOException e) {
            ends.forEach(Pipes::close);
            throw e;
        }
        return new Pipes(process, Channels.newOutputStream(ends.get(0)), Channels.newInputStream(ends.get(1)),
            Channels.newInputStream(ends.get(2)), Optional.of(leftovers));
    }

    /** Sends the line for which the command's shell waits. */
    void begin() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        if (leftovers.isPresent()) {
            process.getOutputStream().close();
        }
    }

    /** Closes lasting pipes, also under threads that wait on them. */
    void release() {
        if (leftovers.isPresent()) {
            List.of(stdin, stdout, stderr).forEach(Pipes::close);
        }
    }

    static void close(Closeable end) {
        try {
            end.close();
        } catch (final IOException e) {
            // the other end is gone; the command's exit status tells whether that is a failure
        }
    }
}
