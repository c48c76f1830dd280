package io.balsa.mapreduce.worker;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.balsa.mapreduce.TaskThreads;
import io.balsa.mapreduce.task.AwakeClock;
import io.balsa.mapreduce.task.MemoryBudget;
import io.balsa.mapreduce.task.TaskRunner;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.AnswerWait;
import io.balsa.mapreduce.wire.AttemptId;
import io.balsa.mapreduce.wire.Coordination;
import io.balsa.mapreduce.wire.CoordinatorUnavailable;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.Request.Claimant;
import io.balsa.raft.shared.GuardedLogger;
import io.balsa.raft.shared.ThreadGuard;
import org.agrona.concurrent.NanoClock;

/**
 * Asks a coordinator for tasks and runs them, some at a time, each on a thread. The watch, a platform thread, times
 * tasks out and tells that this worker lives and what it runs. What is told also reaches a new leader, so that tasks
 * outlive the death of an old one.
 *
 * <p>Java cannot end a thread that does not listen. A task that is told to end and does not is reported and its thread
 * abandoned. Either another thread takes its slot, or the worker ends as soon as its other tasks have, so that the
 * caller can replace the process, which ends that thread too. When abandoned virtual threads leave no spare
 * {@link Carriers carrier}, the worker ends at once. None of these steps needs a carrier.
 */
public final class Worker implements AutoCloseable {
    /** Some of these may be lost before a lease of ten seconds is. */
    private static final long RENEW_NS = TimeUnit.SECONDS.toNanos(1);
    /**
     * Bounds the renewals that wait for an answer, which would pile up during minutes without a coordinator. With
     * several, an answer that takes longer than a second is still heard.
     */
    private static final int RENEWALS = 3;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(AwakeClock.LOOK_MS);
    /** A task that is told to end and does not is left behind. */
    private static final Duration LAST_WAIT = Duration.ofSeconds(5);

    private final long id = new SecureRandom().nextLong();
    /** Empty where the coordinator is in this process. */
    private final String name;
    private final Coordination coordination;
    private final TaskRunner tasks;
    private final CpuPermits permits;
    private final MemoryBudget buffers;
    private final TaskThreads threads;
    /** Measures a task's timeout, and the grace that follows its interruption. */
    private final NanoClock taskClock;
    private final Relay relay = new Relay(this::fail);
    /** Whether each slot passes for a worker: where a task has failed, or is late, another slot is somewhere else. */
    private final boolean slotsAreWorkers;
    private final Map<AttemptId, RunningTask> running = new ConcurrentHashMap<>();
    /** Attempts whose leases need renewal while their slots wait for a carrier. */
    private final Set<AttemptId> claimed = ConcurrentHashMap.newKeySet();
    /** Whether the process is replaced after a thread was abandoned. */
    private final boolean replaceable;
    private final AtomicInteger abandoned = new AtomicInteger();
    private final CountDownLatch slotsLeft;
    private final CountDownLatch ending = new CountDownLatch(1);
    private volatile Throwable failure;
    private volatile Optional<String> shortage = Optional.empty();

    /** Oldest first. The watch's own. */
    private final List<CompletableFuture<Answer>> renewals = new ArrayList<>();
    /** Is made before any task runs, since a lambda whose first use meets a full heap can fail for good. */
    private final Consumer<Answer> onRenewed = this::stopUnwanted;
    /** The watch's own. */
    private final List<Vacancy> vacancies = new ArrayList<>();

    /** A slot that starts at {@code dueNs}, once the report of the task that was abandoned before it is heard. */
    private record Vacancy(int number, CompletableFuture<?> report, long dueNs) {
    }

    /**
     * Creates a worker whose tasks run on platform threads.
     *
     * @param coordination remains the caller's to close
     * @param permits      shared by all workers of this process
     * @param slots        how many tasks to run at a time
     * @throws IllegalArgumentException for less than one slot
     */
    public Worker(Coordination coordination, TaskRunner tasks, CpuPermits permits, int slots) {
        this(coordination, tasks, permits, TaskThreads.platform(slots), false, false, AwakeClock.PROCESS);
    }

