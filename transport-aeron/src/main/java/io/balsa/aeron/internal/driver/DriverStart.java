package io.balsa.aeron.internal.driver;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.reports.LossReportUtil;
import io.balsa.aeron.internal.buffer.BufferDirectory;
import io.balsa.aeron.internal.buffer.BufferPlan;
import io.balsa.aeron.internal.buffer.Space;
import io.balsa.aeron.internal.buffer.StartReservation;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.FileFailures;
import io.balsa.raft.spi.TransportException;
import org.agrona.CloseHelper;

/** Starts a media driver whose control file and loss report have their pages. */
final class DriverStart {
    private DriverStart() {
    }

    /** Returns empty, and leaves nothing behind, if the directory lacks room. */
    static Optional<MediaDriver> launch(MediaDriver.Context context, BufferDirectory directory, Space space,
                                        boolean isSparse) {
        MediaDriver driver = null;
        try (StartReservation reservation = new StartReservation(directory, space)) {
            if (!reservation.acquire()) {
                return Optional.empty();
            }
            driver = MediaDriver.launch(context);
            // The driver maps this file sparse, and first touches it when a datagram is lost.
            final File report = LossReportUtil.file(context.aeronDirectoryName());
            space.reserve(report.toPath(), 0, isSparse ? SparseDriver.REPORT_BYTES : report.length());
            directory.makeLogFolders();
            if (isSparse) {
                SparseDriver.thin(context);
            }
            return Optional.of(driver);
        } catch (IOException | InternalError full) {
            // Another program has taken the room. The JVM reports a mapped page that it cannot get as InternalError.
            abandon(driver, context, directory);
            if (full instanceof IOException
                && (FileFailures.isOfProcess(full) || directory.isLastPlaceAndHasRoom(space))) {
                throw new TransportException("cannot make " + BufferPlan.mebibytes(directory.plan().total())
                    + " of network buffers in " + directory.path() + ": " + Causes.of(full)
                    + "; check the quota and the limit of open files", full);
            }
            return Optional.empty();
        } catch (RuntimeException | Error e) {
            close(driver, context);
            throw e;
        }
    }

    private static void close(MediaDriver driver, MediaDriver.Context context) {
        if (driver == null) {
            closePollers(context);
        }
        CloseHelper.quietCloseAll(driver, context::close);
    }

    /** Closes the selectors of a failed launch. Aeron's context opens them, but only a running driver closes them. */
    private static void closePollers(MediaDriver.Context context) {
        try {
            for (final String poller : List.of("dataTransportPoller", "controlTransportPoller")) {
                final Method getter = MediaDriver.Context.class.getDeclaredMethod(poller);
                getter.setAccessible(true);
                CloseHelper.quietClose((AutoCloseable) getter.invoke(context));
            }
        } catch (ReflectiveOperationException e) {
            // Another release of Aeron keeps its selectors. The caller needs to hear why the launch has failed.
        }
    }

    private static void abandon(MediaDriver driver, MediaDriver.Context context, BufferDirectory directory) {
        try {
            close(driver, context);
            // After a fault Aeron has lost the mapping, which would hold its pages until a garbage collection.
            Files.newOutputStream(directory.ofDriver().resolve(CncFileDescriptor.CNC_FILE),
                StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS).close();
        } catch (IOException | InternalError e) {
            // the file is missing, or lacks a page that closing touches; the collector frees the rest
        }
        directory.remove();
    }
}
