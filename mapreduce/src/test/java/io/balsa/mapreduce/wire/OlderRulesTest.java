package io.balsa.mapreduce.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.balsa.mapreduce.Job;
import org.junit.jupiter.api.Test;

/** Checks what a submitter is told by a service below level 10. */
final class OlderRulesTest {
    private static List<String> warnings(String mapper, String reducer) {
        return Submission.warningsOfOlderRules(
            Job.named("sums").mapperCommand(mapper).reducerCommand(reducer).input("in").output("out").spec());
    }

    @Test
    void onlyAJobWithAPipelineIsWarned() {
        assertEquals(List.of(), warnings("cat", "uniq"));
        assertEquals(List.of(), warnings("grep -E 'a|b' || true", "awk '$1 || $2'"));
        assertEquals(List.of("in job sums only the last stage of a pipeline can fail a task, since the service is "
            + "below level 10; run 'mr member upgrade', which ends the rollback to 1.7.0"),
            warnings("cat | cat", "uniq | cat"));
    }
}
