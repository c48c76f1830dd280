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
 * Each process leads a session of its own where the system has {@code setsid}, so that its orphans are found too.
 * Any thread.
 */
final class Warden implements AutoCloseable {
    /** Shorter than the time after which a worker abandons a cancelled task. The script goes on by itself. */
    private static final long LAST_WAIT_MS = 1_500;
    private static final List<String> SETSID =
        Stream.of(Objects.toString(System.getenv("PATH"), "/usr/bin:/bin").split(File.pathSeparator))
            .map(folder -> Path.of(folder, "setsid")).filter(Path::isAbsolute).filter(Files::isExecutable)
            .map(Path::toString).limit(1).toList();
    /**
     * A process is stopped before its children are listed, so that it cannot start more. The pid of a leader that has
     * exited is in use again only if its session is empty.
     */
    private static final String SCRIPT = """
        trap '' HUP INT QUIT TERM
        end_tree() {
          kill -s STOP "$1"
          for child in $(pgrep -P "$1"); do end_tree "$child"; done
          kill -s KILL -- "-$1" "$1"
        }
        end_session() {
          kill -s 0 "$1" && return
          kill -s KILL -- "-$1"
          end_members "$1"
        }
        end_members() {
          for member in $(pgrep -s "$1"); do end_tree "$member"; done
        }
        running=
        left=
        while read -r word pids; do
          case $word in
            running) running=$pids ;;
            left) left=$pids ;;
            exited) kill -s KILL -- "-$pids" ;;
          esac
        done
        for pid in $running; do end_tree "$pid"; end_members "$pid"; done
        for pid in $left; do end_session "$pid"; done
        rm -rf -- "$@" || { chmod -R u+rwx "$@"; rm -rf -- "$@"; }
        """;

    private final TaskFolders folders;
    private final Process script;
    private final List<ProcessHandle> running = new ArrayList<>();
    /** Those that have exited, and whose children may still work. */
    private final List<ProcessHandle> left = new ArrayList<>();

    Warden(TaskFolders folders) throws IOException {
        this.folders = folders;
        final ProcessBuilder shell = shell(SCRIPT, "mr-warden");
        folders.all().forEach(folder -> shell.command().add(folder.toString()));
        try {
            script = shell.redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).start();
        } catch (final IOException e) {
            for (final Path folder : folders.all()) {
                Files.deleteIfExists(folder);
            }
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
            Stream.of(SETSID, List.of("/bin/sh", "-c"), List.of(script)).flatMap(List::stream)
                .toArray(String[]::new));
    }

    /** @param lasting whether the pipes are to outlast the process */
    Pipes start(ProcessBuilder command, boolean lasting) throws IOException {
        final Process process = command.directory(folders.working().toFile()).start();
        synchronized (this) {
            running.add(process.toHandle());
            tell("running", running);
        }
        final Pipes pipes = lasting ? Pipes.lasting(process) : Pipes.closedAtExit(process);
        try {
            pipes.begin();
        } catch (final IOException e) {
            pipes.release();
            throw e;
        }
        return pipes;
    }

    /** Kills the group of a process that has exited, which might keep its pipes open. */
    synchronized void exited(Process process) {
        running.remove(process.toHandle());
        tellIfListening("exited", List.of(process.toHandle()));
        tellIfListening("running", running);
    }

    /** Leaves the session of a process that has exited alone, until the task ends. */
    synchronized void spare(Process process) {
        running.remove(process.toHandle());
        left.add(process.toHandle());
        tellIfListening("left", left);
        tellIfListening("running", running);
    }

    /** Forgets a spared session that has been emptied. */
    synchronized void forget(Process process) {
        left.remove(process.toHandle());
        tellIfListening("left", left);
    }

    private void tellIfListening(String word, List<ProcessHandle> processes) {
        try {
            tell(word, processes);
        } catch (final IOException e) {
            // the task has ended, and the script with it
        }
    }

    private void tell(String word, List<ProcessHandle> processes) throws IOException {
        final String line =
            processes.stream().map(process -> " " + process.pid()).collect(Collectors.joining("", word, "\n"));
        final OutputStream pipe = script.getOutputStream();
        pipe.write(line.getBytes(StandardCharsets.US_ASCII));
        pipe.flush();
    }

    /** Kills all processes and removes the folders. */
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
