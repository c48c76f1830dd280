package io.balsa.mapreduce.streaming;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.balsa.mapreduce.TaskContext;
import io.balsa.mapreduce.data.scope.Ending;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.task.TaskAborted;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskFailed;

/**
 * Feeds a running command and takes its output, in bounded memory. For the task's thread, which gets an {@link Ending}
 * if the command fails or times out, or the task is cancelled. Input that the command does not read is dropped.
 */
final class Command {
    private static final int CHUNK = 1 << 16;
    private static final long LOOK_MS = 100;
    /** Shells and the JDK report death by a signal as this plus the signal's number. */
    private static final int SIGNALLED = 128;
    private static final int LAST_SIGNAL = 64;
    private static final ExecutorService PIPES = Executors.newCachedThreadPool(
        Thread.ofPlatform().daemon().name("mr-pipe-", 0).inheritInheritableThreadLocals(false).factory());

    /** Takes a command's stdout. */
    interface Output {
        /** Takes the next bytes, at least one. The array is the receiver's to keep. */
        void take(byte[] bytes);

        /** Takes a last line that had no line end. */
        default void end() {
        }
    }

    private sealed interface Event {}

    @SuppressWarnings("ArrayRecordComponent") // handed over, never compared
    private record Read(byte[] bytes) implements Event {}

    private record Written() implements Event {}

    /** Stdout or stderr has ended, or the process. */
    private record Ended() implements Event {}

    private record Broken(Throwable cause) implements Event {}

    @FunctionalInterface
    private interface Pump {
        void run() throws IOException, InterruptedException;
    }

    private final String name;
    private final Process process;
    private final TaskContext context;
    private final TaskControl control;
    private final long timeoutMs;
    private final Output output;
    private final ErrorLines errors = new ErrorLines();
    private final BlockingQueue<Event> events = new ArrayBlockingQueue<>(4);
    /** Holds at most one chunk, and the empty one that ends the input. */
    private final BlockingQueue<byte[]> input = new LinkedBlockingQueue<>();
    private final List<Future<?>> pumps;
    private final byte[] buffer = new byte[CHUNK];
    private int buffered;
    private boolean writing;
    private int endsToCome = 3;
    private long silentSinceNs;

    /** @param name of task and command, for messages */
    Command(String name, ProcessBuilder command, Warden warden, TaskContext context, TaskControl control,
            long timeoutMs, Output output)
        throws IOException {
        this.name = name;
        this.timeoutMs = timeoutMs;
        this.context = context;
        this.control = control;
        this.output = output;
        process = warden.start(command);
        pumps = List.of(start(this::writeInput), start(this::readOutput), start(this::readErrors),
            start(() -> awaitExit(warden)));
    }

    private Future<?> start(Pump pump) {
        return PIPES.submit(() -> {
            try {
                pump.run();
            } catch (final IOException | RuntimeException | Error e) {
                events.put(new Broken(e));
            }
            return null;
        });
    }

    private void writeInput() throws InterruptedException {
        final OutputStream stdin = process.getOutputStream();
        try {
            for (byte[] chunk = input.take(); chunk.length > 0; chunk = input.take()) {
                try {
                    stdin.write(chunk);
                    stdin.flush();
                } catch (final IOException e) {
                    // it reads no more, as head does; its exit status tells whether that is a failure
                }
                events.put(new Written());
            }
        } finally {
            try {
                stdin.close();
            } catch (final IOException e) {
                // likewise
            }
        }
    }

    private void readOutput() throws IOException, InterruptedException {
        try (InputStream stdout = process.getInputStream()) {
            final byte[] chunk = new byte[CHUNK];
            for (int count = stdout.read(chunk); count >= 0; count = stdout.read(chunk)) {
                events.put(new Read(Arrays.copyOf(chunk, count)));
            }
        }
        events.put(new Ended());
    }

    private void readErrors() throws IOException, InterruptedException {
        try (InputStream stderr = process.getErrorStream()) {
            errors.read(stderr);
        }
        events.put(new Ended());
    }

