package io.balsa.raft.shared;

import org.agrona.LangUtil;
import org.jspecify.annotations.NullMarked;

/** Runs every step of a close. Agrona's {@code closeAll} stops at an {@code Error}, such as a lack of memory. */
@NullMarked
public final class Cleanup {
    private Cleanup() {
    }

    /** Runs all steps in order. It then throws the first failure, checked or not, with the later ones suppressed. */
    @SuppressWarnings("ReferenceEquality") // a failed part may repeat its exception, which cannot suppress itself
    public static void all(AutoCloseable... steps) {
        Throwable first = null;
        for (final AutoCloseable step : steps) {
            try {
                step.close();
            } catch (Throwable e) {
                if (first == null) {
                    first = e;
                } else if (e != first) {
                    first.addSuppressed(e);
                }
            }
        }
        if (first != null) {
            LangUtil.rethrowUnchecked(first);
        }
    }
}
