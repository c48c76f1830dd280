package io.balsa.mapreduce.coordinator;

import static io.balsa.mapreduce.coordinator.Play.JOB;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.Sums;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AnswerCodec;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.RequestCodec;
import io.balsa.mapreduce.wire.StatusReports;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.raft.spi.Levels;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What workers report has a budget: past it a job fails, and the service goes on. */
final class ReportsTest {
    /** Leaves 2 MiB for jobs. */
    private static final long HEAP = 8 << 20;
    private static final String LONG = "n".repeat(250);

    private final SingleReplica replica = new SingleReplica();
    /** Its thread is never started. */
    private final Coordinator coordinator = new Coordinator(replica, false, Coordinator.LEASE, () -> {}, () -> 1, HEAP);
    private long claims;

    private Answer ask(Request request) {
        return coordinator.ask(request).join();
    }

    private void submit(long id, int maps, JobSpec spec) {
        assertEquals(Answer.Heard.ACCEPTED, ask(Play.planned(id, maps, spec)));
    }

    private AttemptId claim() {
        return Play.attemptOf(ask(new Request.Claim(Play.worker(1), ++claims, Levels.HADOOP_RULES)));
    }

    private JobState job(long id) {
        return replica.jobs().find(id).orElseThrow();
    }

    /** Runs tasks until the job has failed or all are done. */
    private JobStatus run(long id, Function<AttemptId, Request.Done> report) {
        while (job(id).isRunning() && !job(id).isPublishing()) {
            ask(report.apply(claim()));
        }
        return new JobClient(coordinator).look(id);
    }

    private static Request.Done done(AttemptId id, List<String> examples, Counters counters) {
        final Sums sums = new Sums(1, 1, examples.size(), examples, counters);
        return id.kind() == TaskKind.MAP ? new Request.MapDone(id, List.of(new Run(id.attempt(), 1, 1)), sums)
            : new Request.ReduceDone(id, List.of(), sums);
    }

    private static Request.Done counting(AttemptId id, String prefix, int count) {
        final Map<String, Long> values = new TreeMap<>();
        IntStream.range(0, count).forEach(number -> values.put(prefix + number, 1L));
        return done(id, List.of(), Counters.of(values));
    }

    private static void assertFailed(String why, JobStatus status) {
        assertEquals(Ended.FAILED, status.ended());
        assertTrue(status.message().contains(why) && status.trace().isEmpty(), StatusReports.of(status));
    }

