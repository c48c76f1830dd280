package io.balsa.typed.internal.codec;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * Turns ascending elements, or keys and values in turn, into one tree in linear time. The references wait in chunks,
 * which are dropped as the tree grows. A node is larger than its references, so the finished tree is the peak.
 *
 * <p>PCollections builds in linear time only from a sorted collection, of which it uses the iterator and the
 * comparator. That iterator does not decode the input itself: Jackson pushes its entries, and nested collections would
 * multiply the stack of the tree's recursion.
 */
final class AscendingRun {
    private static final int CHUNK_ITEMS = 1_024;

    private final Deque<List<@Nullable Object>> chunks = new ArrayDeque<>(1);
    private Iterator<@Nullable Object> draining = Collections.emptyIterator();
    private long items;

    void add(@Nullable Object item) {
        if (items % CHUNK_ITEMS == 0) {
            chunks.add(items == 0 ? new ArrayList<>() : new ArrayList<>(CHUNK_ITEMS));
        }
        chunks.getLast().add(item);
        items++;
    }

    TreePSet<Object> drainToSet() {
        return requireDrained(TreePSet.fromSortedSet(new TreeSet<>() {
            @Override
            public Iterator<Object> iterator() {
                return drain(() -> Objects.requireNonNull(take()));
            }
        }));
    }

    TreePMap<Object, @Nullable Object> drainToMap() {
        final int size = Math.toIntExact(items / 2);
        return requireDrained(TreePMap.<Object, @Nullable Object>fromSortedMap(new TreeMap<Object, Object>() {
            @Override
            public Set<Map.Entry<Object, Object>> entrySet() {
                return new AbstractSet<>() {
                    @Override
                    public int size() {
                        return size;
                    }

                    @Override
                    public Iterator<Map.Entry<Object, Object>> iterator() {
                        return drain(() -> new AbstractMap.SimpleImmutableEntry<>(take(), take()));
                    }
                };
            }
        }));
    }

    /** A release of PCollections that read its argument in another way would find it empty, and lose the state. */
    private <T> T requireDrained(T tree) {
        if (items > 0) {
            throw new IllegalStateException("PCollections left entries unread; use the release that Balsa depends on");
        }
        return tree;
    }

    private <T> Iterator<T> drain(Supplier<T> source) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return items > 0;
            }

            @Override
            public T next() {
                return source.get();
            }
        };
    }

    private @Nullable Object take() {
        if (!draining.hasNext()) {
            draining = chunks.remove().iterator();
        }
        items--;
        return draining.next();
    }
}
