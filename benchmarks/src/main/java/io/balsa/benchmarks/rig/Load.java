package io.balsa.benchmarks.rig;

import org.HdrHistogram.Histogram;

/** Runs operations for a time, and returns how long each took. */
interface Load {
    Histogram run(long ns) throws Exception;
}
