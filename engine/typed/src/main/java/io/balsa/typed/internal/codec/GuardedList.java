package io.balsa.typed.internal.codec;

import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/** Shows a list that can be changed until its {@link CopyGuard} is closed. */
class GuardedList<E> extends AbstractList<E> implements RandomAccess {
    final List<E> all;
    final CopyGuard guard;

    GuardedList(List<E> all, CopyGuard guard) {
        this.all = all;
        this.guard = guard;
    }

    @Override
    public E get(int index) {
        return all.get(index);
    }

    @Override
    public int size() {
        return all.size();
    }

    @Override
    public Object[] toArray() {
        return all.toArray();
    }

    @Override
    public E set(int index, E element) {
        guard.requireOpen();
        return all.set(index, element);
    }

    @Override
    public void add(int index, E element) {
        guard.requireOpen();
        all.add(index, element);
    }

    @Override
    public E remove(int index) {
        guard.requireOpen();
        return all.remove(index);
    }
}
