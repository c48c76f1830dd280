package io.balsa.mapreduce.wire;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.balsa.raft.spi.Levels;

/**
 * Holds the requests and answers that commit 5df88623 has beyond {@link PlannedJobMessages}. {@code .ci/formats}
 * compiles this class against that commit as well, so it uses what both have.
 */
final class HadoopJobMessages {
    private HadoopJobMessages() {
    }

    static Map<String, Request> requests() {
        final Request.Submit planned = (Request.Submit) PlannedJobMessages.requests().get("submit-planned");
        final EncodedSpec spec = EncodedSpec.of(planned.spec().decode().withHadoopRules("has key fields"),
            planned.spec().plan().orElseThrow());
        return new TreeMap<>(Map.of(
            "claim-with-level", new Request.Claim(new Request.Claimant(11, 12), 13, Levels.HADOOP_RULES),
            "submit-hadoop", new Request.Submit(planned.job(), 0, 13, planned.flags(), List.of(), spec)));
    }

    /** Clients compare the texts of these refusals. */
    static Map<String, Answer> answers() {
        return new TreeMap<>(Map.of("refused-rising", LowLevel.RISING.refusal(),
            "refused-staying", LowLevel.STAYING.refusal(),
            "refused-former-rules", LowLevel.FORMER_RULES.refusal()));
    }

    /** Returns name and bytes of each message. */
    static List<String> written() {
        return JobMessages.lines(requests(), answers());
    }
}
