package io.balsa.mapreduce.streaming;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Starts a task's processes in a temporary working folder, and sees to it that neither outlives the task or the JVM.
 * Each process leads a group of its own where the system has {@code setsid}, so that its orphans are found too.
 * Any thread.
 */
final class Warden implements AutoCloseable {
    /** Shorter than the time after which a worker abandons a cancelled task. The script goes on by itself. */
    private static final long LAST_WAIT_MS = 1_500;
    private static final List<String> SETSID =
        Stream.of(Objects.toString(System.getenv("PATH"), "/usr/bin:/bin").split(File.pathSeparator))
            .map(folder -> Path.of(folder, "setsid")).filter(Path::isAbsolute).filter(Files::isExecutable)
            .map(Path::toString).limit(1).toList();
    /** A process is stopped before its children are listed, so that it cannot start more. */
    private static final String SCRIPT = """
        trap '' HUP INT QUIT TERM
        end_tree() {
          kill -s STOP "$1"
          for child in $(pgrep -P "$1"); do end_tree "$child"; done
          kill -s KILL -- "-$1" "$1"
        }
        running=
        while read -r word pids; do
          case $word in
            running) running=$pids ;;
            exited) kill -s KILL -- "-$pids" ;;
          esac
        done
        for pid in $running; do end_tree "$pid"; done
        rm -rf -- "$@" || { chmod -R u+rwx "$@"; rm -rf -- "$@"; }
        """;

    private final Path folder;
    private final Path spills;
    private final Process script;
    private final List<ProcessHandle> running = new ArrayList<>();

    /** @param jobFolder where {@link #spills} lies */
    Warden(Path jobFolder) throws IOException {
        folder = Files.createTempDirectory("balsa-task-").toAbsolutePath();
        spills = jobFolder.resolve("spills-" + folder.getFileName()).toAbsolutePath();
        try {
            script = shell(SCRIPT, "mr-warden", folder.toString(), spills.toString()).redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD).start();
        } catch (final IOException e) {
            Files.delete(folder);
            throw e;
        }
    }

    /**
     * Prepares a command for {@link #start}. Its shell first waits for a line, which comes once the script knows its
     * pid: a JVM that dies in between leaves nothing running.
     */
    static ProcessBuilder command(String command) {
        return shell("read -r _ && exec /bin/sh -c \"$1\" sh", "sh", command);
    }

    private static ProcessBuilder shell(String... script) {
        return new ProcessBuilder(
            Stream.of(SETSID, List.of("/bin/sh", "-c"), List.of(script)).flatMap(List::stream).toList());
    }

    Path folder() {
        return folder;
    }

    /** Returns the path of a second folder, which is removed with the first if the caller makes it. */
    Path spills() {
        return spills;
    }

    Process start(ProcessBuilder command) throws IOException {
        final Process process = command.directory(folder.toFile()).start();
        synchronized (this) {
            running.add(process.toHandle());
            tellRunning();
        }
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        return process;
    }

    /** Kills what the process has left running, which might keep its pipes open. */
    synchronized void exited(Process process) {
        running.remove(process.toHandle());
        try {
            tell("exited " + process.pid());
            tellRunning();
        } catch (final IOException e) {
            // the task has ended, and the script with it
        }
    }

    private void tellRunning() throws IOException {
        tell(running.stream().map(process -> " " + process.pid()).collect(Collectors.joining("", "running", "")));
    }

    private void tell(String line) throws IOException {
        final OutputStream pipe = script.getOutputStream();
        pipe.write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        pipe.flush();
    }

    /** Kills all processes and removes the folder. */
    @Override
    public void close() {
        final List<ProcessHandle> known; // the script misses some of them on a system without pgrep
        synchronized (this) {
            known = running.stream().flatMap(process -> Stream.concat(Stream.of(process), process.descendants()))
                .toList();
        }
        boolean interrupted = Thread.interrupted();
        try {
            script.getOutputStream().close();
            script.waitFor(LAST_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException e) {
            interrupted = true;
        } catch (final IOException e) {
            // the script was killed
        } finally {
            known.forEach(ProcessHandle::destroyForcibly);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
