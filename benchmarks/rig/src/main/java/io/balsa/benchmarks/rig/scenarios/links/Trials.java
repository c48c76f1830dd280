package io.balsa.benchmarks.rig.scenarios.links;

import java.io.IOException;
import java.util.Map;

import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.plan.Trial;

/** Puts one system through each {@link Trial}. */
interface Trials extends AutoCloseable {
    /** Runs the code that the trials will need, on the bypassed link. */
    default void warmUp() throws Exception {
    }

    /** Discards connections and state, because the link has changed or a trial has failed. */
    void reset();

    /** Brings the system into the steady state of a trial. */
    void prepare(Trial trial, Link link) throws Exception;

    /** Measures one repeat, and returns its figures by name. */
    Map<String, Double> measure(Trial trial, Link link) throws Exception;

    /** Returns how many terms have begun under load since the last call. */
    default long newTerms() {
        return 0;
    }

    @Override
    void close() throws IOException;
}
