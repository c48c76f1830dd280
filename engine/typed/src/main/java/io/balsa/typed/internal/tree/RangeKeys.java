package io.balsa.typed.internal.tree;

import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;

import io.balsa.typed.internal.codec.EncodedSet;
import org.jspecify.annotations.Nullable;

/** Shows the keys of a {@link RangeMap}. Its iterator decodes no value. */
final class RangeKeys<K> extends EncodedSet<K> implements NavigableSet<K> {
    private final RangeMap<K, ?> map;

    RangeKeys(RangeMap<K, ?> map) {
        super(map);
        this.map = map;
    }

    @Override
    protected Object frozenView() {
        return new RangeKeys<>(map.frozenView());
    }

    @Override
    public Iterator<K> iterator() {
        return map.iterator(map::keyAt);
    }

    @Override
    public Iterator<K> descendingIterator() {
        return descendingSet().iterator();
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean contains(@Nullable Object key) {
        return map.containsKey(key);
    }

    @Override
    public boolean remove(@Nullable Object key) {
        return map.remove(key) != null;
    }

    @Override
    public void clear() {
        map.clear();
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return map.comparator();
    }

    @Override
    public K first() {
        return map.firstKey();
    }

    @Override
    public K last() {
        return map.lastKey();
    }

    @Override
    public @Nullable K lower(K key) {
        return map.lowerKey(key);
    }

    @Override
    public @Nullable K floor(K key) {
        return map.floorKey(key);
    }

    @Override
    public @Nullable K ceiling(K key) {
        return map.ceilingKey(key);
    }

    @Override
    public @Nullable K higher(K key) {
        return map.higherKey(key);
    }

    @Override
    public @Nullable K pollFirst() {
        final Map.Entry<K, ?> entry = map.pollFirstEntry();
        return entry == null ? null : entry.getKey();
    }

    @Override
    public @Nullable K pollLast() {
        return descendingSet().pollFirst();
    }

    @Override
    public NavigableSet<K> descendingSet() {
        return map.descendingKeySet();
    }

    @Override
    public NavigableSet<K> subSet(K from, boolean isFromInclusive, K to, boolean isToInclusive) {
        return map.subMap(from, isFromInclusive, to, isToInclusive).navigableKeySet();
    }

    @Override
    public NavigableSet<K> headSet(K to, boolean isInclusive) {
        return map.headMap(to, isInclusive).navigableKeySet();
    }

    @Override
    public NavigableSet<K> tailSet(K from, boolean isInclusive) {
        return map.tailMap(from, isInclusive).navigableKeySet();
    }

    @Override
    public NavigableSet<K> subSet(K from, K to) {
        return subSet(from, true, to, false);
    }

    @Override
    public NavigableSet<K> headSet(K to) {
        return headSet(to, false);
    }

    @Override
    public NavigableSet<K> tailSet(K from) {
        return tailSet(from, true);
    }
}
