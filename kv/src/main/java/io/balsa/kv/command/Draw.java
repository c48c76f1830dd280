package io.balsa.kv.command;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.Element;
import io.balsa.kv.data.Sequence;
import org.agrona.collections.Int2IntHashMap;

/** Draws at random from one seed, in the same way on every JDK. */
final class Draw {
    /** A place in the list of those chosen, and one in a table of numbers that has just doubled. */
    private static final int SWAP_BYTES = 40;

    private final long seed;
    private long drawn;

    Draw(long seed) {
        this.seed = seed;
    }

    int below(int bound) {
        return Math.floorMod(Digest.of(Digest.of(seed, drawn++), 0), bound);
    }

    /** Returns up to so many different elements: the first steps of a Fisher-Yates shuffle. */
    List<Element> distinct(Work work, Sequence<Element> elements, long wanted) {
        final int count = (int) Math.min(wanted, elements.size());
        Replies.requireRoom(count);
        work.step((long) Work.LOOKUP_STEPS * count);
        work.hold((long) SWAP_BYTES * count);
        final List<Element> chosen = new ArrayList<>(count);
        final Int2IntHashMap swapped = new Int2IntHashMap(-1);
        for (int i = 0; i < count; i++) {
            final int place = i + below(elements.size() - i);
            chosen.add(elements.get(swapped.getOrDefault(place, place)));
            swapped.put(place, swapped.getOrDefault(i, i));
        }
        return chosen;
    }

    /** Returns so many elements, each drawn from all when its turn comes. */
    Iterable<Element> repeating(Work work, Sequence<Element> elements, long count) {
        if (elements.size() == 0) {
            return List.of();
        }
        Replies.requireRoom(count);
        work.step(Work.LOOKUP_STEPS * count);
        // A packed element is copied each time it is read, and a session may keep the reply.
        final IntFunction<Element> element = elements.isRun() && elements.size() <= count
            ? StreamSupport.stream(elements.spliterator(), false).toList()::get : elements::get;
        return () -> Stream.generate(() -> element.apply(below(elements.size()))).limit(count).iterator();
    }
}
