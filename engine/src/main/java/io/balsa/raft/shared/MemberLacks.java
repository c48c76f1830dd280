package io.balsa.raft.shared;

import java.util.Optional;

import org.jspecify.annotations.Nullable;

/**
 * Reports that this member's JVM lacks something that a valid entry or snapshot needs, such as a currency. Other
 * members may have applied that entry, so passing over it would make this one diverge.
 */
public final class MemberLacks extends RuntimeException {
    private static final long serialVersionUID = 1L;
    /** Bounds the walk along a chain of causes, which may be cyclic. */
    private static final int MAX_DEPTH = 16;

    public MemberLacks(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns what to mend if {@code thrown} or one of its causes is a {@code MemberLacks} or a {@link LinkageError},
     * and so blames this JVM instead of an entry. The innermost of them decides, since each later use of a class whose
     * initializer threw gets a {@link NoClassDefFoundError} around that failure.
     */
    public static Optional<String> remedy(@Nullable Throwable thrown) {
        Throwable lack = null;
        Throwable cause = thrown;
        for (int depth = 0; depth < MAX_DEPTH && cause != null; depth++) {
            if (cause instanceof MemberLacks || cause instanceof LinkageError) {
                lack = cause;
            }
            cause = cause.getCause();
        }
        if (lack == null) {
            return Optional.empty();
        }
        if (lack instanceof ExceptionInInitializerError) {
            return Optional.of("a static initializer failed in this JVM (" + Causes.of(lack) + "): mend that class or"
                + " what it needs on this member");
        }
        return Optional.of("this JVM lacks something" + (lack == thrown ? "" : " (" + Causes.of(lack) + ")")
            + ": mend this member's JDK (" + Runtime.version() + ") or class path");
    }
}
