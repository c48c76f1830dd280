package io.balsa.client.internal;

import org.agrona.LangUtil;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an error that has left some state in doubt, until the owner of that state ends. The actions of futures need it,
 * since a future swallows what they throw. Any thread may call it, and it allocates nothing.
 */
public final class FirstFault {
    private volatile @Nullable Throwable first;

    public synchronized void note(Throwable thrown) {
        if (first == null) {
            first = thrown;
        }
    }

    public @Nullable Throwable get() {
        return first;
    }

    public void throwIfAny() {
        if (first != null) {
            LangUtil.rethrowUnchecked(first);
        }
    }
}
