package io.balsa.benchmarks.rig.scenarios.overload;

import java.util.Locale;

/** Names how calls reach a {@link SlowGroup}. */
public enum Way {
    /** {@code submit}, at each member in turn. */
    SUBMIT,
    /** One stream of each remote client. */
    STREAM,
    /** Queries of remote clients, at the leader. */
    QUERY;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
