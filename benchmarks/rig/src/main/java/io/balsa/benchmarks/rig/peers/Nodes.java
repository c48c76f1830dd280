package io.balsa.benchmarks.rig.peers;

import java.io.IOException;

/** The nodes of a group, wherever they run. */
interface Nodes extends AutoCloseable {
    /** Stands for nodes that run before their client starts, and after it closes. */
    Nodes RUNNING = new Nodes() {
        @Override
        public void start() {
        }

        @Override
        public void close() {
        }
    };

    /** Starts them all; does not wait for a leader. */
    void start() throws Exception;

    /** CPU time so far of processes other than this one, in nanoseconds. */
    default long otherCpuNs() {
        return 0;
    }

    @Override
    void close() throws IOException;
}
