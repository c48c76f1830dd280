package io.balsa.kv.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.balsa.raft.shared.Causes;
import io.balsa.raft.spi.RaftException;

/**
 * One node of a local cluster as a child process. Its standard input is a pipe that nobody writes to: when this process
 * dies, however it dies, the child reads the end of the pipe and stops.
 */
final class NodeProcess {
    private final int id;
    private final String commandLine;
    private final Process process;
    private final Thread reader;

    private NodeProcess(int id, String commandLine, Process process, Consumer<String> output) {
        this.id = id;
        this.commandLine = commandLine;
        this.process = process;
        // A read from a pipe keeps its carrier, so a virtual thread could starve the readers of the other nodes.
        this.reader = Thread.ofPlatform().daemon().name("output-of-node-" + id).unstarted(() -> passOn(output));
    }

    /**
     * Starts the child with the JVM, the options and the jar of this process.
     *
     * @param arguments      of {@code balsa node}
     * @param extraArguments for this start as a child only
     * @param output         gets what the child writes, line by line
     */
    static NodeProcess start(int id, List<String> arguments, List<String> extraArguments, Consumer<String> output) {
        final OwnProgram program = OwnProgram.running();
        final List<String> allArguments = new ArrayList<>(arguments);
        allArguments.addAll(extraArguments);
        final Process process;
        try {
            final ProcessBuilder child = new ProcessBuilder(program.words(allArguments)).redirectErrorStream(true);
            // They describe one node, which may be a service of this host.
            child.environment().keySet().removeIf(variable -> variable.startsWith(NodeSettings.PREFIX));
            // The words hold these options already, and an agent must be loaded only once.
            child.environment().keySet().removeAll(List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
            process = child.start();
        } catch (final IOException e) {
            throw new RaftException("node " + id + " cannot be started: " + Causes.of(e), e);
        }
        final NodeProcess node = new NodeProcess(id, program.line(arguments), process, output);
        node.reader.start();
        return node;
    }

    int id() {
        return id;
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Returns the line that starts this very node again when it is pasted into a shell. */
    String commandLine() {
        return commandLine;
    }

    /** Waits until the child is gone and its last line is passed on. @return its exit status */
    int awaitExit() throws InterruptedException {
        reader.join();
        return process.waitFor();
    }

    /** Asks the child to stop. Its output is still passed on, which {@link Process#destroy} would cut off. */
    void terminate() {
        process.toHandle().destroy();
    }

    /** Waits for the end; kills the child when it does not come in time: nothing acknowledged needs a clean end. */
    void awaitExitOrKill(long timeout, TimeUnit unit) {
        try {
            if (!process.waitFor(timeout, unit)) {
                process.toHandle().destroyForcibly();
                process.waitFor();
            }
        } catch (final InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private void passOn(Consumer<String> output) {
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                output.accept(line);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException("output of node " + id, e);
        }
    }
}
