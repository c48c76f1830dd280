package io.balsa.mapreduce.wire;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.InputFormat;
import io.balsa.mapreduce.data.StoredPlan;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.InputSize;

/**
 * Holds the requests and answers that commit fcb8a450 has beyond {@link JobMessages}. {@code .ci/formats} compiles this
 * class against that commit as well, so it uses what both have.
 */
final class PlannedJobMessages {
    private static final long JOB = 0x0102_0304_0506_0708L;

    private PlannedJobMessages() {
    }

    /** The job has a command, a side file and no reduces. */
    static Map<String, Request> requests() {
        final JobSpec spec = new JobSpec("größe",
            new JobSpec.JobClasses("", "", Optional.empty(), Optional.empty(), "K", "V"), List.of("/a.jar"),
            InputFormat.WHOLE_FILES, List.of("/in/*"), 0, "/out", "/work", 1 << 20, 11, false, false, 0, 13, 14_000,
            true, new TreeMap<>(Map.of("mr.command.mapper", "cat words", "mr.file.words", "/side/words")));
        final StoredPlan plan = new StoredPlan(21, 22, 23, true, new InputSize(24, 25));
        return new TreeMap<>(Map.of("forget", new Request.Forget(JOB), "submit-planned",
            new Request.Submit(JOB, 0, 13, new JobFlags(false, true), List.of(), EncodedSpec.of(spec, plan))));
    }

    static Map<String, Answer> answers() {
        final JobStatus.Phase phase = new JobStatus.Phase(31, 32, 33, 34, 35, 36, 37, 38, 39, 40, 41);
        return Map.of("seen-with-input", new Answer.Seen(List.of(new JobStatus(JOB, "name", Ended.FAILED, "why", phase,
            phase, 51, 52, 53, 54, List.of("a skipped line"), Counters.of(Map.of("lines", 55L)), List.of("a warning"),
            "at one\nat two", new InputSize(56, 57)))));
    }

    /** Returns name and bytes of each message. */
    static List<String> written() {
        return JobMessages.lines(requests(), answers());
    }
}
