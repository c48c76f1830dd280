package io.balsa.kv.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

import io.balsa.node.ExitStatus;

/**
 * Ends the process at once when a thread has died for want of memory: what is left could neither serve nor stop in good
 * order, and nothing acknowledged needs that. Other failures of a thread are printed as ever.
 */
final class LastResort implements Thread.UncaughtExceptionHandler {
    // Made while there is memory.
    private final FileOutputStream stderr = new FileOutputStream(FileDescriptor.err);
    private final byte[] line = "balsa: the heap is full, so this process ends; give it more (-Xmx in BALSA_OPTS)\n"
        .getBytes(StandardCharsets.UTF_8);

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            try {
                stderr.write(line);
            } catch (IOException e) {
                // nobody reads it; the status says the same
            } finally {
                Runtime.getRuntime().halt(ExitStatus.UNAVAILABLE);
            }
        }
        System.err.print("Exception in thread \"" + thread.getName() + "\" ");
        failure.printStackTrace();
    }
}
