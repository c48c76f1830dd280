package io.balsa.benchmarks.rig.scenarios.overload;

/** Gives {@link Overload} a {@link SlowGroup}, in this process or in another. */
public interface LoadedGroup extends AutoCloseable {
    /** Returns a way in. A remote one has so many clients of its own, which end with the group. */
    Entrance entrance(Way way, int clientCount);

    /** Returns the counts, or throws when a member has stopped. */
    SlowGroup.Counts counts();

    @Override
    void close();
}
