package io.balsa.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

import io.balsa.harness.Poll;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.function.Executable;

/**
 * Lets the process fail at the disk calls of an operation, one call in each trial. The operation must succeed or name
 * the cause, keep an interrupt, leave nothing open, and succeed when it is repeated.
 *
 * <p>{@code -Dsweep.calls=N} sets at how many calls, evenly spread, each kind of failure is tried.
 */
final class FailureSweep {
    private static final int CALLS = Integer.getInteger("sweep.calls", 3);

    private enum Failure {
        INTERRUPT("interrupt"), DESCRIPTORS("ulimit -n"),
        /** Every later call that needs a descriptor fails too, also in the clean-up. */
        LASTING_DESCRIPTORS("ulimit -n"), HEAP("memory"), MAPPINGS("max_map_count"),
        /** The kernel lacks memory, and says so in words that Balsa cannot know. */
        TRANSLATED("hauptspeicher");

        private final String word;

        Failure(String word) {
            this.word = word;
        }
    }

    private final Thread caller = Thread.currentThread();
    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final Path real;
    private final Path dir;
    // The caller and a rescue's thread use these in turn.
    private Optional<Failure> failure = Optional.empty();
    private int calls;
    private int failingCall;
    private String failed = "";
    private volatile boolean isCounting;

    FailureSweep(Path real) {
        this.real = real;
        dir = new HookedFiles(this::before).hooked(real);
    }

    /** Returns the directory below which calls can fail. */
    Path dir() {
        return dir;
    }

    private void before(String call, Path file) throws IOException {
        final Thread thread = Thread.currentThread();
        if (!isCounting || !(thread.equals(caller) || thread.getName().equals("balsa-replay"))) {
            return;
        }
        final int number = calls++;
        if (failure.isEmpty() || number < failingCall) {
            return;
        }
        if (number == failingCall) {
            failed = call + " " + file;
        } else if (failure.get() != Failure.LASTING_DESCRIPTORS || !call.equals(HookedFiles.OPEN)) {
            return;
        }
        switch (failure.get()) {
            case INTERRUPT -> caller.interrupt();
            case DESCRIPTORS, LASTING_DESCRIPTORS ->
                throw new FileSystemException(file.toString(), null, "Too many open files");
            case HEAP -> throw new OutOfMemoryError("Java heap space");
            case MAPPINGS -> throw new IOException("Map failed", new OutOfMemoryError("Map failed"));
            case TRANSLATED -> throw new IOException("Nicht genug Hauptspeicher");
        }
    }

    /** Runs the trials. Each begins with {@code prepare}, and ends with {@code check} once the operation is done. */
    void run(Executable prepare, Runnable operation, Executable check) throws Throwable {
        prepare.execute();
        assertEquals(Optional.empty(), attempt(operation));
        check.execute();
        final int all = calls;
        final int step = Math.ceilDiv(all, CALLS);
        final Failure[] kinds = Failure.values();
        int ended = 0;
        for (int kind = 0; kind < kinds.length; kind++) {
            failure = Optional.of(kinds[kind]);
            for (failingCall = kind * step / kinds.length; failingCall < all; failingCall += step) {
                prepare.execute();
                try {
                    ended += failsOnce(operation, kinds[kind]) ? 1 : 0;
                    check.execute();
                } catch (AssertionError | RuntimeException e) {
                    throw new AssertionError(kinds[kind] + " at call " + failingCall + ", " + failed, e);
                }
            }
        }
        assertTrue(ended > 0, "no failure has reached the operation");
        System.out.println(all + " disk calls; " + ended + " trials ended the operation");
    }

    /** Returns whether the failure ended the operation, which is then repeated. */
    private boolean failsOnce(Runnable operation, Failure kind) {
        final Optional<Throwable> thrown = attempt(operation);
        assertEquals(kind == Failure.INTERRUPT && calls > failingCall, Thread.interrupted(), "the interrupt flag");
        Poll.await("threads, descriptors and mappings are freed", () -> held().isEmpty());
        thrown.ifPresent(e -> {
            final String line = e.toString().toLowerCase(Locale.ROOT);
            assertTrue(line.contains(kind.word), line);
            assertFalse(kind != Failure.TRANSLATED && line.matches(".*(check (the|its)|rebuild\\(true\\)).*"), line);
            operation.run();
        });
        return thrown.isPresent();
    }

    private Optional<Throwable> attempt(Runnable operation) {
        calls = 0;
        isCounting = true;
        try {
            operation.run();
            return Optional.empty();
        } catch (RaftException | OutOfMemoryError e) {
            return Optional.of(e);
        } finally {
            isCounting = false;
        }
    }

    /** Lists the threads of logs and rescues, and the descriptors and mappings of members' files. */
    private List<String> held() throws IOException {
        final List<String> found = new ArrayList<>(Files.readAllLines(Path.of("/proc/self/maps")));
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            for (final Path descriptor : descriptors.toList()) {
                try {
                    found.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException closed) {
                    // another thread has just closed it
                }
            }
        }
        found.removeIf(file -> !file.contains(real.toString()) || file.contains("/.host"));
        Thread.getAllStackTraces().keySet().stream().filter(thread -> !earlierThreads.contains(thread))
            .map(Thread::getName).filter(name -> name.matches("balsa-replay|swept-.*|.*-log(-preparer)?"))
            .forEach(found::add);
        return found;
    }
}
