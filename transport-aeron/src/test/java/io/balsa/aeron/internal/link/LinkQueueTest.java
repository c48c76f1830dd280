package io.balsa.aeron.internal.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import org.junit.jupiter.api.Test;

class LinkQueueTest {
    private final LinkQueue queue = new LinkQueue();

    private CompletableFuture<?> add(long id, byte[] answer) {
        final CompletableFuture<?> departure = new CompletableFuture<>();
        queue.addAnswer(id, 1, answer, departure);
        return departure;
    }

    @Test
    void theRestOfABegunMessageIsDropped() {
        final CompletableFuture<?> first = add(1, new byte[3 * LinkQueue.PART]);
        final CompletableFuture<?> second = add(2, new byte[0]);
        assertEquals(1, LinkFrame.id(queue.peek(), 0));
        assertNull(queue.onTaken());
        assertTrue(first.cancel(false));
        assertEquals(2, LinkFrame.id(queue.peek(), 0));
        assertNull(queue.onTaken());
        assertTrue(second.isDone());
        assertNull(queue.peek());
        assertEquals(List.of(0L, 0L), List.of(queue.heldBytes(), queue.parts()));
    }

    @Test
    void aFullQueueLosesMessagesUntilUnwantedOnesAreSwept() {
        final byte[] longest = new byte[LinkLimits.MAX_MESSAGE];
        final CompletableFuture<?> first = add(1, longest);
        CompletableFuture<?> last = first;
        while (queue.heldBytes() + longest.length <= LinkQueue.MAX_BYTES) {
            last = add(2, longest);
        }
        assertTrue(add(3, longest).isDone());
        assertTrue(last.cancel(false));
        queue.sweep(1_000_000_000);
        assertFalse(add(4, longest).isDone());
        queue.clear();
        assertTrue(first.isDone());
    }
}
