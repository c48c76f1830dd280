package io.balsa.mapreduce.wire;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds the requests and answers that commit b8e52cdb has beyond {@link HadoopJobMessages}. {@code .ci/formats}
 * compiles this class against that commit as well, so it uses what both have.
 */
final class WorkerMessages {
    private WorkerMessages() {
    }

    static Map<String, Request> requests() {
        return Map.of("renew-with-name", new Request.Renew(11, List.of(), "12@host"));
    }

    static Map<String, Answer> answers() {
        return Map.of("seen-with-workers",
            new Answer.Seen(List.of(), Optional.of(List.of(new WorkerStatus("12@host", 13, 14, 15)))));
    }

    /** Returns name and bytes of each message. */
    static List<String> written() {
        return JobMessages.lines(requests(), answers());
    }
}
