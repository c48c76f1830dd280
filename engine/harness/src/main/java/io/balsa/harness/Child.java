package io.balsa.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Talks to a started process, signals it and waits for its end. Closing kills it with all its descendants. */
public final class Child implements AutoCloseable {
    private final Process process;

    Child(Process process) {
        this.process = process;
    }

    /** Sends a signal such as {@code STOP} to any process. */
    public static void signal(String name, long pid) throws IOException, InterruptedException {
        final Launch kill = Launch.of("sh", "-c", "kill -" + name + " " + pid); // not every system has /bin/kill
        if (!kill.succeeds()) {
            throw new IOException("'" + kill + "' failed");
        }
    }

    /** Sends a signal such as {@code STOP}. */
    public void signal(String name) throws IOException, InterruptedException {
        signal(name, pid());
    }

    public long pid() {
        return process.pid();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public Stream<ProcessHandle> descendants() {
        return process.descendants();
    }

    /** Returns the reader of its output, the same at each call. */
    public BufferedReader output() {
        return process.inputReader(UTF_8);
    }

    /** Returns the reader of its stderr, after {@link Launch#errorsApart}. */
    public BufferedReader errors() {
        return process.errorReader(UTF_8);
    }

    /** Writes a line to its stdin. */
    public void send(String line) throws IOException {
        process.outputWriter(UTF_8).append(line).append('\n').flush();
    }

    /** Closes its stdin. */
    public void endInput() throws IOException {
        process.getOutputStream().close();
    }

    /** Sends SIGTERM. Its pipes stay open, which {@link Process#destroy} would close. */
    public void terminate() {
        process.toHandle().destroy();
    }

    /** Sends SIGTERM, and SIGKILL after the timeout. Returns the exit status. */
    public int stop(Duration timeout) throws InterruptedException {
        terminate();
        if (!endsWithin(timeout)) {
            kill();
        }
        return status();
    }

    /** Sends SIGKILL to the process alone, and waits for its end. What it has written can still be read. */
    public void kill() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }

    /** Waits for its end, and returns its exit status. */
    public int awaitExit() throws InterruptedException {
        return process.waitFor();
    }

    /** Waits for its end, and returns whether it came in time. */
    public boolean endsWithin(Duration timeout) throws InterruptedException {
        return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns the exit status of the process, which must have ended. */
    public int status() {
        return process.exitValue();
    }

    /** Returns the CPU time of the process, or 0 once it has ended. */
    public long cpuNs() {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }

    @Override
    public void close() {
        // The process dies first, so that it cannot replace a descendant. An ended one's id may be another's by now.
        final List<ProcessHandle> descendants = isAlive() ? descendants().toList() : List.of();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
