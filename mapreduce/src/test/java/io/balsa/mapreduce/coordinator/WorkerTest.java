package io.balsa.mapreduce.coordinator;

import static io.balsa.mapreduce.coordinator.Play.JOB;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.balsa.harness.Poll;
import io.balsa.mapreduce.Counters;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.LostMapOutput;
import io.balsa.mapreduce.task.MapResult;
import io.balsa.mapreduce.task.MapTask;
import io.balsa.mapreduce.task.ReduceResult;
import io.balsa.mapreduce.task.ReduceTask;
import io.balsa.mapreduce.task.Run;
import io.balsa.mapreduce.task.Split;
import io.balsa.mapreduce.task.Sums;
import io.balsa.mapreduce.task.TaskAborted;
import io.balsa.mapreduce.task.TaskControl;
import io.balsa.mapreduce.task.TaskException;
import io.balsa.mapreduce.task.TaskFailed;
import io.balsa.mapreduce.task.TaskRunner;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.Coordination;
import io.balsa.mapreduce.wire.EncodedSpec;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.worker.CpuPermits;
import io.balsa.mapreduce.worker.TaskClock;
import io.balsa.mapreduce.worker.Worker;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.testkit.internal.HeldCarriers;
import org.agrona.concurrent.NanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** A worker and a coordinator in one process, and tasks that do as tests say. */
@Tag("system")
@Isolated("it takes every carrier")
final class WorkerTest {
    private static final Duration TIMEOUT = Duration.ofMillis(100);
    private static final int PERMITS = 2;

    @TempDir
    private Path out;
    private final TaskClock clock = new TaskClock();

    /** What tests make of tasks; by default they are done at once. */
    private abstract static class Scripted implements TaskRunner {
        @SuppressWarnings("UnusedVariable") // those who script it use them
        void map(MapTask task, TaskControl control) throws TaskException, InterruptedException {
        }

        @SuppressWarnings("UnusedVariable")
        void reduce(ReduceTask task, TaskControl control) throws TaskException, InterruptedException {
        }

        @Override
        public final MapResult runMap(MapTask task, TaskControl control) throws TaskException {
            try {
                map(task, control);
            } catch (InterruptedException e) {
                throw new TaskAborted("interrupted");
            }
            return new MapResult(Collections.nCopies(task.spec().reduces(), new Run(task.attempt(), 0, 0)),
                new Sums(1, 1, 0, List.of(), Counters.NONE), List.of());
        }

        @Override
        public final ReduceResult runReduce(ReduceTask task, TaskControl control) throws TaskException {
            try {
                reduce(task, control);
            } catch (InterruptedException e) {
                throw new TaskAborted("interrupted");
            }
            return new ReduceResult(List.of(), new Sums(1, 1, 0, List.of(), Counters.NONE));
        }
    }