    Worker(Coordination coordination, TaskRunner tasks, CpuPermits permits, TaskThreads threads,
           boolean slotsAreWorkers, boolean replaceable, NanoClock taskClock) {
        this(coordination, tasks, permits, MemoryBudget.unlimited(), threads, slotsAreWorkers, replaceable, taskClock);
    }

    private Worker(Coordination coordination, TaskRunner tasks, CpuPermits permits, MemoryBudget buffers,
                   TaskThreads threads, boolean slotsAreWorkers, boolean replaceable, NanoClock taskClock) {
        this.coordination = coordination;
        this.tasks = tasks;
        this.permits = permits;
        this.buffers = buffers;
        this.threads = threads;
        this.slotsAreWorkers = slotsAreWorkers;
        this.replaceable = replaceable;
        this.taskClock = taskClock;
        name = isRemote() ? ProcessName.read() : "";
        slotsLeft = new CountDownLatch(threads.count());
    }

    /** As many workers as slots, for a job with no other worker that could try again what failed or is late. */
    static Worker ofThreads(Coordination coordination, TaskRunner tasks, CpuPermits permits, TaskThreads threads,
                            NanoClock taskClock) {
        return new Worker(coordination, tasks, permits, threads, true, false, taskClock);
    }

    /** A worker on virtual threads that ends when it {@link #mustBeReplaced}, for a process that can be replaced. */
    public static Worker ofProcess(Coordination coordination, TaskRunner tasks, CpuPermits permits, int slots) {
        return new Worker(coordination, tasks, permits, TaskThreads.virtual(slots), false, true, AwakeClock.PROCESS);
    }

    /** Returns a worker for a process that can be replaced, which starts only the tasks that fit its capacity. */
    public static Worker ofProcess(Coordination coordination, TaskRunner tasks, Capacity capacity) {
        return new Worker(coordination, tasks, new CpuPermits(capacity.processors()),
            new MemoryBudget(capacity.buffers()), TaskThreads.virtual(capacity.slots()), false, true,
            AwakeClock.PROCESS);
    }

