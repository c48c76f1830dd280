package io.balsa.aeron.internal.link;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

import io.balsa.aeron.internal.buffer.BufferPlan;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the messages for one peer in order, and hands them out in parts. Each message has a future, and is dropped once
 * that is done, also between two parts: the other end notices the gap by the mark of the next beginning. It has no
 * thread and no clock.
 */
public final class LinkQueue {
    /** A frame goes whole into one message of Aeron's. */
    static final int PART = BufferPlan.MAX_CONTROL_FRAME - LinkFrame.HEADER;
    /** A message beyond this is lost. A client port has lower {@link LinkLimits}. */
    static final long MAX_BYTES = 256 << 20;

    /** What a waiting message takes on the heap beside its payload. */
    private static final int OVERHEAD = 96;
    private static final long SWEEP_NS = 50_000_000;

    private final ArrayDeque<Message> messages = new ArrayDeque<>();
    private long heldBytes;
    private long parts;
    private long sweptNs;

    private static final class Message {
        final long id;
        final int kind;
        final int ownPort;
        final byte[] bytes;
        final CompletableFuture<?> future;
        int sentBytes;
        /** The next part, kept while the path refuses it. */
        private @Nullable UnsafeBuffer frame;

        Message(long id, int kind, int ownPort, byte[] bytes, CompletableFuture<?> future) {
            this.id = id;
            this.kind = kind;
            this.ownPort = ownPort;
            this.bytes = bytes;
            this.future = future;
        }

        int partsLeft() {
            return Math.max(1, Math.ceilDiv(bytes.length - sentBytes, PART));
        }

        void onLeft() {
            if (future instanceof PendingAnswer pending) {
                pending.onQuestionLeft();
            } else {
                future.complete(null);
            }
        }
    }

    /** Queues a question, which is wanted until its future is done. */
    public void addQuestion(long id, int ownPort, byte[] bytes, PendingAnswer pending) {
        add(new Message(id, 0, ownPort, bytes, pending));
    }

    /** Queues an answer, and completes {@code departure} once it is sent or lost. */
    public void addAnswer(long id, int ownPort, byte[] bytes, CompletableFuture<?> departure) {
        add(new Message(id, LinkFrame.ANSWER, ownPort, bytes, departure));
    }

    private void add(Message message) {
        if (heldBytes + message.bytes.length > MAX_BYTES) {
            message.onLeft();
            return;
        }
        messages.add(message);
        heldBytes += message.bytes.length + OVERHEAD;
        parts += message.partsLeft();
    }

    /** Returns the next part that is wanted, or null. It stays the next until {@link #onTaken}. */
    public @Nullable UnsafeBuffer peek() {
        while (!messages.isEmpty() && dropIfUnwanted(messages.element())) {
            messages.remove();
        }
        final Message next = messages.peek();
        if (next == null) {
            return null;
        }
        if (next.frame == null) {
            next.frame = LinkFrame.part(next.id, next.kind, next.ownPort, next.bytes, next.sentBytes,
                Math.min(PART, next.bytes.length - next.sentBytes));
        }
        return next.frame;
    }

    /**
     * Removes the part that {@link #peek} returned.
     *
     * @return the future of the long question that this part ends, else null. The caller ends its transit
     */
    public @Nullable PendingAnswer onTaken() {
        final Message message = messages.element();
        if (message.partsLeft() > 1) {
            message.sentBytes += PART;
            message.frame = null;
            parts--;
            return null;
        }
        release(messages.remove());
        if (message.sentBytes > 0 && message.future instanceof PendingAnswer pending) {
            return pending;
        }
        message.onLeft();
        return null;
    }

    /** Frees the room of unwanted messages behind the first one, at most once in 50 ms. */
    void sweep(long nowNs) {
        if (Math.abs(nowNs - sweptNs) >= SWEEP_NS) {
            sweptNs = nowNs;
            messages.removeIf(this::dropIfUnwanted);
        }
    }

    private boolean dropIfUnwanted(Message message) {
        final boolean isUnwanted = message.future.isDone();
        if (isUnwanted) {
            release(message);
        }
        return isUnwanted;
    }

    /** Loses all messages. */
    void clear() {
        for (Message message = messages.poll(); message != null; message = messages.poll()) {
            release(message);
            message.onLeft();
        }
    }

    private void release(Message message) {
        heldBytes -= message.bytes.length + OVERHEAD;
        parts -= message.partsLeft();
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    long parts() {
        return parts;
    }

    /** Returns the memory that the messages take. */
    long heldBytes() {
        return heldBytes;
    }
}
