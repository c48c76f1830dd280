package io.balsa.mapreduce.streaming;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.balsa.mapreduce.TaskContext;
import io.balsa.mapreduce.data.scope.Ending;
import io.balsa.mapreduce.data.scope.Reason;
import io.balsa.mapreduce.task.AwakeClock;
import io.balsa.mapreduce.task.TaskAborted;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.raft.shared.ThreadGuard;

/**
 * Feeds a running command and takes its output, in bounded memory. For the task's thread, which gets an {@link Ending}
 * if the command fails or times out, or the task is cancelled. Input that the command does not read is dropped.
 * Children that outlive the command are waited for while they hold its stdout and work.
 */
final class Command {
    private static final int CHUNK = 1 << 16;
    private static final long LOOK_MS = AwakeClock.LOOK_MS;
    /** How long the children of a command that has exited may hold its stdout and do nothing. */
    private static final long IDLE_MS = 5_000;
    /** How long they may hold only its stderr, which may pass through a filter of theirs. */
    private static final long LAST_ERRORS_MS = 1_000;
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
    private final Script script;
    private final Process process;
    private final Pipes pipes;
    private final TaskContext context;
    private final TaskControl control;
    private final CommandRules rules;
    private final Output output;
    private final ErrorLines errors;
    private final CountDownLatch outputEnd = new CountDownLatch(1);
    private final CountDownLatch errorsEnd = new CountDownLatch(1);
    private final BlockingQueue<Event> events = new ArrayBlockingQueue<>(4);
    /** Holds at most one chunk, and the empty one that ends the input. */
    private final BlockingQueue<byte[]> input = new LinkedBlockingQueue<>();
    private final List<Future<?>> pumps;
    private final byte[] buffer = new byte[CHUNK];
    private int buffered;
    private boolean writing;
    private int endsToCome = 3;
    private long silentSinceNs;
    /** Whether the leftovers have been looked at since the last event, and when. */
    private boolean watching;
    private long lookedNs;
    private volatile boolean errorsGivenUp;

    /** @param name of task and command, for messages */
    Command(String name, Script script, ProcessBuilder command, Warden warden, TaskContext context, TaskControl control,
            CommandRules rules, Output output)
        throws IOException {
        this.name = name;
        this.script = script;
        this.rules = rules;
        this.context = context;
        this.control = control;
        this.output = output;
        errors = new ErrorLines(rules);
        pipes = warden.start(command, rules.hadoop());
        process = pipes.process();
        pumps = List.of(start(this::writeInput), start(this::readOutput), start(this::readErrors),
            start(() -> awaitExit(warden)));
    }

    private Future<?> start(Pump pump) {
        return PIPES.submit(ThreadGuard.ending(() -> {
            try {
                pump.run();
            } catch (final IOException e) {
                reportBroken(e);
            } catch (final InterruptedException e) {
                // the task has released the command
            }
        }, this::reportBroken));
    }

    private void reportBroken(Throwable cause) {
        try {
            events.put(new Broken(cause));
        } catch (final InterruptedException e) {
            // the task has released the command
        }
    }

