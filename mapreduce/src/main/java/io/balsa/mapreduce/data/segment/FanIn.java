package io.balsa.mapreduce.data.segment;

import io.balsa.mapreduce.internal.JobSpec;

/** How many sorted files a task merges at a time: each has a block in memory, and an open file. */
public final class FanIn {
    private static final int LEAST = 4;
    public static final int MOST = 128;

    private FanIn() {
    }

    public static int of(JobSpec spec) {
        return Math.clamp(spec.taskMemory() / 2 / Segment.BLOCK, LEAST, MOST);
    }
}
