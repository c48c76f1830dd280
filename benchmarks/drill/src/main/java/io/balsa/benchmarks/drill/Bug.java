package io.balsa.benchmarks.drill;

/** Names a bug that is planted to show that the drill finds it. It strikes every {@link #EVERY}th operation. */
enum Bug {
    NONE,
    /** A write is acknowledged and has no effect. */
    LOST,
    /** A write takes effect twice. */
    DOUBLED,
    /** A read repeats an earlier answer. */
    STALE;

    static final int EVERY = 7;

    /** Returns this bug for the operations that it strikes, and {@link #NONE} for the others. */
    Bug at(long operation) {
        return operation % EVERY == 0 ? this : NONE;
    }
}