    private void writeInput() throws InterruptedException {
        final OutputStream stdin = pipes.stdin();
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
            Pipes.close(stdin);
        }
    }

    private void readOutput() throws IOException, InterruptedException {
        try (InputStream stdout = pipes.stdout()) {
            final byte[] chunk = new byte[CHUNK];
            for (int count = stdout.read(chunk); count >= 0; count = stdout.read(chunk)) {
                events.put(new Read(Arrays.copyOf(chunk, count)));
            }
        }
        outputEnd.countDown();
        events.put(new Ended());
    }

    private void readErrors() throws IOException, InterruptedException {
        try (InputStream stderr = pipes.stderr()) {
            errors.read(stderr);
        } catch (final ClosedChannelException e) {
            if (!errorsGivenUp) {
                throw e;
            }
        }
        errorsEnd.countDown();
        events.put(new Ended());
    }

    private void awaitExit(Warden warden) throws InterruptedException {
        process.waitFor();
        if (pipes.leftovers().isPresent()) {
            warden.spare(process);
            endLeftovers(pipes.leftovers().get());
            warden.forget(process);
        } else {
            warden.exited(process);
        }
        events.put(new Ended());
    }

    /** The task's thread limits the wait for stdout: only it knows whether a writer is held up by the task. */
    private void endLeftovers(Leftovers leftovers) throws InterruptedException {
        if (rules.accepts(process.exitValue())) {
            outputEnd.await();
        }
        final boolean errorsEnded = awaitLastErrors();
        leftovers.kill(!errorsEnded || isHeld());
        Pipes.close(pipes.stdin());
        while (!awaitLastErrors()) {
            if (errors.isWaiting()) { // a process that is not the task's holds stderr
                errorsGivenUp = true;
                Pipes.close(pipes.stderr());
            }
        }
    }

    /** Returns whether stderr has ended in time. A pause of the JVM uses up one step of the wait. */
    private boolean awaitLastErrors() throws InterruptedException {
        for (long waitedMs = 0; waitedMs < LAST_ERRORS_MS; waitedMs += LOOK_MS) {
            if (errorsEnd.await(LOOK_MS, TimeUnit.MILLISECONDS)) {
                return true;
            }
        }
        return false;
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

    /** Releases the threads and the pipes. The warden ends the process. */
    void release() {
        pumps.forEach(pump -> pump.cancel(true));
        pipes.release();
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
        silentSinceNs = control.nanoTime();
        watching = false;
        try {
            return control.blocking(() -> {
                Event event = null;
                while (event == null) {
                    if (control.cancelled()) {
                        throw new InterruptedException(); // Spark may cancel a task without interrupting it
                    }
                    if (errors.hasReported() && !isLeftToChildren()) { // a forgotten heartbeat would never end
                        silentSinceNs = control.nanoTime();
                        control.progress();
                    } else if (isOverdue() || areLeftoversIdle()) {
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
        return control.nanoTime() - silentSinceNs >= TimeUnit.MILLISECONDS.toNanos(rules.timeoutMs());
    }

    private boolean isLeftToChildren() {
        return pipes.leftovers().isPresent() && !process.isAlive();
    }

    /** A child such as sort is silent for long, so its processor time counts too, up to the task timeout. */
    private boolean areLeftoversIdle() {
        final long nowNs = control.nanoTime();
        final long pauseNs = watching ? nowNs - lookedNs : nowNs - silentSinceNs;
        final long dueMs = watching ? Math.min(IDLE_MS, rules.timeoutMs() / 2) : LOOK_MS;
        if (pauseNs < TimeUnit.MILLISECONDS.toNanos(dueMs) || !isLeftToChildren() || !isHeld()) {
            return false;
        }
        final boolean idle = !pipes.leftovers().orElseThrow().haveWorked() && watching;
        watching = true;
        lookedNs = nowNs;
        return idle && events.isEmpty() && isHeld();
    }

    private boolean isHeld() {
        return outputEnd.getCount() > 0;
    }

    /** The cause makes the worker keep this message when its watch has timed out as well. */
    private Ending timedOut() {
        final TimeoutException cause = new TimeoutException();
        if (isLeftToChildren() && isHeld()) {
            final Leftovers leftovers = pipes.leftovers().orElseThrow();
            final String holders = leftovers.holders();
            leftovers.kill(true);
            requireAcceptedStatus(cause);
            return failed("has exited, but " + holders + " still held its output, so its processes were killed; let"
                + " the command wait for its children, or redirect their output", errors.details(), cause);
        }
        final long timeoutMs = rules.timeoutMs();
        return failed("has read and written nothing for "
            + (timeoutMs % 1000 == 0 ? timeoutMs / 1000 + " s" : timeoutMs + " ms") + "; let the command write "
            + rules.reporterPrefix() + "status: lines to stderr, or give the job a longer task timeout",
            errors.details(), cause);
    }

    private void requireAcceptedStatus(Throwable cause) {
        if (!rules.accepts(process.exitValue())) {
            throw failed(script.failure().map(failure -> "has a stage '" + ErrorLines.shortened(failure.stage())
                + "' that " + ended(failure.stage(), failure.status()))
                .orElseGet(() -> ended(script.command(), process.exitValue())), errors.details(), cause);
        }
    }

    private String ended(String text, int status) {
        final boolean signal = status > SIGNALLED && status <= SIGNALLED + LAST_SIGNAL;
        return "ended with status " + status + (signal ? " (signal " + (status - SIGNALLED) + ")" : "")
            + rules.explain(status).orElseGet(errors::lastLine)
            + (status == 1 && Pipelines.namesGrep(text)
                ? "; to allow a grep without a match, write { grep ... || [ $? = 1 ]; }" : "");
    }

    private void requireSuccess() {
        requireAcceptedStatus(null);
        if (errors.counters().size() > rules.maxCounters()) {
            throw failed(rules.excessOfCounters(), "", null);
        }
    }

    Ending failed(String what, String details, Throwable cause) {
        return new Ending(new TaskFailed(name + " " + what, details, cause));
    }
}
