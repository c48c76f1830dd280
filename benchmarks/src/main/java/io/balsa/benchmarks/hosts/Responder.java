package io.balsa.benchmarks.hosts;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;

import io.balsa.harness.Child;
import io.balsa.harness.Launch;

/** Talks to a process that prints "ready", answers each line with a line, and ends with its input. */
public final class Responder implements AutoCloseable {
    public static final String READY = "ready";

    private final String name;
    private final Child process;

    /** Starts the process and waits until it is ready. */
    public Responder(String name, List<String> command) throws IOException {
        this.name = name;
        process = Launch.of(command).errorsTo(Redirect.INHERIT).start();
        final String firstLine = readLine();
        if (!firstLine.equals(READY)) {
            close();
            throw new IOException(name + " did not start: " + firstLine);
        }
    }

    /** Runs a command to its end. A failure carries the first line of its output. */
    public static void run(List<String> command, String input) throws IOException {
        try (Child process = Launch.of(command).start()) {
            if (!input.isEmpty()) {
                process.send(input);
            }
            process.endInput();
            final List<String> output = process.output().lines().toList();
            if (process.awaitExit() != 0) {
                throw new IOException(output.isEmpty() ? String.join(" ", command) + " failed" : output.getFirst());
            }
        } catch (InterruptedException e) {
            throw new InterruptedIOException(command.getFirst() + " was interrupted");
        }
    }

    /** Sends a line, and returns the one that answers it. */
    public synchronized String ask(String request) throws IOException {
        process.send(request);
        return readLine();
    }

    private String readLine() throws IOException {
        final String line = process.output().readLine();
        if (line == null) {
            throw new IOException(name + " has ended");
        }
        return line;
    }

    /** Ends its input, and lets it end by itself. */
    void finish() {
        try (process) {
            process.endInput();
            process.output().transferTo(Writer.nullWriter());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long pid() {
        return process.pid();
    }

    long cpuNs() {
        return process.cpuNs();
    }

    @Override
    public void close() {
        process.close();
    }
}