    @Test
    @Tag("slow")
    void tasksThatKeepEveryProcessorBusyLoseNoLease() throws Exception {
        final int processors = Runtime.getRuntime().availableProcessors();
        final Duration lease = Duration.ofSeconds(1);
        final AtomicLong nowNs = new AtomicLong();
        final TaskRunner busy = new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) {
                while (nowNs.get() <= lease.plusMillis(500).toNanos()) {
                    control.progress(); // computes, and never waits: no virtual thread gets its processor
                }
            }
        };
        try (Coordinator coordinator = started(lease, nowNs::get); Worker worker = new Worker(request -> {
            if (request instanceof Request.Renew renew && renew.running().size() == processors) {
                nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(400)); // a longer step would pass for a pause
            }
            return coordinator.ask(request);
        }, busy, CpuPermits.ofThisComputer(), processors)) {
            submit(coordinator, processors, 600_000);
            worker.run();
            assertEquals(Ended.DONE, look(coordinator).ended());
            assertEquals(processors, look(coordinator).map().attempts(), "no task was handed out twice");
        }
    }

    @Test
    void noMoreTasksComputeThanThereArePermits() throws Exception {
        final AtomicInteger now = new AtomicInteger();
        final AtomicInteger most = new AtomicInteger();
        run(12, 600_000, 6, new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) throws InterruptedException {
                most.accumulateAndGet(now.incrementAndGet(), Math::max);
                Poll.await("all permits are in use", () -> most.get() >= PERMITS);
                Thread.sleep(20);
                now.decrementAndGet();
            }
        });
        assertEquals(PERMITS, most.get());
    }

    @Test
    void whoSaysThatItWaitsLetsOthersCompute() throws Exception {
        final CountDownLatch allAreHere = new CountDownLatch(6);
        final JobStatus end = run(6, 600_000, 6, new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) throws TaskException {
                allAreHere.countDown();
                awaitBlocking(control, allAreHere); // for ever, if one of the others could not begin
            }
        });
        assertEquals(6, end.map().attempts());
    }

    @Test
    void aTaskWithoutProgressHasFailed() throws Exception {
        final JobStatus end = run(1, TIMEOUT.toMillis(), 1, new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) throws InterruptedException {
                if (task.attempt() < 3) {
                    clock.hang(TIMEOUT);
                }
            }
        });
        assertEquals(Ended.DONE, end.ended());
        assertEquals(2, end.map().failures());
    }

    @Test
    void whatATaskMakesOfAnInterruptionDoesNotCount() throws Exception {
        final JobStatus end = run(1, TIMEOUT.toMillis(), 1, new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) {
                try {
                    if (task.attempt() == 1) {
                        clock.hang(TIMEOUT);
                    }
                } catch (InterruptedException e) {
                    // as code does that goes on with the next record
                }
            }
        });
        assertEquals(Ended.DONE, end.ended());
        assertEquals(1, end.map().failures());
        assertEquals(2, end.map().attempts());
    }

    @Test
    void aTaskThatDoesNotListenIsReportedWithItsStackAndItsSlotServesOthers() throws Exception {
        final AtomicBoolean isOver = new AtomicBoolean();
        final JobStatus end = run(3, TIMEOUT.toMillis(), 1, new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) {
                if (task.map() == 0) {
                    outlastTimeoutAndGrace();
                }
                while (task.map() == 0 && !isOver.get()) {
                    Thread.onSpinWait();
                }
            }
        });
        isOver.set(true);
        assertEquals(Ended.FAILED, end.ended());
        assertEquals(3, end.map().failures());
        assertEquals(2, end.map().done(), "the same slot has run the others");
        assertTrue(end.message().startsWith("map 0 of job play: /in/0: no record was read or written for 100 ms; "),
            end::message);
        assertTrue(end.trace().contains("WorkerTest"), end::trace);
    }

    @Test
    void aWorkerWhoseTasksTakeEveryCarrierReportsThemAndAsksToBeReplaced() throws Exception {
        final int processors = Runtime.getRuntime().availableProcessors();
        final AtomicBoolean isOver = new AtomicBoolean();
        final List<Thread> spinning = new CopyOnWriteArrayList<>();
        final TaskRunner deaf = new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) {
                spinning.add(Thread.currentThread());
                while (!isOver.get()) {
                    if (spinning.size() == processors) {
                        clock.advance(Duration.ofNanos(1_000));
                    }
                }
            }
        };
        try (Coordinator coordinator = started();
             Worker worker = clock.workerOfProcess(coordinator, deaf, CpuPermits.ofThisComputer(), processors)) {
            submit(coordinator, processors, TIMEOUT.toMillis());
            worker.run();
            assertTrue(worker.mustBeReplaced());
            assertTrue(spinning.get(0).isVirtual());
            assertTrue(look(coordinator).map().failures() > 0);
        } finally {
            isOver.set(true);
            spinning.forEach(Threads::join);
        }
    }

    @Test
    void aTaskThatWaitsForAProcessorDoesNotTimeOut() throws Exception {
        final CountDownLatch secondComputes = new CountDownLatch(1);
        final CompletableFuture<Thread> first = new CompletableFuture<>();
        final TaskRunner tasks = new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) throws TaskException {
                if (first.complete(Thread.currentThread())) {
                    awaitBlocking(control, secondComputes);
                } else {
                    secondComputes.countDown();
                    Poll.await("the first task waits for the processor",
                        () -> first.join().getState() == Thread.State.TIMED_WAITING);
                    for (int step = 0; step < 3; step++) {
                        clock.pass(Duration.ofMillis(500));
                        control.progress();
                    }
                }
            }
        };
        try (Coordinator coordinator = started();
             Worker worker = clock.worker(coordinator, tasks, new CpuPermits(1), 2)) {
            submit(coordinator, 2, 1_000);
            worker.run();
            assertEquals(2, look(coordinator).map().attempts());
        }
    }

    private void outlastTimeoutAndGrace() {
        assertThrows(InterruptedException.class, () -> clock.hang(TIMEOUT));
        clock.advance(TIMEOUT);
    }

    private static void awaitBlocking(TaskControl control, CountDownLatch latch) throws TaskFailed {
        try {
            control.blocking(() -> {
                latch.await();
                return null;
            });
        } catch (Exception e) {
            throw new TaskFailed(e.toString(), e);
        }
    }

    @Test
    @Tag("slow")
    void aCancelledTaskThatDoesNotListenGivesItsSlotBack() throws Exception {
        final AtomicBoolean isOver = new AtomicBoolean();
        final CountDownLatch runs = new CountDownLatch(1);
        try (Coordinator coordinator = started()) {
            submit(coordinator, 1, 600_000);
            final Thread worker = Thread.ofPlatform().start(() -> work(coordinator, 1, new Scripted() {
                @Override
                void map(MapTask task, TaskControl control) {
                    runs.countDown();
                    if (task.jobId() == JOB) {
                        assertThrows(InterruptedException.class, () -> Thread.sleep(Poll.PATIENCE));
                        clock.advance(Duration.ofSeconds(2)); // its grace
                    }
                    while (task.jobId() == JOB && !isOver.get()) {
                        Thread.onSpinWait();
                    }
                }
            }));
            runs.await();
            assertEquals(Answer.Heard.ACCEPTED, coordinator.ask(new Request.Submit(JOB + 1, 1, 3, Play.RENEWED,
                splits(1), EncodedSpec.of(spec(600_000)))).join());
            coordinator.ask(new Request.Cancel(JOB)).join();
            worker.join(); // which is when the other job is done
            isOver.set(true);
            final Answer seen = coordinator.ask(new Request.Look(JOB + 1)).join();
            assertEquals(Ended.DONE, assertInstanceOf(Answer.Seen.class, seen).jobs().get(0).ended());
        }
    }

    @Test
    void aTaskThatAlwaysFailsEndsTheJobWithOneLine() throws Exception {
        final JobStatus end = run(1, 600_000, 2, new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) throws TaskFailed {
                throw new TaskFailed("map 0 of job play: no space left on /work\nat line 7", null);
            }
        });
        assertEquals(Ended.FAILED, end.ended());
        assertEquals("map 0 of job play: no space left on /work", end.message());
    }

    @Test
    void whatTheJobsCodeThrowsIsAFailureOfTheTaskAndNotOfTheWorker() throws Exception {
        final JobStatus end = run(3, 600_000, 2, new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) {
                if (task.attempt() == 1) {
                    throw new StackOverflowError();
                }
            }
        });
        assertEquals(Ended.DONE, end.ended());
        assertEquals(3, end.map().failures());
    }

    @Test
    void aLostOutputIsMadeAgain() throws Exception {
        final JobStatus end = run(2, 600_000, 1, new Scripted() {
            @Override
            void reduce(ReduceTask task, TaskControl control) throws LostMapOutput {
                if (task.runs().get(1).attempt() == 1) {
                    throw new LostMapOutput(1, "mr-1-0.1 is gone", null);
                }
            }
        });
        assertEquals(Ended.DONE, end.ended());
        assertEquals(1, end.losses());
        assertEquals(3, end.map().attempts());
        assertEquals(0, end.reduce().failures());
    }

    @Test
    void aCancelledJobsTasksAreEnded() throws Exception {
        final CountDownLatch runs = new CountDownLatch(1);
        final CountDownLatch isEnded = new CountDownLatch(1);
        try (Coordinator coordinator = started()) {
            submit(coordinator, 1, 600_000);
            final Thread worker = Thread.ofPlatform().start(() -> work(coordinator, 1, new Scripted() {
                @Override
                void map(MapTask task, TaskControl control) throws InterruptedException {
                    runs.countDown();
                    try {
                        new CountDownLatch(1).await();
                    } finally {
                        isEnded.countDown();
                    }
                }
            }));
            runs.await();
            coordinator.ask(new Request.Cancel(JOB)).join();
            isEnded.await();
            worker.join();
        }
    }

    /**
     * Of the first claim two copies arrive: one finds no job, the next is given its map, and the word of the first is
     * heard. No lease runs out here: what nobody runs is never done.
     */
    private static final class OvertakenCopy implements Coordination {
        private static final int PATIENCE = 20;
        private final Play play = new Play();
        private final Runnable meanwhile;
        private int claims;

        OvertakenCopy(Consumer<Play> meanwhile) {
            this.meanwhile = () -> meanwhile.accept(play);
        }

        @Override
        public synchronized CompletableFuture<Answer> ask(Request request) {
            return CompletableFuture.completedFuture(switch (request) {
                case Request.Claim claim -> claim(claim);
                case Request.Command command -> play.hears(command);
                case Request.Renew renew -> new Answer.Renewed(List.of());
                case Request.Look look -> throw new IllegalStateException("no worker asks that");
            });
        }

        private Answer claim(Request.Claim claim) {
            if (++claims > 1) {
                return claims > PATIENCE || play.job().reduces().isDone() ? new Answer.Nothing(0, true)
                    : play.hears(claim);
            }
            final Answer nothing = play.hears(claim);
            play.hears(Play.submit(JOB, 1, 1, Play.RENEWED));
            play.hears(claim);
            meanwhile.run();
            return nothing;
        }
    }

    @Test
    void whatACopyOfAClaimWasGivenIsRunThoughAnotherCopyFoundNothing() {
        final OvertakenCopy coordination = new OvertakenCopy(play -> {});
        work(coordination, 1, new Scripted() {
        });
        assertTrue(coordination.play.job().reduces().isDone());
        assertEquals(1, coordination.play.job().maps().get(0).issued());
    }

    @Test
    void aSlotWhoseTaskEndedBeforeItHeardOfItIsGivenAnother() {
        final OvertakenCopy coordination = new OvertakenCopy(play -> play.expires(Play.map(0, 1)));
        work(coordination, 1, new Scripted() {
        });
        assertTrue(coordination.play.job().reduces().isDone());
        assertEquals(2, coordination.play.job().maps().get(0).issued());
    }

    @Test
    @Tag("slow")
    void ofRenewalsThatNobodyAnswersTheOldestAndTheLatestGoOn() {
        final Play play = Play.of(1, 1);
        final List<CompletableFuture<Answer>> renewals = new CopyOnWriteArrayList<>();
        final List<Boolean> givenUp = new ArrayList<>();
        final CountDownLatch fourAreSent = new CountDownLatch(4);
        final Coordination silent = request -> switch (request) {
            case Request.Renew renew -> {
                renewals.add(new CompletableFuture<>());
                if (renewals.size() == 4) {
                    renewals.forEach(each -> givenUp.add(each.isCancelled()));
                }
                fourAreSent.countDown();
                yield renewals.get(renewals.size() - 1);
            }
            case Request.Command command -> CompletableFuture.completedFuture(
                play.job().maps().isDone() ? new Answer.Nothing(0, true) : play.hears(command));
            case Request.Look look -> throw new IllegalStateException("no worker asks that");
        };
        work(silent, 1, new Scripted() {
            @Override
            void map(MapTask task, TaskControl control) throws InterruptedException {
                fourAreSent.await();
            }
        });
        assertEquals(List.of(false, true, false, false), givenUp);
        for (final CompletableFuture<Answer> renewal : renewals) {
            assertTrue(renewal.handle((answer, failure) -> renewal.isCancelled()).join(), "all when the worker ends");
        }
    }

    @Test
    @SuppressWarnings("try") // carriers are held, not used
    void aLeaseIsRenewedWhileItsSlotWaitsForACarrier() throws Exception {
        final CountDownLatch asked = new CountDownLatch(1);
        final CompletableFuture<Answer> claim = new CompletableFuture<>();
        final CompletableFuture<List<AttemptId>> renewed = new CompletableFuture<>();
        final Coordination coordination = request -> {
            if (request instanceof Request.Renew renew) {
                renewed.complete(renew.running());
                return CompletableFuture.completedFuture(new Answer.Renewed(List.of()));
            }
            if (claim.isDone()) {
                return CompletableFuture.completedFuture(new Answer.Nothing(0, true));
            }
            asked.countDown();
            return claim;
        };
        final TaskRunner tasks = new Scripted() {
        };
        try (Worker worker = Worker.ofProcess(coordination, tasks, new CpuPermits(1), 1)) {
            final FutureTask<Integer> run = new FutureTask<>(() -> {
                worker.run();
                return 0;
            });
            Thread.ofPlatform().daemon().start(run);
            asked.await();
            try (HeldCarriers held = HeldCarriers.hold()) {
                claim.complete(Play.of(1, 1).claims(1));
                assertEquals(List.of(Play.map(0, 1)), renewed.get());
            }
            run.get();
        }
    }

    @Test
    void anErrorWhileAJobIsPublishedEndsTheCoordinatorAndItsWorker() {
        final Replica single = new SingleReplica();
        final Replica failing = (Replica) Proxy.newProxyInstance(Replica.class.getClassLoader(),
            new Class<?>[] {Replica.class}, (proxy, method, arguments) -> {
                if (arguments != null && arguments[0] instanceof Request.Published) {
                    throw new OutOfMemoryError("Java heap space");
                }
                return method.invoke(single, arguments);
            });
        try (Coordinator coordinator = new Coordinator(failing, true, Poll.NEVER, () -> {}, System::nanoTime)) {
            coordinator.start();
            submit(coordinator, 1, TIMEOUT.toMillis());
            final String why = assertThrows(IllegalStateException.class, () -> work(coordinator, 1, new Scripted() {
                @Override
                void map(MapTask task, TaskControl control) {
                    control.progress();
                }
            })).getMessage();
            assertTrue(why.contains("a job was not published"), why);
            final JobClient client = coordinator.client();
            assertThrows(IllegalStateException.class, () -> client.look(JOB));
        }
    }

    @Test
    void theWatchRepeatsWhatItHadNoMemoryFor() {
        final AtomicInteger renewals = new AtomicInteger();
        final AtomicInteger reports = new AtomicInteger();
        final CompletableFuture<Integer> isOver = new CompletableFuture<>();
        final CompletableFuture<Integer> renewedAgain = new CompletableFuture<>();
        try (Coordinator coordinator = started()) {
            submit(coordinator, 1, TIMEOUT.toMillis());
            work(request -> {
                if ((request instanceof Request.Renew && renewals.incrementAndGet() == 1)
                    || (request instanceof Request.TaskFailed && reports.incrementAndGet() == 1)) {
                    throw new OutOfMemoryError("Java heap space");
                }
                if (request instanceof Request.Renew) {
                    renewedAgain.complete(0);
                }
                return coordinator.ask(request);
            }, 1, new Scripted() {
                @Override
                void map(MapTask task, TaskControl control) {
                    if (task.attempt() == 1) {
                        renewedAgain.join();
                        outlastTimeoutAndGrace();
                        isOver.join(); // ignores its interruption
                    }
                }
            });
            assertEquals(Ended.DONE, look(coordinator).ended());
            assertEquals(2, reports.get());
        } finally {
            renewedAgain.complete(0);
            isOver.complete(0);
        }
    }

    private JobStatus run(int maps, long taskTimeoutMs, int slots, TaskRunner tasks) throws InterruptedException {
        try (Coordinator coordinator = started()) {
            submit(coordinator, maps, taskTimeoutMs);
            work(coordinator, slots, tasks);
            return look(coordinator);
        }
    }

    private static Coordinator started() {
        return started(Poll.NEVER, System::nanoTime);
    }

    private static Coordinator started(Duration lease, NanoClock leaseClock) {
        final Coordinator coordinator = new Coordinator(new SingleReplica(), true, lease, () -> {}, leaseClock);
        coordinator.start();
        return coordinator;
    }

    private void submit(Coordinator coordinator, int maps, long taskTimeoutMs) {
        assertEquals(Answer.Heard.ACCEPTED, coordinator.ask(new Request.Submit(JOB, 1, 3, Play.RENEWED, splits(maps),
            EncodedSpec.of(spec(taskTimeoutMs)))).join());
    }

    private static List<Split> splits(int maps) {
        return IntStream.range(0, maps).mapToObj(i -> new Split("/in/" + i, 0, 1)).toList();
    }

    private JobSpec spec(long taskTimeoutMs) {
        final JobSpec spec = Play.spec(1, false);
        return new JobSpec(spec.name(), spec.classes(), spec.jars(), spec.format(), spec.inputs(), 1, out.toString(),
            out.resolve(".mr").toString(), spec.taskMemory(), spec.splitBytes(), false, false, 0, 3, taskTimeoutMs,
            false, spec.options());
    }

    private void work(Coordination coordinator, int slots, TaskRunner tasks) {
        try (Worker worker = clock.worker(coordinator, tasks, new CpuPermits(PERMITS), slots)) {
            worker.run();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static JobStatus look(Coordinator coordinator) {
        return assertInstanceOf(Answer.Seen.class, coordinator.ask(new Request.Look(JOB)).join()).jobs().get(0);
    }
}
