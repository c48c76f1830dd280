package io.balsa.kv.data;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Holds elements by position in a persistent AVL tree. Reading, changing, cutting and joining take O(log n); the
 * trees of pcollections offer neither ranks nor such cuts.
 */
public final class Sequence<E> implements Iterable<E> {
    private static final Sequence<Object> EMPTY = new Sequence<>();

    private final Sequence<E> left;
    private final E element;
    private final Sequence<E> right;
    private final int size;
    private final int height;

    private Sequence() {
        left = null;
        element = null;
        right = null;
        size = 0;
        height = 0;
    }

    private Sequence(Sequence<E> left, E element, Sequence<E> right) {
        this.left = left;
        this.element = element;
        this.right = right;
        this.size = left.size + 1 + right.size;
        this.height = Math.max(left.height, right.height) + 1;
    }

    @SuppressWarnings("unchecked") // it has no element of any type
    public static <E> Sequence<E> empty() {
        return (Sequence<E>) EMPTY;
    }

    static <E> Sequence<E> of(List<E> elements) {
        return of(elements, 0, elements.size());
    }

    private static <E> Sequence<E> of(List<E> elements, int from, int to) {
        final int middle = (from + to) >>> 1;
        return from == to ? empty()
            : new Sequence<>(of(elements, from, middle), elements.get(middle), of(elements, middle + 1, to));
    }

    public int size() {
        return size;
    }

    int height() {
        return height;
    }

    public E get(int index) {
        Objects.checkIndex(index, size);
        if (index == left.size) {
            return element;
        }
        return index < left.size ? left.get(index) : right.get(index - left.size - 1);
    }

    /** Counts by bisection the elements that pass a test. They must all stand before those that fail it. */
    public int countLeading(Predicate<E> test) {
        int count = 0;
        Sequence<E> node = this;
        while (node.size > 0) {
            if (test.test(node.element)) {
                count += node.left.size + 1;
                node = node.right;
            } else {
                node = node.left;
            }
        }
        return count;
    }

    /** Returns the elements from one position up to another, which is left out. Both may lie beyond the ends. */
    public Sequence<E> slice(int from, int to) {
        if (from >= to || from >= size || to <= 0 || size == 0) {
            return empty();
        }
        if (from <= 0 && to >= size) {
            return this;
        }
        if (to <= left.size) {
            return left.slice(from, to);
        }
        final Sequence<E> rest = right.slice(from - left.size - 1, to - left.size - 1);
        return from > left.size ? rest : join(left.slice(from, to), element, rest);
    }

    Sequence<E> inserted(int index, E added) {
        if (size == 0) {
            return new Sequence<>(this, added, this);
        }
        return index <= left.size ? balanced(left.inserted(index, added), element, right)
            : balanced(left, element, right.inserted(index - left.size - 1, added));
    }

    Sequence<E> replaced(int index, E other) {
        if (index == left.size) {
            return new Sequence<>(left, other, right);
        }
        return index < left.size ? new Sequence<>(left.replaced(index, other), element, right)
            : new Sequence<>(left, element, right.replaced(index - left.size - 1, other));
    }

    Sequence<E> removed(int index) {
        if (index == left.size) {
            return left.followedBy(right);
        }
        return index < left.size ? balanced(left.removed(index), element, right)
            : balanced(left, element, right.removed(index - left.size - 1));
    }

    Sequence<E> followedBy(Sequence<E> tail) {
        if (size == 0 || tail.size == 0) {
            return size == 0 ? tail : this;
        }
        return join(this, tail.get(0), tail.removed(0));
    }

    /** Joins trees of any heights. */
    private static <E> Sequence<E> join(Sequence<E> left, E element, Sequence<E> right) {
        if (left.height > right.height + 1) {
            return balanced(left.left, left.element, join(left.right, element, right));
        }
        if (right.height > left.height + 1) {
            return balanced(join(left, element, right.left), right.element, right.right);
        }
        return new Sequence<>(left, element, right);
    }

    /** Joins trees whose heights differ by at most two. */
    private static <E> Sequence<E> balanced(Sequence<E> left, E element, Sequence<E> right) {
        if (left.height > right.height + 1) {
            final Sequence<E> inner = left.right;
            return left.left.height >= inner.height
                ? new Sequence<>(left.left, left.element, new Sequence<>(inner, element, right))
                : new Sequence<>(new Sequence<>(left.left, left.element, inner.left), inner.element,
                    new Sequence<>(inner.right, element, right));
        }
        if (right.height > left.height + 1) {
            final Sequence<E> inner = right.left;
            return right.right.height >= inner.height
                ? new Sequence<>(new Sequence<>(left, element, inner), right.element, right.right)
                : new Sequence<>(new Sequence<>(left, element, inner.left), inner.element,
                    new Sequence<>(inner.right, right.element, right.right));
        }
        return new Sequence<>(left, element, right);
    }

    @Override
    public Iterator<E> iterator() {
        return new Walk<>(this, false);
    }

    /** Returns the elements in their order, or against it. */
    public Iterable<E> walk(boolean backwards) {
        return () -> new Walk<>(this, backwards);
    }

    private static final class Walk<E> implements Iterator<E> {
        private final Deque<Sequence<E>> path;
        private final boolean backwards;

        Walk(Sequence<E> root, boolean backwards) {
            this.path = new ArrayDeque<>(root.height);
            this.backwards = backwards;
            descend(root);
        }

        private void descend(Sequence<E> top) {
            for (Sequence<E> node = top; node.size > 0; node = backwards ? node.right : node.left) {
                path.push(node);
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public E next() {
            final Sequence<E> node = path.pop();
            descend(backwards ? node.left : node.right);
            return node.element;
        }
    }
}
