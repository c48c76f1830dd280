package io.balsa.mapreduce.data;

import io.balsa.mapreduce.internal.JobSpec;

/** Says how much of another job's result in its output folder a job may replace. */
public enum Replacement {
    /** The job needs a folder without a result. */
    NONE,
    /** The job replaces a result that has no more numbered outputs than its own, as a job of level 9 does. */
    UNLESS_WIDER,
    /** The job also removes the numbered outputs beyond its own. */
    ALL;

    /** Returns the rule of a job. Only coordinators that know {@link #ALL} accept a strict job. */
    public static Replacement of(JobSpec spec) {
        if (!spec.replacesResults()) {
            return NONE;
        }
        return spec.isStrict() ? ALL : UNLESS_WIDER;
    }
}
