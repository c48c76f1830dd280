package io.balsa.raft.internal.session;

import java.util.Arrays;
import java.util.List;

/**
 * Holds the replies of one session, by rising sequence. Nearly all arrive at the end and leave at the front, where
 * both take constant time. So does finding one among consecutive sequences, as a stream has them.
 *
 * <p>A sequence is the number of a command within its session.
 */
final class Replies {
    private static final int MIN_CAPACITY = 2;

    private Reply[] slots = new Reply[MIN_CAPACITY];
    private int first;
    private int end;

    int size() {
        return end - first;
    }

    /** Returns the reply with this sequence, or null. */
    Reply get(long sequence) {
        final int place = placeOf(sequence);
        return place < end && slots[place].sequence() == sequence ? slots[place] : null;
    }

    /** Inserts a reply in the order of sequences. The caller must ensure that its sequence is not held yet. */
    void add(Reply reply) {
        if (end == slots.length) {
            resize();
        }
        final int place = placeOf(reply.sequence());
        if (place < end) {
            System.arraycopy(slots, place, slots, place + 1, end - place);
        }
        slots[place] = reply;
        end++;
    }

    /**
     * Removes and returns the first reply if its sequence is at most {@code sequence}; otherwise returns null. It
     * shrinks {@code slots} once that is mostly empty.
     */
    Reply pollUpTo(long sequence) {
        if (first == end || slots[first].sequence() > sequence) {
            return null;
        }
        final Reply reply = slots[first];
        slots[first++] = null;
        if (slots.length > MIN_CAPACITY && size() < slots.length / 8) {
            resize(); // the limits count replies, so idle sessions must give their slots back
        } else if (first == end) {
            first = 0;
            end = 0;
        }
        return reply;
    }

    /** Returns a view, which is valid until the next change. */
    List<Reply> asList() {
        return Arrays.asList(slots).subList(first, end);
    }

    /** Returns a shallow copy. It shares each {@code Reply}, so {@code Reply.dropBytes} affects both. */
    Replies copy() {
        final Replies copy = new Replies();
        copy.slots = slots.clone();
        copy.first = first;
        copy.end = end;
        return copy;
    }

    /** Returns the first index in {@code slots} whose sequence is at least {@code sequence}, or {@link #end}. */
    private int placeOf(long sequence) {
        if (first == end || slots[end - 1].sequence() < sequence) {
            return end;
        }
        final long withoutGaps = end - 1 - (slots[end - 1].sequence() - sequence);
        if (withoutGaps >= first && withoutGaps < end && slots[(int) withoutGaps].sequence() == sequence) {
            return (int) withoutGaps;
        }
        int low = first;
        int high = end - 1;
        while (low < high) {
            final int middle = (low + high) >>> 1;
            if (slots[middle].sequence() < sequence) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Moves the replies to the front of a new array of twice their number, which may be smaller than the old one. */
    private void resize() {
        final int size = size();
        final Reply[] resized = new Reply[Math.max(MIN_CAPACITY, 2 * size)];
        System.arraycopy(slots, first, resized, 0, size);
        slots = resized;
        first = 0;
        end = size;
    }
}
