package io.balsa.raft.internal.call;

import static io.balsa.raft.Patience.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;

import io.balsa.raft.internal.thread.NodeThread;
import io.balsa.raft.shared.BufferGrowth;
import io.balsa.raft.shared.MemoryBudget;
import org.agrona.concurrent.ControlledMessageHandler;
import org.junit.jupiter.api.Test;

/** The ring, the slots and the queues grow under load, and keep what they hold. */
class ProposalRingTest {
    private static final int WRITERS = 4;
    private static final int LENGTH = 1_000;

    private final int[] nextOf = new int[WRITERS];
    private final List<Integer> askedMib = new ArrayList<>();
    private final ControlledMessageHandler inOrder = (type, buffer, offset, length) -> {
        assertEquals(nextOf[type - 1]++, buffer.getInt(offset));
        return ControlledMessageHandler.Action.CONTINUE;
    };
    private CompletableFuture<Boolean> allocation = CompletableFuture.completedFuture(true);
    private long nowNs;
    private boolean memoryLacks;
    private final ProposalRing rings =
        new ProposalRing(1 << 20, 16 << 20, new BufferGrowth("node", "ring", () -> nowNs),
            this::allocate);

    private ByteBuffer allocate(int bytes) {
        askedMib.add(bytes >> 20);
        if (bytes >= 4 << 20) {
            allocation.join();
        }
        if (memoryLacks) {
            throw new OutOfMemoryError("Cannot reserve " + bytes + " bytes of direct buffer memory");
        }
        return ByteBuffer.allocateDirect(bytes);
    }

    private boolean offer(int writer, int number, int length) {
        for (ProposalRing.Link link = rings.newest(); link != null; link = rings.after(link)) {
            final int record = link.claim(writer + 1, length);
            if (record >= 0) {
                link.ring.buffer().putInt(record, number);
                link.ring.commit(record);
                return true;
            }
        }
        return false;
    }

    private void drain() {
        while (!rings.isEmpty()) {
            rings.read(inOrder, 100);
        }
    }

    @Test
    void eachWritersRecordsKeepTheirOrderAcrossTheRings() throws InterruptedException {
        final int each = 3_000;
        final List<Thread> writers = new ArrayList<>();
        for (int i = 0; i < WRITERS; i++) {
            final int writer = i;
            writers.add(Thread.ofPlatform().start(() -> {
                for (int number = 0; number < each; number++) {
                    offer(writer, number, LENGTH);
                }
            }));
        }
        for (final Thread writer : writers) {
            rings.read(inOrder, 100);
            writer.join();
        }
        drain();
        assertArrayEquals(new int[] {each, each, each, each}, nextOf);
        assertEquals(List.of(1, 4, 16), askedMib);
    }

    @Test
    void aWriterThatMissedTheGrowthClaimsNothingInTheOldRing() {
        final ProposalRing.Link old = rings.newest();
        assertTrue(offer(0, 0, 200_000), "too long for the first ring");
        assertTrue(old.claim(1, LENGTH) < 0);
        assertTrue(rings.consumerPosition() < rings.producerPosition());
        drain();
        assertEquals(1, nextOf[0]);
        assertEquals(rings.producerPosition(), rings.consumerPosition());
    }

    @Test
    void withoutMemoryItRefusesKeepsAllAndGrowsLater() {
        memoryLacks = true;
        int taken = 0;
        while (offer(0, taken, LENGTH)) {
            taken++;
        }
        memoryLacks = false;
        assertFalse(offer(0, taken, LENGTH));
        assertEquals(List.of(1, 4), askedMib, "one attempt a minute");
        nowNs += TimeUnit.MINUTES.toNanos(1);
        assertTrue(offer(0, taken, LENGTH));
        drain();
        assertEquals(taken + 1, nextOf[0]);
    }

    @Test
    void aLoopIsRefusedWhileTheAllocationLastsAndTakesTheRingAfterwards() throws Exception {
        allocation = new CompletableFuture<>();
        assertFalse(offerOnALoop(200_000));
        assertTrue(offerOnALoop(LENGTH), "the small ring serves meanwhile");
        allocation.complete(true);
        assertTrue(offer(0, 1, 200_000));
        assertEquals(List.of(1, 4), askedMib);
    }

    private boolean offerOnALoop(int length) throws Exception {
        return CompletableFuture.supplyAsync(() -> offer(0, 0, length),
            task -> new NodeThread(this, "loop", task).start()).get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void aLogHandlerThatBlocksDelaysNoCaller() throws Exception {
        final Logger logger = Logger.getLogger(BufferGrowth.class.getName());
        final CompletableFuture<String> warnedOn = new CompletableFuture<>();
        final CompletableFuture<Boolean> released = new CompletableFuture<>();
        logger.setFilter(line -> warnedOn.complete(Thread.currentThread().getName()) && released.join());
        try {
            memoryLacks = true;
            assertFalse(
                CompletableFuture.supplyAsync(() -> offer(0, 0, 200_000)).get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            assertEquals("balsa-logging", warnedOn.get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            assertFalse(offerOnALoop(200_000));
        } finally {
            logger.setFilter(null);
            released.complete(false);
        }
    }

    @Test
    void slotsGrowToTheirLimitAndAllComeBack() {
        final Slots slots = new Slots(10_000);
        final Set<Integer> taken = new HashSet<>();
        for (int slot = slots.take(this); slot != Slots.NONE; slot = slots.take(this)) {
            assertTrue(taken.add(slot));
        }
        assertEquals(10_000, taken.size());
        assertEquals(10_000, slots.taken());
        taken.forEach(slots::free);
        assertTrue(slots.allAreFree());
    }

    @Test
    void aQueueThatHasWrappedIsFoundUnderTheWiderMask() {
        final long[] column = new long[4];
        for (int row = 7; row < 11; row++) {
            column[row & 3] = row;
        }
        final long[] wider = RingBuffers.widen(column, 16);
        for (int row = 7; row < 11; row++) {
            assertEquals(row, wider[row & 15]);
        }
    }

    @Test
    void aHostedRingGrowsWithinItsBudgetAndComesBack() {
        final MemoryBudget budget = new MemoryBudget(5 << 20, () -> 0);
        rings.borrowFrom(budget.newShare());
        for (int number = 0; number < 20; number += 2) { // the positions wrap
            final long start = rings.producerPosition();
            final ProposalRing.Link stale = rings.newest();
            assertTrue(offer(0, number, 200_000));
            assertFalse(offer(1, 0, 1 << 20));
            assertTrue(rings.isOverBudget());
            rings.shrink();
            assertTrue(budget.usedBytes() > 0, "a record is unread");
            drain();
            rings.shrink();
            assertEquals(0, budget.usedBytes());
            assertTrue(stale.claim(1, LENGTH) < 0);
            assertTrue(offer(0, number + 1, LENGTH));
            drain();
            assertTrue(rings.consumerPosition() - start > 0);
        }
        assertEquals(20, nextOf[0]);
    }
}
