package io.balsa.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** Holds processes by name, keeps the output of each in {@code NAME.log}, and kills them all when it is closed. */
public final class Children implements AutoCloseable {
    private final Path dir;
    private final Map<String, Child> newest = new ConcurrentSkipListMap<>();
    private final List<Child> all = new CopyOnWriteArrayList<>();

    /** Keeps the logs in this directory. */
    public Children(Path dir) {
        this.dir = dir;
    }

    /** Starts a process. A restart under the same name continues the log. */
    public Child start(String name, Launch launch) throws IOException {
        final Child child = launch.outputTo(logFile(name)).start();
        all.add(child);
        newest.put(name, child);
        return child;
    }

    /** Returns the process that was started last under this name. */
    public Child get(String name) {
        return Objects.requireNonNull(newest.get(name), () -> name + " was never started");
    }

    /** Returns what the processes of this name have written. */
    public String log(String name) {
        try {
            return Launch.read(logFile(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all logs, each below its name. */
    public String logs() {
        return newest.keySet().stream().map(name -> "--- " + name + "\n" + log(name)).collect(Collectors.joining());
    }

    /** Returns the stack traces of the running processes, which must be JVMs. */
    public String threads() {
        final StringBuilder traces = new StringBuilder();
        try {
            for (final Map.Entry<String, Child> each : newest.entrySet()) {
                if (each.getValue().isAlive()) {
                    traces.append("--- threads of ").append(each.getKey()).append('\n')
                        .append(Launch.of(Jvm.tool("jcmd"), each.getValue().pid(), "Thread.print").run().output());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return traces.toString();
    }

    private Path logFile(String name) {
        return dir.resolve(name + ".log");
    }

    @Override
    public void close() {
        all.forEach(Child::close);
    }
}
