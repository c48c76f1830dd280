package io.balsa.aeron.internal.driver;

import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;

import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.TransportException;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Opens a transport or link, and names a failure of the process as such. An interrupt or a lack of descriptors can end
 * any step of a start, whose own message would blame the address or the folder.
 */
public final class NetworkStart {
    private NetworkStart() {
    }

    /**
     * Checks the JVM's flags and runs {@code open}, which frees its parts if it fails. The caller's interrupt flag is
     * kept.
     */
    public static <T> T run(String address, Supplier<T> open) {
        requireAccessToMemory();
        return Threads.uninterrupted(() -> {
            try {
                return open.get();
            } catch (RuntimeException e) {
                final String refusal = "cannot start the network at " + address + ": ";
                if (Thread.currentThread().isInterrupted()) { // Aeron reports some interrupts without their cause
                    throw new TransportException(
                        refusal + "interrupted; try again on a thread that is not interrupted", e);
                }
                final Throwable cause = causeOf(e);
                if (FileFailures.isOfProcess(cause)) {
                    throw new TransportException(refusal + FileFailures.explain(cause, "try again"), e);
                }
                throw e;
            }
        });
    }

    private static void requireAccessToMemory() {
        try {
            new UnsafeBuffer(new byte[Long.BYTES]).putLong(0, 1);
        } catch (LinkageError e) {
            throw new TransportException("Aeron needs access to JVM internals; start java with "
                + "--add-opens java.base/jdk.internal.misc=ALL-UNNAMED", e);
        }
    }

    /** The driver passes its failures to its client as text alone. */
    private static Throwable causeOf(RuntimeException failure) {
        return FileFailures.quotedShortage(failure).<Throwable>map(IOException::new)
            .orElse(Objects.requireNonNullElse(failure.getCause(), failure));
    }
}
