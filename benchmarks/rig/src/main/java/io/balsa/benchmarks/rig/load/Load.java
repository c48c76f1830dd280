package io.balsa.benchmarks.rig.load;

import org.HdrHistogram.Histogram;

/** Runs operations for a time, and returns how long each took. */
public interface Load {
    Histogram run(long ns) throws Exception;
}
