package io.balsa.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

import io.balsa.node.shared.ExitStatus;
import io.balsa.raft.shared.ThreadGuard;

/**
 * Ends the process at once when a thread has died for want of memory. What is left could neither serve nor stop in good
 * order, and nothing acknowledged needs that. Other failures are printed, so that one bad request cannot end a member.
 */
public final class LastResort implements Thread.UncaughtExceptionHandler {
    // Made while there is memory.
    private final FileOutputStream stderr = new FileOutputStream(FileDescriptor.err);
    private final Runtime runtime = Runtime.getRuntime();
    private final byte[] line;

    private LastResort(String program) {
        this.line = (program + ": the heap is full, so this process ends; give it more (-Xmx in "
            + program.toUpperCase(Locale.ROOT) + "_OPTS)\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Makes this the handler of all threads. */
    public static void install(String program) {
        final LastResort handler = new LastResort(program);
        // The JVM allocates when it first uses a class, so those for judging, writing and halting are used now.
        final boolean unused = lacksMemory(new IllegalStateException());
        handler.write(new byte[0]);
        handler.runtime.removeShutdownHook(Thread.currentThread());
        Thread.setDefaultUncaughtExceptionHandler(handler);
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        if (lacksMemory(failure)) {
            haltForMemory();
        }
        try {
            System.err.print("Exception in thread \"" + thread.getName() + "\" ");
            failure.printStackTrace();
        } catch (OutOfMemoryError e) {
            haltForMemory();
        }
    }

    private static boolean lacksMemory(Throwable failure) {
        return failure instanceof OutOfMemoryError || ThreadGuard.isFullHeap(failure);
    }

    private void haltForMemory() {
        try {
            write(line);
        } finally {
            runtime.halt(ExitStatus.UNAVAILABLE);
        }
    }

    private void write(byte[] bytes) {
        try {
            stderr.write(bytes);
        } catch (IOException e) {
            // nobody reads it; the status says the same
        }
    }
}
