package io.balsa.kv.data;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Holds elements by position in a persistent AVL tree. Reading, changing, cutting and joining take O(log n); the
 * trees of pcollections offer neither ranks nor such cuts. A node holds one element, or a {@link Run} of several.
 */
public final class Sequence<E> implements Iterable<E> {
    private static final Sequence<Object> EMPTY = new Sequence<>();

    private final Sequence<E> left;
    /** An element or a run. A second field, or a subclass, would make every node a quarter larger. */
    private final Object content;
    private final Sequence<E> right;
    private final int size;
    private final int height;

    private Sequence() {
        left = null;
        content = null;
        right = null;
        size = 0;
        height = 0;
    }

    private Sequence(Sequence<E> left, Object content, Sequence<E> right) {
        this.left = left;
        this.content = content;
        this.right = right;
        this.size = left.size + (content instanceof Run<?> run ? run.count() : 1) + right.size;
        this.height = Math.max(left.height, right.height) + 1;
    }

    @SuppressWarnings("unchecked") // it has no element of any type
    public static <E> Sequence<E> empty() {
        return (Sequence<E>) EMPTY;
    }

    /** Makes a sequence without runs. */
    static <E> Sequence<E> of(List<E> elements) {
        return ofContents(elements);
    }

    /** Makes a sequence of elements and runs. */
    static <E> Sequence<E> ofContents(List<?> contents) {
        return tree(contents, 0, contents.size());
    }

    static <E> Sequence<E> ofRun(Run<E> run) {
        return new Sequence<>(empty(), run, empty());
    }

    private static <E> Sequence<E> tree(List<?> contents, int from, int to) {
        final int middle = (from + to) >>> 1;
        return from == to ? empty()
            : new Sequence<>(tree(contents, from, middle), contents.get(middle), tree(contents, middle + 1, to));
    }

    public int size() {
        return size;
    }

    int height() {
        return height;
    }

    /** Tells whether the root holds a run. */
    public boolean isRun() {
        return content instanceof Run;
    }

    /** Returns the position behind this node's own elements. */
    private int end() {
        return size - right.size;
    }

    @SuppressWarnings("unchecked") // a run holds elements of its sequence
    private E own(int index) {
        return content instanceof Run<?> run ? (E) run.get(index) : (E) content;
    }

    @SuppressWarnings("unchecked") // as above
    private List<E> own() {
        return content instanceof Run<?> run ? (List<E>) run.elements() : List.of((E) content);
    }

    public E get(int index) {
        Objects.checkIndex(index, size);
        if (index < left.size) {
            return left.get(index);
        }
        return index < end() ? own(index - left.size) : right.get(index - end());
    }

    /** Returns the element or the run that holds a position. */
    Object contentAt(int index) {
        if (index < left.size) {
            return left.contentAt(index);
        }
        return index < end() ? content : right.contentAt(index - end());
    }

    /** Returns where the node of a position begins. The position may lie before the first. */
    int nodeStart(int index) {
        if (index <= 0) {
            return 0;
        } else if (index < left.size) {
            return left.nodeStart(index);
        }
        return index < end() ? left.size : end() + right.nodeStart(index - end());
    }

    /** Returns the position behind the node of a position, which may lie behind the last. */
    int nodeEnd(int index) {
        if (index >= size) {
            return size;
        } else if (index < left.size) {
            return left.nodeEnd(index);
        }
        return index < end() ? end() : end() + right.nodeEnd(index - end());
    }

    /** Returns what the nodes take that begin from one position up to another, which is left out. */
    long heapBytes(int from, int to, Packer<E> packer) {
        if (size == 0 || from >= size || to <= 0) {
            return 0;
        }
        final long own = left.size < from || left.size >= to ? 0 : HeapCost.HERE.sequenceNode()
            + (content instanceof Run<?> run ? run.heapBytes() : packer.heapBytes(own(0)));
        return left.heapBytes(from, to, packer) + own + right.heapBytes(from - end(), to - end(), packer);
    }

    /** Counts by bisection the elements that pass a test. They must all stand before those that fail it. */
    public int countLeading(Predicate<E> test) {
        int count = 0;
        Sequence<E> lastPassed = null;
        Sequence<E> node = this;
        while (node.size > 0) {
            if (test.test(node.own(0))) {
                count += node.end();
                lastPassed = node;
                node = node.right;
            } else {
                node = node.left;
            }
        }
        return lastPassed == null ? 0 : count - lastPassed.countFailing(test);
    }

