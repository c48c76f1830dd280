package io.balsa.aeron.internal.link;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;

import io.balsa.aeron.internal.buffer.BufferPlan;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the messages for one peer in order, and hands them out in parts. A <i>long</i> message has more than one part.
 * Each message has a future, and is <i>unwanted</i> once that is done. An unwanted message is dropped, even between two
 * parts; the receiver discards the earlier parts when the next message begins. The queue has no thread and no clock.
 */
public final class LinkQueue {
    /** The maximum payload of one part, such that its frame fits into one Aeron message. */
    static final int PART = BufferPlan.MAX_CONTROL_FRAME - LinkFrame.HEADER;
    /** The capacity in bytes; a message that would exceed it is dropped. A client port has lower {@link LinkLimits}. */
    static final long MAX_BYTES = 256 << 20;

    /** What a waiting message takes on the heap beside its payload. */
    private static final int OVERHEAD = 96;
    private static final long SWEEP_NS = 50_000_000;

    private final ArrayDeque<Message> messages = new ArrayDeque<>();
    private final byte[] frameBytes = new byte[LinkFrame.HEADER + PART];
    private final UnsafeBuffer frame = new UnsafeBuffer(frameBytes);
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
        /** Whether {@code frame} holds the next part, which stays there while the path refuses it. */
        private boolean isFramed;

        Message(long id, int kind, int ownPort, byte[] bytes, CompletableFuture<?> future) {
            this.id = id;
            this.kind = kind;
            this.ownPort = ownPort;
            this.bytes = bytes;
            this.future = future;
        }

        /** Returns the number of parts that are yet to be taken. An empty message has one. */
        int partsLeft() {
            return Math.max(1, Math.ceilDiv(bytes.length - sentBytes, PART));
        }

        /**
         * Reports that this message was sent or dropped. It completes the future of an answer. The future of a question
         * stays open, and gets {@code onQuestionLeft}.
         */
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

    /** Appends {@code message}, or drops it and calls its {@code onLeft} if it would exceed {@code MAX_BYTES}. */
    private void add(Message message) {
        if (heldBytes + message.bytes.length > MAX_BYTES) {
            message.onLeft();
            return;
        }
        messages.add(message);
        heldBytes += message.bytes.length + OVERHEAD;
        parts += message.partsLeft();
    }

    /**
     * Returns the frame of the next part, or null if there is none. It first drops the unwanted messages at the head.
     * The part stays queued until {@link #onTaken}. The next part overwrites the frame.
     */
    public @Nullable UnsafeBuffer peek() {
        while (!messages.isEmpty() && dropIfUnwanted(messages.element())) {
            messages.remove();
        }
        final Message next = messages.peek();
        if (next == null) {
            return null;
        }
        if (!next.isFramed) {
            frame.wrap(frameBytes, 0, LinkFrame.HEADER + Math.min(PART, next.bytes.length - next.sentBytes));
            LinkFrame.write(frame, next.id, next.kind, next.ownPort, next.bytes, next.sentBytes);
            next.isFramed = true;
        }
        return frame;
    }

    /**
     * Removes the part that {@link #peek} returned. The last part of an answer or of a short question also causes the
     * message's {@code onLeft}.
     *
     * @return the future of the long question that this part ends, else null. The caller must call its
     *     {@code onQuestionLeft} once the question has arrived or is given up
     */
    public @Nullable PendingAnswer onTaken() {
        final Message message = messages.element();
        if (message.partsLeft() > 1) {
            message.sentBytes += PART;
            message.isFramed = false;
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

    /** Drops all unwanted messages, wherever they are in the queue. It acts at most once in 50 ms. */
    void sweep(long nowNs) {
        if (Math.abs(nowNs - sweptNs) >= SWEEP_NS) {
            sweptNs = nowNs;
            messages.removeIf(this::dropIfUnwanted);
        }
    }

    /**
     * Returns whether {@code message} is unwanted, and if so calls {@code release}. The caller removes it from the
     * queue.
     */
    private boolean dropIfUnwanted(Message message) {
        final boolean isUnwanted = message.future.isDone();
        if (isUnwanted) {
            release(message);
        }
        return isUnwanted;
    }

    /** Drops all messages, and calls {@code onLeft} of each. */
    void clear() {
        for (Message message = messages.poll(); message != null; message = messages.poll()) {
            release(message);
            message.onLeft();
        }
    }

    /** Subtracts {@code message} from {@code heldBytes} and {@code parts}, without removing it from the queue. */
    private void release(Message message) {
        heldBytes -= message.bytes.length + OVERHEAD;
        parts -= message.partsLeft();
    }

    boolean isEmpty() {
        return messages.isEmpty();
    }

    /** Returns the number of parts, of all messages, that are yet to be taken. */
    long parts() {
        return parts;
    }

    /** Returns the memory that the messages take. */
    long heldBytes() {
        return heldBytes;
    }
}
