package io.balsa.raft.internal.call;

import java.util.concurrent.atomic.AtomicReferenceArray;

import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Who waits for what, by a small number that fits into a ring record: a bound on how much may be under way, and no
 * allocation per command. A slot is taken by the calling thread and freed by the loop thread, or by the caller itself
 * when its command was refused. The numbers are handed out from 0 on, more of them as the load needs them.
 */
public final class Slots {
    static final int NONE = -1;
    public static final int FIRST_COUNT = 2048;

    final int firstCount;
    private final AtomicReferenceArray<Object> waiter;
    private final ManyToManyConcurrentArrayQueue<Integer> free;
    private final Integer[] number;
    private volatile int made;
    private volatile boolean allAreMade;

    public Slots(int count) {
        this(count, FIRST_COUNT);
    }

    public Slots(int count, int first) {
        firstCount = Math.min(count, first);
        number = new Integer[count];
        waiter = new AtomicReferenceArray<>(count);
        free = new ManyToManyConcurrentArrayQueue<>(2 * count); // twice: see putBack()
        make(firstCount);
    }

    private void make(int count) {
        final int from = made;
        for (int i = from; i < count; i++) {
            number[i] = i; // boxed once, here
        }
        made = count;
        for (int i = from; i < count; i++) {
            putBack(i);
        }
        allAreMade = count == number.length;
    }

    private synchronized @Nullable Integer takeNew() {
        Integer slot = free.poll();
        while (slot == null && made < number.length) {
            try {
                make(Math.min(number.length, 2 * made));
            } catch (OutOfMemoryError e) {
                return null; // the caller is refused, and those under way give their slots back
            }
            slot = free.poll();
        }
        return slot;
    }

    /** Returns a slot, or {@link #NONE} when as much is under way as may be. */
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

    /** Returns who waited there, or null if it was freed before. */
    Object free(int slot) {
        final Object whom = waiter.getPlain(slot);
        if (whom == null) {
            return null;
        }
        waiter.setPlain(slot, null);
        putBack(slot);
        return whom;
    }

    private void putBack(int slot) {
        // The queue refuses, though it has room, while a caller taking from the very cell has not finished. With twice
        // the cells that caller must be a whole round behind; a slot that was not put back would be lost.
        while (!free.offer(number[slot])) {
            Thread.onSpinWait();
        }
    }

    boolean allAreFree() {
        return free.size() == made;
    }

    public int taken() {
        return Math.max(0, made - free.size());
    }
}
