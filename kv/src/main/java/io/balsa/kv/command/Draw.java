package io.balsa.kv.command;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.balsa.kv.data.Digest;
import io.balsa.kv.data.Element;
import io.balsa.kv.data.Sequence;

/** Draws at random from one seed, in the same way on every JDK. */
final class Draw {
    private final long seed;
    private long drawn;

    Draw(long seed) {
        this.seed = seed;
    }

    int below(int bound) {
        return Math.floorMod(Digest.of(Digest.of(seed, drawn++), 0), bound);
    }

    /** Returns up to so many different elements: the first steps of a Fisher-Yates shuffle. */
    List<Element> distinct(Sequence<Element> elements, long wanted) {
        final int count = (int) Math.min(wanted, elements.size());
        Replies.requireRoom(count);
        final List<Element> chosen = new ArrayList<>(count);
        final Map<Integer, Integer> swapped = new HashMap<>();
        for (int i = 0; i < count; i++) {
            final int place = i + below(elements.size() - i);
            chosen.add(elements.get(swapped.getOrDefault(place, place)));
            swapped.put(place, swapped.getOrDefault(i, i));
        }
        return chosen;
    }

    /** Returns so many elements, each drawn from all. */
    List<Element> repeating(Sequence<Element> elements, long count) {
        final List<Element> chosen = new ArrayList<>();
        if (elements.size() > 0) {
            Replies.requireRoom(count);
            while (chosen.size() < count) {
                chosen.add(elements.get(below(elements.size())));
            }
        }
        return chosen;
    }
}
