package io.balsa.typed.internal.codec;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;

import io.balsa.typed.StateMap;
import org.jspecify.annotations.Nullable;

/**
 * Makes the collections of one decoded copy unmodifiable, since the {@link StateMap} that hands it out would never see
 * a change. They stay modifiable until the guard is closed, so a constructor may sort or clean them in place.
 */
public final class CopyGuard {
    private boolean isClosed;

    public void close() {
        isClosed = true;
    }

    /** Throws {@code UnsupportedOperationException} once the guard is closed. */
    void requireOpen() {
        if (isClosed) {
            throw refusal();
        }
    }

    /** Returns a new collection or map of {@code shape} behind this guard, unless {@code declared} is a class. */
    @SuppressWarnings("unchecked") // the shape has filled it with objects
    Object around(Object all, Class<?> declared, Shape shape) {
        if (!declared.isInterface()) {
            return all;
        }
        if (declared == Deque.class) {
            return new GuardedDeque<>(new ArrayList<>((Collection<Object>) all), this);
        }
        if (all instanceof List<?> list) {
            return new GuardedList<>(list, this);
        }
        final Class<?>[] contract = {declared == Collection.class ? Set.class : declared};
        return Proxy.newProxyInstance(CopyGuard.class.getClassLoader(), contract,
            new Guarded(this, all, shape.view(all)));
    }

    /** Returns whether {@code container} is a result of {@link #around} whose guard is closed. */
    static boolean hasClosed(Object container) {
        if (container instanceof GuardedList<?> list) {
            return list.guard.isClosed;
        }
        return Proxy.isProxyClass(container.getClass())
            && Proxy.getInvocationHandler(container) instanceof Guarded guarded && guarded.guard.isClosed;
    }

    /** Serves eight interfaces of sets and maps. The JDK's {@code view} guards their iterators and own views. */
    private record Guarded(CopyGuard guard, Object all, Object view) implements InvocationHandler {
        @Override
        public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments) throws Throwable {
            try {
                return method.invoke(guard.isClosed ? view : all, arguments);
            } catch (InvocationTargetException e) {
                throw guard.isClosed && e.getCause() instanceof UnsupportedOperationException ? refusal()
                    : e.getCause();
            }
        }
    }

    private static UnsupportedOperationException refusal() {
        return new UnsupportedOperationException("this collection is a copy of what a StateMap holds, so a change to it"
            + " would be lost; make a new value, and put that");
    }
}
