package io.balsa.client.shared;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.balsa.client.internal.admin.AdministeredMember;
import io.balsa.raft.OpenSnapshot;
import io.balsa.raft.spi.RaftException;
import org.junit.jupiter.api.Test;

/** Holds snapshots at a member whose threads may be overloaded. */
@SuppressWarnings("FutureReturnValueIgnored") // later calls tell what has become of them
class DownloadsTest {
    private boolean isOverloaded;
    private int closed;
    private final Downloads downloads = new Downloads((AdministeredMember) Proxy.newProxyInstance(
        getClass().getClassLoader(), new Class<?>[] {AdministeredMember.class},
        (proxy, method, arguments) -> method.getName().equals("aside") ? aside((Supplier<?>) arguments[0]) : null));

    private CompletableFuture<?> aside(Supplier<?> work) {
        if (isOverloaded) {
            throw new RaftException("too much waits");
        }
        return completedFuture(work.get());
    }

    /** Returns one chunk and one byte. */
    private OpenSnapshot snapshot() {
        return new OpenSnapshot(1, null, null, new ByteArrayInputStream(new byte[Downloads.CHUNK_BYTES + 1]) {
            @Override
            public void close() {
                closed++;
            }
        });
    }

    @Test
    void aRefusedRequestLeavesNoFormerChunkAtItsPlace() {
        downloads.begin(1, () -> completedFuture(snapshot()));
        downloads.chunk(1, 0);
        isOverloaded = true;
        assertThrows(RaftException.class, () -> downloads.chunk(1, Downloads.CHUNK_BYTES));
        isOverloaded = false;
        assertArrayEquals(new byte[1], downloads.chunk(1, Downloads.CHUNK_BYTES).resultNow());
    }

    @Test
    void allAreClosedWithThePortEvenUnderOverload() {
        final CompletableFuture<OpenSnapshot> late = new CompletableFuture<>();
        downloads.begin(1, () -> completedFuture(snapshot()));
        downloads.begin(2, () -> late);
        isOverloaded = true;
        downloads.closeAll();
        late.complete(snapshot());
        assertEquals(2, closed);
    }

    @Test
    void noSnapshotIsTakenWithoutAPlaceAndAFailureFreesIt() {
        final CompletableFuture<OpenSnapshot> taking = new CompletableFuture<>();
        for (int job = 1; job <= Downloads.MOST; job++) {
            assertFalse(downloads.begin(job, () -> taking).isDone());
        }
        assertTrue(downloads.begin(0, () -> taking).isCompletedExceptionally());
        taking.completeExceptionally(new RaftException("the disk is full"));
        assertFalse(downloads.begin(0, CompletableFuture::new).isDone());
    }
}
