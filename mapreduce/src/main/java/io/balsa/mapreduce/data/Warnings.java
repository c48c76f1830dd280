package io.balsa.mapreduce.data;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

import io.balsa.mapreduce.task.Sums;
import io.balsa.raft.shared.GuardedLogger;

/** What people are told of what may be wrong with a job's input. */
public final class Warnings {
    private Warnings() {
    }

    /** Returns the first few warnings, and how many more files have one, counting {@code further} ones not at hand. */
    public static List<String> some(Map<String, String> byFile, long further) {
        final List<String> warnings = new ArrayList<>(byFile.values().stream().limit(Sums.MAX_EXAMPLES).toList());
        final long more = byFile.size() - warnings.size() + further;
        if (more > 0) {
            warnings.add("the like holds for " + more + (more == 1 ? " more file" : " more files"));
        }
        return warnings;
    }

    /** Tells programs that run a job, by the logger of the platform. */
    public static void log(Collection<String> warnings) {
        warnings
            .forEach(warning -> GuardedLogger.of(Warnings.class).log(System.Logger.Level.WARNING, warning));
    }
}
