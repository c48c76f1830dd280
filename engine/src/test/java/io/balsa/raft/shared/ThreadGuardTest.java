package io.balsa.raft.shared;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

import org.junit.jupiter.api.Test;

/** Checks which failures a guard repeats, and which it reports. */
final class ThreadGuardTest {
    private final Error full = new OutOfMemoryError("Java heap space");
    private final Error noThread = new OutOfMemoryError("unable to create native thread");
    private final List<Throwable> reported = new ArrayList<>();

    private static Runnable throwing(Error... errors) {
        final Iterator<Error> left = List.of(errors).iterator();
        return () -> {
            if (left.hasNext()) {
                throw left.next();
            }
        };
    }

    @Test
    void endingWorkRunsOnceAndItsReportOutlastsAFullHeap() {
        final Runnable allocation = throwing(full, full);
        ThreadGuard.ending(throwing(full, noThread), thrown -> {
            allocation.run();
            reported.add(thrown);
        }).run();
        assertEquals(List.of(full), reported);
    }

    @Test
    void resumingWorkEndsOnlyAtAnotherFailure() {
        ThreadGuard.resuming(throwing(full, new InternalError(full), noThread), reported::add).run();
        assertEquals(List.of(noThread), reported);
    }

    @Test
    void aStepIsNotRepeatedAfterAnotherFailure() {
        final Runnable step = throwing(full, noThread);
        assertEquals(noThread, assertThrows(Error.class, () -> ThreadGuard.insist(Runnable::run, step)));
    }

    @Test
    void onlyAShortageThatMayPassCountsAsAFullHeap() {
        assertTrue(ThreadGuard.isFullHeap(new OutOfMemoryError("GC overhead limit exceeded")));
        assertFalse(ThreadGuard.isFullHeap(new OutOfMemoryError()));
        assertFalse(ThreadGuard.isFullHeap(new BootstrapMethodError(full)));
        final Exception cyclic = new IllegalStateException();
        cyclic.initCause(new IllegalStateException(cyclic));
        assertFalse(ThreadGuard.isFullHeap(cyclic));
    }
}