    /** Counts those of this node's own elements that fail a test, which the first one passes. */
    private int countFailing(Predicate<E> test) {
        final int count = end() - left.size;
        int low = 1;
        int high = count;
        while (low < high) {
            final int middle = (low + high) >>> 1;
            if (test.test(own(middle))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return count - low;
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
        final Sequence<E> rest = right.slice(from - end(), to - end());
        if (from >= end()) {
            return rest;
        }
        return join(left.slice(from, to), content instanceof Run<?> run
            ? run.cut(Math.max(0, from - left.size), Math.min(to, end()) - left.size) : content, rest);
    }

    /** Inserts into a sequence without runs. */
    Sequence<E> inserted(int index, E added) {
        if (size == 0) {
            return new Sequence<>(this, added, this);
        }
        return index <= left.size ? balanced(left.inserted(index, added), content, right)
            : balanced(left, content, right.inserted(index - end(), added));
    }

    /** Replaces in a sequence without runs. */
    Sequence<E> replaced(int index, E other) {
        if (index == left.size) {
            return new Sequence<>(left, other, right);
        }
        return index < left.size ? new Sequence<>(left.replaced(index, other), content, right)
            : new Sequence<>(left, content, right.replaced(index - end(), other));
    }

    /** Removes the node that begins at a position. */
    Sequence<E> removed(int index) {
        if (index == left.size) {
            return left.followedBy(right);
        }
        return index < left.size ? balanced(left.removed(index), content, right)
            : balanced(left, content, right.removed(index - end()));
    }

    /** Returns the elements that fail a test. It shares every subtree in which all do. */
    @SuppressWarnings("ReferenceEquality") // the same subtree, not an equal one
    Sequence<E> without(Predicate<E> unwanted, Packer<E> packer) {
        if (size == 0) {
            return this;
        }
        final Sequence<E> head = left.without(unwanted, packer);
        final Sequence<E> tail = right.without(unwanted, packer);
        final List<E> own = own();
        final boolean stays = own.stream().noneMatch(unwanted);
        if (stays && head == left && tail == right) {
            return this;
        }
        final Sequence<E> joined = stays ? join(head, content, tail)
            : head.followedBy(packer.sequenceOf(own.stream().filter(unwanted.negate()).toList())).followedBy(tail);
        return packer.united(packer.united(joined, head.size), joined.size - tail.size);
    }

    Sequence<E> followedBy(Sequence<E> tail) {
        if (size == 0 || tail.size == 0) {
            return size == 0 ? tail : this;
        }
        return join(this, tail.contentAt(0), tail.removed(0));
    }

    /** Joins trees of any heights around an element or a run. */
    static <E> Sequence<E> join(Sequence<E> left, Object content, Sequence<E> right) {
        if (left.height > right.height + 1) {
            return balanced(left.left, left.content, join(left.right, content, right));
        }
        if (right.height > left.height + 1) {
            return balanced(join(left, content, right.left), right.content, right.right);
        }
        return new Sequence<>(left, content, right);
    }

    /** Joins trees whose heights differ by at most two. */
    private static <E> Sequence<E> balanced(Sequence<E> left, Object content, Sequence<E> right) {
        if (left.height > right.height + 1) {
            final Sequence<E> inner = left.right;
            return left.left.height >= inner.height
                ? new Sequence<>(left.left, left.content, new Sequence<>(inner, content, right))
                : new Sequence<>(new Sequence<>(left.left, left.content, inner.left), inner.content,
                    new Sequence<>(inner.right, content, right));
        }
        if (right.height > left.height + 1) {
            final Sequence<E> inner = right.left;
            return right.right.height >= inner.height
                ? new Sequence<>(new Sequence<>(left, content, inner), right.content, right.right)
                : new Sequence<>(new Sequence<>(left, content, inner.left), inner.content,
                    new Sequence<>(inner.right, right.content, right.right));
        }
        return new Sequence<>(left, content, right);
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
        private Iterator<E> run = Collections.emptyIterator();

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
            return run.hasNext() || !path.isEmpty();
        }

        @Override
        public E next() {
            if (!run.hasNext()) {
                final Sequence<E> node = path.pop();
                descend(backwards ? node.left : node.right);
                if (!node.isRun()) {
                    return node.own(0);
                }
                run = (backwards ? node.own().reversed() : node.own()).iterator();
            }
            return run.next();
        }
    }
}
