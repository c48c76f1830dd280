package io.balsa.mapreduce.coordinator;

import static io.balsa.mapreduce.coordinator.Play.JOB;
import static io.balsa.mapreduce.coordinator.SimService.FAILS;
import static io.balsa.mapreduce.coordinator.SimService.SECOND;
import static io.balsa.mapreduce.coordinator.SimService.WORKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.TaskKind;
import io.balsa.mapreduce.wire.WorkerStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which worker retries a task, and what the status says meanwhile. */
final class RetriesTest {
    private static final long OTHER_JOB = 1;

    private final SimService service = new SimService();

    /** Submits a job, and returns a sound worker that is busy with its first map for 20 s. */
    private SimService.Member busyWith(long job, int maps) {
        service.submit(job, maps, 1, 4);
        final SimService.Member sound = service.join(1, 20 * SECOND, WORKS);
        service.pass(1);
        return sound;
    }

    private JobStatus status() {
        return service.look().jobs().getLast();
    }

    @Test
    void aTaskWaitsForABusyWorkerAndTheStatusSaysSo() {
        busyWith(JOB, 2);
        service.join(2, 0, FAILS);
        service.pass(15);
        assertEquals("waits for another worker to retry a task: no program (on worker 2@host)", status().message());
        assertEquals(1, status().map().running());
        assertEquals(1, status().map().failures());
        assertEquals(List.of(new WorkerStatus("1@host", 1, 0, 0), new WorkerStatus("2@host", 0, 1, 0)),
            service.look().workers().orElseThrow());
        service.pass(60);
        assertTrue(service.job().isPublishing());
        assertEquals(1, status().map().failures());
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 4"})
    void badInputEndsAStrictJobInItsFirstAttempt(boolean strict, int attempts) {
        final JobSpec spec = Play.spec(1, false);
        service.submit(JOB, 1, strict ? spec.withStrictRules() : spec.withoutStrictRules(), 4);
        for (int workers = 0; workers < 2; workers++) {
            service.join(1, 0, (id, worker) -> new Request.TaskFailed(id, worker, "bad input: /in, line 2"));
        }
        service.pass(30);
        assertTrue(service.job().message().startsWith("bad input: /in, line 2"), service.job()::message);
        assertEquals(attempts, service.job().maps().get(0).issued());
    }

    @Test
    void theWaitEndsWithTheOtherWorkersDeath() {
        final SimService.Member sound = busyWith(JOB, 2);
        service.join(1, 0, FAILS);
        service.kill(sound);
        service.pass(20);
        assertEquals("no program (on worker 2@host)\ntrace", service.job().message());
        assertEquals(1, service.look().workers().orElseThrow().size());
    }

    @Test
    void aWorkerServesLaterJobsWhileItsFailureWaits() {
        busyWith(OTHER_JOB, 2);
        service.join(1, 0, (id, worker) -> (id.job() == JOB ? WORKS : FAILS).apply(id, worker));
        service.submit(JOB, 1, 1, 4);
        service.pass(2);
        assertTrue(service.job().isPublishing());
    }

    @Test
    void aWorkerThatReplacesItselfSpendsOneAttempt() {
        busyWith(JOB, 2);
        for (int life = 0; life < 5; life++) {
            final SimService.Member bad = service.join(1, 0, FAILS);
            bad.name = "7@bad";
            service.pass(1);
            service.kill(bad);
        }
        assertEquals(1, status().map().failures());
    }

    /** As in containers that have their host's name. */
    @Test
    void twoLiveWorkersOfOneNameAreToldApart() {
        final SimService.Member sound = busyWith(JOB, 2);
        service.join(1, 0, FAILS).name = sound.name;
        service.pass(70);
        assertTrue(service.job().isPublishing());
    }

    @Test
    void noTaskWaitsForEverForAWorkerThatNeverClaims() {
        service.join(0, 0, WORKS);
        service.join(1, 0, FAILS);
        service.submit(JOB, 1, 1, 4);
        service.pass(65);
        assertEquals(Ended.FAILED, service.job().ended());
    }

    @Test
    void aTaskWaitsForAWorkerThatIsBusyForMinutes() {
        service.submit(JOB, 2, 1, 4);
        service.join(1, 200 * SECOND, WORKS);
        service.join(1, 0, FAILS);
        service.pass(150);
        assertEquals(1, status().map().failures());
    }

    @Test
    void aBrokenJobEndsBesideAWorkerThatKeepsDying() {
        service.join(1, 0, FAILS);
        runBesideAWorkerThatKeepsDying();
        assertEquals(Ended.FAILED, service.job().ended());
    }

    @Test
    void aLossIsBelievedBesideAWorkerThatKeepsDying() {
        service.join(1, 0, (id, worker) -> id.kind() == TaskKind.REDUCE && service.job().losses() == 0
            ? new Request.RunLost(id, 0, 1, "no file") : WORKS.apply(id, worker));
        runBesideAWorkerThatKeepsDying();
        assertTrue(service.job().isPublishing());
    }

    private void runBesideAWorkerThatKeepsDying() {
        service.submit(JOB, 1, 1, 4);
        for (int life = 0; life < 100 && !service.hasEnded(); life++) {
            final SimService.Member dying = service.join(1, 20 * SECOND, WORKS);
            service.pass(1);
            service.kill(dying);
            service.pass(3);
        }
    }

    @Test
    void aBrokenJobEndsOnMoreWorkersThanATaskRemembers() {
        for (int worker = 0; worker < 40; worker++) {
            service.join(1, 0, FAILS);
        }
        service.submit(JOB, 1, 1, 50);
        service.pass(30);
        assertEquals(Ended.FAILED, service.job().ended());
    }

    @Test
    @Tag("slow")
    void theFailuresThatWaitHaveABound() {
        busyWith(JOB, 1_000);
        service.join(16, 0, FAILS);
        service.pass(5);
        assertEquals(Retries.MAX_HELD, status().map().failures());
    }

    @Test
    void aLossThatTwoWorkersReportMakesTheMapRunAgain() {
        final SimService.Script script = (id, worker) -> id.kind() == TaskKind.REDUCE && service.job().losses() == 0
            ? new Request.RunLost(id, 0, 1, "no file") : WORKS.apply(id, worker);
        service.join(1, 0, script);
        service.join(1, 0, script);
        service.submit(JOB, 1, 1, 4);
        service.pass(3);
        assertTrue(service.job().isPublishing());
        assertEquals(2, status().map().attempts());
        assertEquals(3, status().reduce().attempts());
    }

    @Test
    void aBrokenReduceEndsItsJobBesideAWorkerWithoutTheVolume() {
        service.join(1, 0, (id, worker) -> (id.kind() == TaskKind.MAP ? WORKS : FAILS).apply(id, worker));
        service.join(1, 0, SimService.LACKS_THE_VOLUME);
        service.submit(JOB, 1, 1, 4);
        service.pass(5);
        assertEquals(Ended.FAILED, service.job().ended());
    }

    @Test
    void aJobSaysThatTheServiceHasNoWorker() {
        service.submit(JOB, 1, 1, 4);
        service.pass(1);
        assertEquals("", status().message());
        service.pass(2);
        assertTrue(status().message().contains("the service has none"), status().message());
        service.join(1, 20 * SECOND, WORKS);
        service.pass(1);
        assertEquals("", status().message());
    }

    @Test
    void aJobSaysThatAllWorkersAreBusy() {
        busyWith(OTHER_JOB, 1);
        service.submit(JOB, 1, 1, 4);
        service.pass(3);
        assertTrue(status().message().contains("all are busy"), status().message());
    }
}