    private static byte[] snapshot(Jobs jobs) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JobsSnapshot.write(jobs, bytes);
        return bytes.toByteArray();
    }

    @Test
    @Tag("slow")
    void aJobKeepsItsNamesOnceInTheHeapAndInASnapshot() throws IOException {
        submit(JOB, 100, Play.commands(Map.of()).withHadoopRules(""));
        final JobStatus status = run(JOB, id -> counting(id, LONG, 120));
        assertTrue(status.isPublishing(), status.message());
        assertEquals(Collections.nCopies(120, 101L), List.copyOf(status.counters().values().values()));

        final byte[] bytes = snapshot(replica.jobs());
        assertTrue(bytes.length < 100 * 2000, bytes.length + " bytes");
        final Jobs restored = JobsSnapshot.read(new ByteArrayInputStream(bytes));
        assertEquals(replica.jobs(), restored);
        assertArrayEquals(bytes, snapshot(restored));
    }

    @Test
    void amountsOfAnySizeAddUpWithoutThoseOfALostMap() {
        submit(JOB, 2, Play.spec(1, false));
        final Counters first = Counters.of(Map.of("least", Long.MIN_VALUE, "most", Long.MAX_VALUE, "n", -3L, "o", 0L));
        ask(done(claim(), List.of(), first));
        ask(done(claim(), List.of(), Counters.of(Map.of("lost", 1L, "n", 1000L))));
        ask(new Request.RunLost(claim(), 1, 1, "gone"));
        final Counters again = Counters.of(Map.of("n", 128L));
        ask(done(claim(), List.of(), again));
        assertEquals(first.plus(again), new JobClient(coordinator).look(JOB).counters());
    }

    @Test
    void onlyANewJobOfCommandsHasHadoopsLimit() {
        final Function<AttemptId, Request.Done> oneEach = id -> counting(id, id.kind() + "" + id.task(), 1);
        submit(1, 500, Play.commands(Map.of()).withHadoopRules(""));
        final JobStatus failed = run(1, oneEach);
        assertFailed("map 120: the job has more than 120 counters", failed);
        assertEquals(120 + 3, failed.map().attempts(), "the other maps are not tried");

        submit(2, 200, Play.commands(Map.of("mapreduce.job.counters.max", "201")).withHadoopRules(""));
        submit(3, 200, Play.commands(Map.of()));
        submit(4, 200, Play.spec(1, false).withHadoopRules(""));
        for (long id = 2; id <= 4; id++) {
            assertEquals(201, run(id, oneEach).counters().values().size());
        }
    }

    @Test
    void resultsThatPassedTheLimitTogetherAreNotPublished() {
        submit(JOB, 2, Play.commands(Map.of()).withHadoopRules(""));
        replica.propose(counting(claim(), "a", 100), answer -> {});
        replica.propose(counting(claim(), "b", 100), answer -> {});
        assertTrue(run(JOB, id -> counting(id, "a", 1)).isPublishing());
        assertTrue(Publisher.publish(job(JOB)).startsWith("the job has more than 120 counters"));
    }

    @Test
    @Tag("slow")
    void countersThatOutgrowTheHeapFailTheirJobAndLeaveRoomForOthers() {
        submit(1, 200, Play.spec(1, false));
        submit(2, 200, Play.spec(1, false));
        assertFailed("of the coordinator's heap", run(1, id -> counting(id, LONG + id.task() + ".", 120)));
        assertTrue(run(2, id -> counting(id, LONG, 120)).isPublishing());
        assertInstanceOf(Answer.Refused.class, ask(Play.planned(3, 2000, Play.spec(1, false))), "the reports count");
    }

    @Test
    void warningsAndNamedOutputsCountToo() {
        submit(1, 500, Play.spec(1, false));
        assertFailed("of the coordinator's heap",
            run(1, id -> done(id, List.of(Sums.warning(LONG.repeat(16))), Counters.NONE)));
        submit(2, 1, Play.spec(100, false));
        assertFailed("of the coordinator's heap", run(2, id -> id.kind() == TaskKind.MAP ? counting(id, "", 0)
            : new Request.ReduceDone(id, Collections.nCopies(100, new OutputFile(LONG, LONG, 1)), Sums.NONE)));
    }

    @Test
    void skippedRecordsAreAllCountedButFewAreKept() {
        submit(JOB, 600, Play.spec(1, false));
        final JobStatus status =
            run(JOB, id -> done(id, Collections.nCopies(id.kind() == TaskKind.MAP ? 10 : 0, id.task() + LONG),
                Counters.NONE));
        assertTrue(status.isPublishing(), status.message());
        assertEquals(6000, status.map().skipped());
        assertEquals(Collections.nCopies(10, "0" + LONG), status.skipped());
    }

    @Test
    void theTextOfAFailureIsCut() {
        submit(JOB, 1, Play.spec(1, false));
        while (job(JOB).isRunning()) {
            ask(new Request.TaskFailed(claim(), 1, "why\n" + "x".repeat(1 << 20)));
        }
        assertEquals(32 << 10, job(JOB).message().length());
    }

    @Test
    void aCopyOfAResultThatCountsIsAcceptedHoweverFullTheHeapIs() {
        submit(JOB, 200, Play.spec(1, false));
        final Request.Done first = counting(claim(), LONG, 500);
        assertEquals(Answer.Heard.ACCEPTED, ask(first));
        ask(counting(claim(), "other" + LONG, 1000));
        assertEquals(1, job(JOB).maps().get(1).failures());
        assertEquals(Answer.Heard.ACCEPTED, ask(first));
    }

    @Test
    void aWorkerKeepsTheFilesOfAResultWhoseCopyMayFindRoom() {
        submit(JOB, 1, Play.spec(1, false));
        submit(2, 3000, Play.spec(1, false));
        final Request.Done done = counting(claim(), LONG, 500);
        assertEquals(List.of(Answer.Heard.ACCEPTED, Answer.Heard.ACCEPTED), List.of(ask(done), ask(done)));
        assertEquals(1, job(JOB).maps().get(0).failures());

        ask(new Request.Cancel(2));
        replica.propose(new Request.Forget(2), answer -> {});
        ask(done);
        assertTrue(job(JOB).task(done.attempt()).isWonBy(done.attempt()));
    }

    @Test
    @Tag("slow")
    void aStoredJobWithMoreCountersThanAMessageHoldsIsPublishedWithAWarning() {
        submit(JOB, 1, Play.commands(Map.of()));
        replica.propose(counting(claim(), "n", 70_000), answer -> {});
        replica.propose(counting(claim(), "n", 1), answer -> {});
        assertEquals(Optional.empty(), Reports.excess(job(JOB)));

        final List<Answer> sent = new ArrayList<>();
        coordinator.handler().onRequest(RequestCodec.encode(new Request.Look(JOB)),
            bytes -> sent.add(AnswerCodec.decode(bytes)));
        final JobStatus status = assertInstanceOf(Answer.Seen.class, sent.getFirst()).jobs().getFirst();
        assertEquals(Counters.NONE, status.counters());
        assertTrue(status.warnings().getFirst().startsWith("the job's counters are left out"));
    }

    @Test
    void aWorkerKnowsWhichResultsNoLogTakes() {
        assertTrue(RequestCodec.fitsLog(counting(Play.map(0, 1), LONG, 7000)));
        assertFalse(RequestCodec.fitsLog(counting(Play.map(0, 1), LONG, 8000)));
        assertFalse(RequestCodec.fitsLog(new Request.ReduceDone(Play.reduce(0, 1),
            Collections.nCopies(65_535, new OutputFile("", "", 1)), Sums.NONE)));
    }
}
