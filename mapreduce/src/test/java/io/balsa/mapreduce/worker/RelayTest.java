package io.balsa.mapreduce.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

/** The thread that makes the requests of slots. */
final class RelayTest {
    @Test
    void whatACallThrowsIsToldAndLaterCallsRun() throws Exception {
        final OutOfMemoryError full = new OutOfMemoryError("Java heap space");
        final CompletableFuture<Throwable> told = new CompletableFuture<>();
        try (Relay relay = new Relay(told::complete)) {
            relay.start();
            relay.execute(() -> {
                throw full;
            });
            assertSame(full, told.get());
            assertEquals(7, CompletableFuture.supplyAsync(() -> 7, relay).get());
        }
    }
}