    private void awaitExit(Warden warden) throws InterruptedException {
        process.waitFor();
        warden.exited(process);
        events.put(new Ended());
    }

    void write(int oneByte) {
        if (buffered == CHUNK) {
            handOver();
        }
        buffer[buffered++] = (byte) oneByte;
    }

    void write(byte[] bytes, int offset, int length) {
        for (int done = 0; done < length;) {
            if (buffered == CHUNK) {
                handOver();
            }
            final int count = Math.min(length - done, CHUNK - buffered);
            System.arraycopy(bytes, offset + done, buffer, buffered, count);
            buffered += count;
            done += count;
        }
    }

    private void handOver() {
        while (writing) {
            handleEvent();
        }
        writing = true;
        input.add(Arrays.copyOf(buffer, buffered));
        buffered = 0;
    }

    /** Ends the input, takes the rest of the output, and adds the command's counters to the task's. */
    void finish() {
        if (buffered > 0) {
            handOver();
        }
        input.add(new byte[0]);
        while (endsToCome > 0) {
            handleEvent();
        }
        output.end();
        errors.counters().forEach(context::count);
    }

    /** Releases the threads. The warden ends the process. */
    void release() {
        pumps.forEach(pump -> pump.cancel(true));
    }

    private void handleEvent() {
        context.progress();
        final Event ready = events.poll();
        switch (ready == null ? awaitEvent() : ready) {
            case Read read -> output.take(read.bytes());
            case Written written -> writing = false;
            case Ended ended -> {
                if (--endsToCome == 0) {
                    requireSuccess();
                }
            }
            case Broken broken -> throw failed("cannot be read: " + Reason.of(broken.cause()), "", broken.cause());
        }
    }

    /**
     * Waiting is no progress, so a silent command times out, also on an engine that watches no tasks. Its task's
     * processor is free meanwhile.
     */
    private Event awaitEvent() {
        silentSinceNs = System.nanoTime();
        try {
            return control.blocking(() -> {
                Event event = null;
                while (event == null) {
                    if (control.cancelled()) {
                        throw new InterruptedException(); // Spark may cancel a task without interrupting it
                    }
                    if (errors.hasReported()) {
                        silentSinceNs = System.nanoTime();
                        control.progress();
                    } else if (isOverdue()) {
                        throw new TimeoutException();
                    }
                    event = events.poll(LOOK_MS, TimeUnit.MILLISECONDS);
                }
                return event;
            });
        } catch (final TimeoutException e) {
            throw timedOut();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            // A worker's own watch may notice the timeout first.
            throw isOverdue() ? timedOut() : new Ending(new TaskAborted(name + " was told to stop"));
        } catch (final Exception e) {
            throw failed("cannot be awaited: " + Reason.of(e), "", e);
        }
    }

    private boolean isOverdue() {
        return System.nanoTime() - silentSinceNs >= TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    private Ending timedOut() {
        return failed("has read and written nothing for "
            + (timeoutMs % 1000 == 0 ? timeoutMs / 1000 + " s" : timeoutMs + " ms")
            + "; let the command write reporter:status: lines to stderr, or give the job a longer task timeout",
            errors.details(), new TimeoutException());
    }

    private void requireSuccess() {
        final int status = process.exitValue();
        if (status != 0) {
            final boolean signal = status > SIGNALLED && status <= SIGNALLED + LAST_SIGNAL;
            throw failed("ended with status " + status + (signal ? " (signal " + (status - SIGNALLED) + ")" : "")
                + errors.lastLine(), errors.details(), null);
        }
        if (errors.counters().size() > ErrorLines.MOST_COUNTERS) {
            throw failed("reports more than " + ErrorLines.MOST_COUNTERS + " counters; emit such figures as pairs",
                "", null);
        }
    }

    private Ending failed(String what, String details, Throwable cause) {
        return new Ending(new TaskFailed(name + " " + what, details, cause));
    }
}