    /**
     * Runs tasks until the service ends, this worker must be replaced, or there is a {@link #shortage}.
     *
     * @throws CoordinatorUnavailable when no coordinator answered for too long
     * @throws InterruptedException   when the calling thread was interrupted; tasks are told to end
     */
    public void run() throws InterruptedException {
        if (lacksCarriers()) { // tasks of an earlier job hold them
            return;
        }
        final Thread watch = Thread.ofPlatform().daemon().name("mr-worker-watch")
            .start(ThreadGuard.ending(this::watch, this::fail));
        try (relay) {
            if (threads.isVirtual()) {
                relay.start();
            }
            try {
                IntStream.range(0, threads.count()).forEach(this::start);
                ending.await();
            } finally {
                end();
                LockSupport.unpark(watch);
                endTasks();
            }
        }
        final Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof RuntimeException e) {
            throw e;
        } else if (failure != null) {
            throw new IllegalStateException(cause);
        }
    }

    private void endTasks() throws InterruptedException {
        running.values().forEach(RunningTask::cancel);
        try {
            if (!slotsLeft.await(LAST_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                GuardedLogger.of(Worker.class).log(System.Logger.Level.WARNING,
                    "a cancelled task does not end; this worker ends without it");
            }
        } finally {
            running.values().forEach(this::countCarrier);
        }
    }

    private boolean lacksCarriers() {
        if (threads.isVirtual() && shortage.isEmpty()) {
            shortage = Carriers.shortage();
        }
        return shortage.isPresent();
    }

    private void countCarrier(RunningTask leftBehind) {
        if (threads.isVirtual()) {
            Carriers.count(leftBehind);
        }
    }

    /** Makes {@link #run} return; tasks under way are told to end. */
    @Override
    public void close() {
        end();
    }

    private Claimant claimant(int slot) {
        return slotsAreWorkers ? new Claimant(id + slot, 0) : new Claimant(id, slot);
    }

    private Slot slot(int number) {
        return new Slot(this, claimant(number));
    }

    private void start(int number) {
        final Thread.Builder kind = threads.isVirtual() ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
        kind.name("mr-slot-" + number).start(ThreadGuard.ending(() -> run(slot(number)), thrown -> {
            fail(thrown);
            slotsLeft.countDown();
        }));
    }

    private void run(Slot slot) {
        try {
            if (!slot.run()) {
                return; // another thread has the slot
            }
        } catch (InterruptedException e) {
            end(); // nobody interrupts a slot outside a task but a JVM that ends
        }
        slotsLeft.countDown();
        if (slotsLeft.getCount() == 0) {
            end();
        }
    }

    /** Ends this worker with {@code cause}. It allocates nothing. */
    private void fail(Throwable cause) {
        if (!isEnding()) {
            failure = cause;
        }
        end();
    }

    /** The task stays in {@link #running} to the last, so the next look repeats this if memory runs out. */
    private void abandon(RunningTask task) {
        GuardedLogger.of(Worker.class).log(System.Logger.Level.WARNING, task.name()
            + " was told to end and did not; its thread is abandoned, and "
            + (replaceable ? "this worker is replaced when its other tasks have ended" : "another one takes its slot"));
        countCarrier(task);
        final int number = threads.count() + abandoned.getAndIncrement();
        final Optional<CompletableFuture<Answer>> report = slot(number).failureOfAbandoned(task).map(coordination::ask);
        final long pauseNs = report.isPresent() ? TimeUnit.MILLISECONDS.toNanos(Slot.PAUSE_AFTER_FAILURE_MS) : 0;
        vacancies.add(new Vacancy(number, report.orElseGet(() -> CompletableFuture.completedFuture(null)),
            System.nanoTime() + pauseNs));
        running.remove(task.id());
    }

    /** Returns whether the slot was started. */
    private boolean fill(Vacancy vacancy, long nowNs) {
        if (!vacancy.report.isDone() || nowNs - vacancy.dueNs < 0) {
            return false;
        }
        vacancy.report.join(); // throws where no coordinator has answered
        start(vacancy.number);
        return true;
    }

    private void watch() {
        try {
            watchUntilEnd();
        } finally {
            vacancies.forEach(unfilled -> slotsLeft.countDown());
            giveUpRenewals();
        }
    }

    private void watchUntilEnd() {
        long renewedNs = System.nanoTime() - RENEW_NS;
        while (!isEnding()) {
            final long nowNs = System.nanoTime();
            try {
                look(nowNs);
                if (nowNs - renewedNs >= RENEW_NS) {
                    renewLeases();
                    renewedNs = nowNs;
                }
            } catch (OutOfMemoryError e) {
                // a task has filled the heap and fails by itself; the next look does what this one has left
            }
            LockSupport.parkNanos(this, LOOK_NS);
        }
    }

    private void look(long nowNs) {
        final long taskNs = taskClock.nanoTime();
        running.values().stream().filter(task -> task.isStuck(taskNs)).forEach(RunningTask::timeOut);
        running.values().stream().filter(task -> task.abandonIfDeaf(taskNs)).forEach(this::abandon);
        if (!lacksCarriers()) {
            for (final Iterator<Vacancy> each = vacancies.iterator(); each.hasNext();) {
                if (fill(each.next(), nowNs)) {
                    each.remove(); // at once: after an error, removeIf would keep those that were filled
                }
            }
        } else if (vacancies.stream().allMatch(vacancy -> vacancy.report.isDone())) {
            end(); // only reported attempts count as failures, and so end a job that hangs in every worker
        }
    }

    private void renewLeases() {
        final Set<AttemptId> alive = new LinkedHashSet<>(claimed); // first, since attempts move from there to running
        running.values().stream().filter(task -> !task.hasFixedLease() && task.timedOut().isEmpty())
            .map(RunningTask::id).forEach(alive::add);
        renewals.removeIf(CompletableFuture::isDone);
        if (alive.isEmpty() && !isRemote()) { // a service also lists its idle workers
            giveUpRenewals(); // of what does not run any more
            return;
        }
        if (renewals.size() == RENEWALS) {
            // The oldest stays, since a search may need longer than these few seconds to ask every address.
            renewals.remove(1).cancel(false);
        }
        final CompletableFuture<Answer> renewal = coordination.ask(new Request.Renew(id, List.copyOf(alive), name));
        renewals.add(renewal);
        // If no coordinator answers, the next renewal follows soon.
        final CompletableFuture<?> unused = renewal.thenAccept(onRenewed);
    }

    private void stopUnwanted(Answer answer) {
        if (answer instanceof Answer.Renewed renewed) {
            for (final AttemptId unwanted : renewed.stop()) {
                stop(unwanted);
            }
        }
    }

    private void giveUpRenewals() {
        renewals.forEach(renewal -> renewal.cancel(false));
    }

    private void stop(AttemptId unwanted) {
        final RunningTask task = running.get(unwanted);
        if (task != null) {
            task.cancel();
        }
    }

    /** Asks the coordinator for a slot, and waits for the answer. */
    Answer ask(Request request) {
        final CompletableFuture<Answer> answer = threads.isVirtual()
            ? CompletableFuture.completedFuture(request).thenComposeAsync(this::askAndNoteClaim, relay)
            : coordination.ask(request);
        return AnswerWait.join(answer, coordination.timeout());
    }

    private CompletableFuture<Answer> askAndNoteClaim(Request request) {
        return coordination.ask(request).thenApply(answer -> {
            if (answer instanceof Answer.RunMap map && !map.flags().fixedLease()) {
                claimed.add(map.attempt());
            } else if (answer instanceof Answer.RunReduce reduce && !reduce.flags().fixedLease()) {
                claimed.add(reduce.attempt());
            }
            return answer;
        });
    }

    /** Tells whether its requests travel as messages. */
    boolean isRemote() {
        return !coordination.timeout().isZero();
    }

    /** Logs the first line of a failure, if the job's submitter is in another process. */
    void logFailure(AttemptId attempt, String message) {
        if (isRemote()) {
            GuardedLogger.of(Worker.class).log(System.Logger.Level.WARNING, "a task of job "
                + JobId.format(attempt.job()) + " has failed on worker " + name + ": "
                + message.lines().findFirst().orElse("").replaceAll("[\\p{Cc}\\p{Cf}]", " "));
        }
    }

    TaskRunner tasks() {
        return tasks;
    }

    CpuPermits permits() {
        return permits;
    }

    MemoryBudget buffers() {
        return buffers;
    }

    NanoClock taskClock() {
        return taskClock;
    }

    void begin(RunningTask task) {
        running.put(task.id(), task);
        claimed.remove(task.id());
        if (isEnding()) {
            task.cancel(); // handed out while this worker was told to end: who told all others did not see it
        }
    }

    void finished(RunningTask task) {
        if (!task.isAbandoned()) { // the watch removes such a task
            running.remove(task.id());
        }
    }

    /** Whether a slot may ask for another task. */
    boolean takesTasks() {
        return !isEnding() && !mustBeReplaced() && shortage.isEmpty();
    }

    /** Returns the report of {@link Carriers#shortage} if that has ended this worker. */
    Optional<String> shortage() {
        return shortage;
    }

    /** Whether a task of this process does not end, which only the end of the process can change. */
    public boolean mustBeReplaced() {
        return replaceable && abandoned.get() > 0;
    }

    boolean isEnding() {
        return ending.getCount() == 0;
    }

    void end() {
        ending.countDown();
    }
}
