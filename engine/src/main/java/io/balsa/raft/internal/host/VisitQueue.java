package io.balsa.raft.internal.host;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

import org.jspecify.annotations.Nullable;

/**
 * Orders a host's members by when their next {@linkplain Visits visit} is due, so the loop never looks at one that
 * rests. Any thread posts a member whose time has changed, without a lock or an allocation. All else belongs to the
 * loop.
 *
 * <p>A member is at most once in the stack {@code posted}, and at most once in the binary {@code heap}. A member that
 * is woken is due from the {@code collect} that finds it, so it stays behind all that have waited longer.
 */
final class VisitQueue {
    private static final int FIRST_CAPACITY = 16;

    private final AtomicReference<@Nullable Visits> posted = new AtomicReference<>();
    private @Nullable Visits[] heap = new Visits[FIRST_CAPACITY];
    private int size;

    /** Makes the next {@link #collect} read when this member is due. Any thread may call it. */
    void post(Visits member) {
        if (!member.isPosted.getAndSet(true)) {
            do {
                member.nextPosted = posted.get();
            } while (!posted.compareAndSet(member.nextPosted, member));
        }
    }

    /**
     * Sorts the posted members into the heap. It adds none that is due at {@code Long.MAX_VALUE}, as a member is during
     * its visit; the end of the visit posts it again.
     */
    void collect(long nowNs) {
        Visits next = posted.get() == null ? null : posted.getAndSet(null);
        while (next != null) {
            final Visits member = next;
            next = member.nextPosted;
            member.nextPosted = null;
            member.isPosted.set(false); // before the time is read, so that a later change posts it again
            final long dueNs = Math.max(member.dueNs(), nowNs);
            if (member.heapIndex == Visits.ABSENT && dueNs != Long.MAX_VALUE) {
                if (size == heap.length) {
                    heap = Arrays.copyOf(heap, 2 * size);
                }
                member.queuedNs = dueNs;
                siftUp(member, size++);
            } else if (member.heapIndex != Visits.ABSENT && dueNs < member.queuedNs) {
                member.queuedNs = dueNs;
                siftUp(member, member.heapIndex);
            }
        }
    }

    /** Returns when the first member is due, or {@link Long#MAX_VALUE} if there is none. */
    long firstDueNs() {
        return size == 0 ? Long.MAX_VALUE : at(0).queuedNs;
    }

    /** Removes and returns the member that is due first, even if its time is still to come. The heap must hold one. */
    Visits removeFirst() {
        final Visits first = at(0);
        final Visits last = at(--size);
        heap[size] = null;
        if (size > 0) {
            siftDownFromTop(last);
        }
        first.heapIndex = Visits.ABSENT;
        return first;
    }

    private void siftUp(Visits member, int from) {
        int index = from;
        while (index > 0 && at((index - 1) / 2).queuedNs > member.queuedNs) {
            put(at((index - 1) / 2), index);
            index = (index - 1) / 2;
        }
        put(member, index);
    }

    private void siftDownFromTop(Visits member) {
        int index = 0;
        for (int left = 1; left < size; left = 2 * index + 1) {
            final int child = left + 1 < size && at(left + 1).queuedNs < at(left).queuedNs ? left + 1 : left;
            if (at(child).queuedNs >= member.queuedNs) {
                break;
            }
            put(at(child), index);
            index = child;
        }
        put(member, index);
    }

    private Visits at(int index) {
        return Objects.requireNonNull(heap[index]);
    }

    private void put(Visits member, int index) {
        heap[index] = member;
        member.heapIndex = index;
    }
}
