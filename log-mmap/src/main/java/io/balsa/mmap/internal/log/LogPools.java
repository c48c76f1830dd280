package io.balsa.mmap.internal.log;

import java.util.Objects;
import java.util.concurrent.Executor;

/**
 * Names the pools that work for a log without threads of its own.
 *
 * @param forces does what a commit waits for: the work of the log thread, and the growth of the tail
 * @param chores allocates and frees segments, and watches the files
 */
public record LogPools(Executor forces, Executor chores) {
    public LogPools {
        Objects.requireNonNull(forces, "forces");
        Objects.requireNonNull(chores, "chores");
    }
}
