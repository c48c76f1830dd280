package io.balsa.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import io.balsa.aeron.internal.driver.EmbeddedAeron.Tuning;
import io.balsa.aeron.shared.RequestLink;
import io.balsa.harness.Jvm;
import io.balsa.harness.Launch;
import io.balsa.raft.spi.TransportException;
import org.agrona.CloseHelper;
import org.agrona.concurrent.EpochClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Ends the start of a transport and of a link at one step after another, in a JVM with few descriptors. */
@Tag("system")
@EnabledOnOs(OS.LINUX)
class FailedStartTest {
    @Test
    void aFailedStartNamesItsCauseAndFreesItsDescriptors(@TempDir Path dir) throws Exception {
        // The JVM's support for containers opens files at any time.
        Launch.of("sh", "-c", "ulimit -n 400 && exec \"$@\"", "sh")
            .with(Jvm.withFlags(Starts.class, "-XX:-UseContainerSupport").with(dir).words())
            .variable("LC_ALL", "C").run().expect(0);
    }

    /** Takes the directory for buffers. */
    record Starts(Consumer<Tuning> openAndClose) {
        public static void main(String[] args) throws IOException {
            final Path dir = Path.of(args[0]);
            final AeronConfig config = AeronConfig.builder(1, 0, Loopback.members(2), dir).directoryBase(dir)
                .profile(Profile.SMALL).build();
            for (final Starts starts : List.of(
                new Starts(tuning -> AeronTransport.open(config, InetAddress::getByName, tuning).close()),
                new Starts(tuning -> RequestLink.openAsClient("127.0.0.1", dir, Optional.empty(), tuning).close()))) {
                Thread.currentThread().interrupt();
                starts.openAndClose.accept(Tuning.NONE);
                assertTrue(Thread.interrupted());
                final int before = descriptors();
                starts.interruptEachStep();
                assertEquals(before, descriptors(), "after interrupts");
                starts.denyEachDescriptor();
                assertEquals(before, descriptors(), "after a lack of descriptors");
            }
        }

        /** Aeron reads its clock between the steps of a start. */
        private void interruptEachStep() {
            final Thread caller = Thread.currentThread();
            int failures = 0;
            for (int step = 1; step <= 12; step++) {
                final AtomicInteger left = new AtomicInteger(step);
                final EpochClock clock = () -> {
                    if (Thread.currentThread() == caller && left.decrementAndGet() == 0) {
                        caller.interrupt();
                    }
                    return System.currentTimeMillis();
                };
                final Optional<String> failure = failureOf((driver, client) -> {
                    driver.epochClock(clock);
                    client.epochClock(clock);
                });
                assertEquals(left.get() <= 0, Thread.interrupted());
                failure.ifPresent(line -> assertTrue(line.contains(": interrupted; try again"), line));
                failures += failure.isPresent() ? 1 : 0;
            }
            assertTrue(failures > 0);
        }

        private void denyEachDescriptor() throws IOException {
            // Loads the classes that report the failure, which later could not be read from their folder.
            assertTrue(failureOf((driver, client) -> {
                throw new UncheckedIOException(new IOException("Too many open files"));
            }).isPresent());
            final Deque<FileInputStream> taken = new ArrayDeque<>();
            try {
                for (int open = descriptors() - 1; open < 400; open++) {
                    taken.add(new FileInputStream("/dev/null"));
                }
                Optional<String> failure = failureOf(Tuning.NONE);
                assertTrue(failure.isPresent());
                for (; failure.isPresent(); failure = failureOf(Tuning.NONE)) {
                    assertTrue(failure.get().contains("ulimit -n"), failure.get());
                    taken.remove().close();
                }
            } finally {
                CloseHelper.closeAll(taken);
            }
        }

        private Optional<String> failureOf(Tuning tuning) {
            try {
                openAndClose.accept(tuning);
                return Optional.empty();
            } catch (TransportException e) {
                return Optional.of(e.toString());
            }
        }

        /** The count includes the descriptor of this listing. */
        private static int descriptors() {
            return Objects.requireNonNull(new File("/proc/self/fd").list()).length;
        }
    }
}
