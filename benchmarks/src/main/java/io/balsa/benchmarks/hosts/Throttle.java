package io.balsa.benchmarks.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Lets a process run for only a part of every 100 ms, as a container's CPU quota does. It needs bash. */
public final class Throttle implements AutoCloseable {
    public static final int PERIOD_MS = 100;

    /**
     * The waits are reads, which end with a status above 128 at their timeout. So the end of the input ends the loop.
     * Ctrl-C is ignored, since it could leave the process stopped.
     */
    private static final String SCRIPT = """
        trap '' INT TERM HUP
        waits() { read -r -t "$1"; [ $? -gt 128 ]; }
        echo ready
        while waits "$2" && kill -STOP "$1" && waits "$3" && kill -CONT "$1"; do :; done 2>/dev/null
        kill -CONT "$1" 2>/dev/null
        """;

    private final Responder shell;

    /** Throttles a process, which may be this one, until the throttle is closed or this process ends. */
    public Throttle(long pid, int runMs) {
        try {
            shell = new Responder("the throttle", List.of("env", "LC_ALL=C", "bash", "-c", SCRIPT, "throttle",
                Long.toString(pid), Double.toString(runMs / 1e3), Double.toString((PERIOD_MS - runMs) / 1e3)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets the process run freely again. */
    @Override
    public void close() {
        shell.finish();
    }
}
