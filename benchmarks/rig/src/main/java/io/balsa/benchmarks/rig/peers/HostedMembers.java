package io.balsa.benchmarks.rig.peers;

import java.io.IOException;
import java.util.Optional;

import io.balsa.benchmarks.rig.load.Subject;

/** Starts, stops and watches the members of one system, each on its host. */
public interface HostedMembers extends AutoCloseable {
    /** A stopped member misses so many small writes before it is sent a snapshot. */
    int MISSED_WRITES = 32;

    /** Starts a member on what its directory holds. Only with {@code snapshots} may {@link #compact} follow. */
    void start(int id, boolean snapshots) throws Exception;

    /** Stops a member, if it runs. */
    void stop(int id) throws Exception;

    /** Returns empty while the member is stopped or silent. */
    Optional<Progress> progress(int id);

    /** Makes the group drop its log, so that the stopped member {@code absent} needs a snapshot. */
    void compact(int leader, int absent) throws Exception;

    /** Returns whether {@link #compact} restarts the members, which then elect a leader. */
    default boolean compactsByRestart() {
        return false;
    }

    /** Returns the length of a snapshot that holds so many bytes of values. */
    default long snapshotBytes(int leader, int stateBytes) throws IOException {
        return stateBytes;
    }

    /** Returns a new client of the group. */
    Subject client();

    /** Returns the CPU time of all members so far. */
    long cpuNs();

    @Override
    void close();
}
