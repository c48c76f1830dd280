package io.balsa.raft.shared;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.balsa.raft.spi.RaftException;

/** Runs checks of settings and collects their reasons, so that one mistake does not hide the next. */
public final class Refusals {
    private final Set<String> reasons = new LinkedHashSet<>();

    /** Runs {@code check}, and returns whether it passed. */
    public boolean check(Runnable check) {
        try {
            check.run();
            return true;
        } catch (IllegalArgumentException | RaftException e) {
            add(String.valueOf(e.getMessage()));
            return false;
        }
    }

    public void add(String reason) {
        reasons.add(reason);
    }

    /** Returns each reason once, in the order of the checks. */
    public List<String> reasons() {
        return List.copyOf(reasons);
    }
}
