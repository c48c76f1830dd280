package io.balsa.raft.internal.call;

import java.util.concurrent.atomic.AtomicReferenceArray;

import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Maps small numbers, the slots, to the completions of waiting callers. A slot fits into a record of the ring buffer,
 * so a command needs no allocation, and the number of slots bounds the outstanding calls. The calling thread takes a
 * slot. The loop thread frees it, or the caller does if its offer is refused. Slots are numbered from 0, and are
 * created as the load needs them.
 */
public final class Slots {
    static final int NONE = -1;
    public static final int FIRST_COUNT = 2048;

    /** The number of slots that the constructor has created. */
    final int firstCount;
    private final AtomicReferenceArray<Object> waiter;
    private final ManyToManyConcurrentArrayQueue<Integer> free;
    /** Holds the number of each slot, boxed once so that {@code free} takes it without an allocation. */
    private final Integer[] boxedSlots;
    /** The number of slots created so far. */
    private volatile int made;
    /** Whether the number of slots has reached its limit. It is set only after the last ones were queued. */
    private volatile boolean allAreMade;

    /** Allows up to {@code count} slots, and creates at most {@code FIRST_COUNT} of them now. */
    public Slots(int count) {
        this(count, FIRST_COUNT);
    }

    /** Allows up to {@code count} slots, and creates at most {@code first} of them now. */
    public Slots(int count, int first) {
        firstCount = Math.min(count, first);
        boxedSlots = new Integer[count];
        waiter = new AtomicReferenceArray<>(count);
        free = new ManyToManyConcurrentArrayQueue<>(2 * count); // twice: see putBack()
        make(firstCount);
    }

    /** Creates free slots until {@code count} exist in all. */
    private void make(int count) {
        final int from = made;
        for (int i = from; i < count; i++) {
            boxedSlots[i] = i; // boxed once, here
        }
        made = count;
        for (int i = from; i < count; i++) {
            putBack(i);
        }
        allAreMade = count == boxedSlots.length;
    }

    /** Returns null at the limit or without memory. */
    private synchronized @Nullable Integer takeNew() {
        Integer slot = free.poll();
        while (slot == null && made < boxedSlots.length) {
            try {
                make(Math.min(boxedSlots.length, 2 * made));
            } catch (OutOfMemoryError e) {
                return null; // the caller is refused, and those under way give their slots back
            }
            slot = free.poll();
        }
        return slot;
    }

    /** Stores {@code aWaiter} in a free slot and returns that slot, or {@link #NONE} if there is none. */
    int take(Object aWaiter) {
        final boolean mayGrow = !allAreMade;
        Integer slot = free.poll();
        if (slot == null && mayGrow) {
            slot = takeNew();
        }
        if (slot == null) {
            return NONE;
        }
        waiter.setPlain(slot, aWaiter); // published with the ring record that names the slot
        return slot;
    }

    /** Returns the waiter in {@code slot}, or null if the slot is free. */
    @Nullable
    Object peek(int slot) {
        return waiter.getPlain(slot);
    }

    /** Frees {@code slot} and returns its waiter, or null if it was free already. */
    Object free(int slot) {
        final Object whom = waiter.getPlain(slot);
        if (whom == null) {
            return null;
        }
        waiter.setPlain(slot, null);
        putBack(slot);
        return whom;
    }

    /** Acts as {@link #free} where a refused offer and a shutdown may race. Only one of them gets the waiter. */
    @Nullable
    Object reclaim(int slot) {
        final Object whom = waiter.getAndSet(slot, null);
        if (whom != null) {
            putBack(slot);
        }
        return whom;
    }

    private void putBack(int slot) {
        // The queue refuses, though it has room, while a caller taking from the very cell has not finished. With twice
        // the cells that caller must be a whole round behind; a slot that was not put back would be lost.
        while (!free.offer(boxedSlots[slot])) {
            Thread.onSpinWait();
        }
    }

    boolean allAreFree() {
        return free.size() == made;
    }

    int made() {
        return made;
    }

    /** Returns the number of slots in use, which is approximate while other threads take some. */
    public int taken() {
        return Math.max(0, made - free.size());
    }
}
