package io.balsa.benchmarks.hosts;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/** Talks to a process that prints "ready", answers each line with a line, and ends with its input. */
public final class Responder implements AutoCloseable {
    static final String READY = "ready";

    private final String name;
    private final Process process;

    /** Starts the process and waits until it is ready. */
    Responder(String name, List<String> command) throws IOException {
        this.name = name;
        process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        final String firstLine = readLine();
        if (!firstLine.equals(READY)) {
            close();
            throw new IOException(name + " did not start: " + firstLine);
        }
    }

    /** Runs a command to its end. A failure carries the first line of its output. */
    public static void run(List<String> command, String input) throws IOException {
        final Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (Writer in = process.outputWriter(StandardCharsets.UTF_8)) {
            in.write(input);
        }
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(output.lines().findFirst().orElse(String.join(" ", command) + " failed"));
        }
    }

    synchronized String ask(String request) throws IOException {
        process.outputWriter(StandardCharsets.UTF_8).append(request).append('\n').flush();
        return readLine();
    }

    private String readLine() throws IOException {
        final String line = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (line == null) {
            throw new IOException(name + " has ended");
        }
        return line;
    }

    long pid() {
        return process.pid();
    }

    long cpuNs() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
