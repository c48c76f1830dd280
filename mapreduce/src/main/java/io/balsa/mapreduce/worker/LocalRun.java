package io.balsa.mapreduce.worker;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.TaskThreads;
import io.balsa.mapreduce.coordinator.Coordinator;
import io.balsa.mapreduce.data.Warnings;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.task.AwakeClock;
import io.balsa.mapreduce.task.OutputFile;
import io.balsa.mapreduce.task.SkippedRecord;
import io.balsa.mapreduce.task.TaskRunner;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.Request;
import io.balsa.mapreduce.wire.StatusReports;
import io.balsa.raft.shared.ThreadGuard;
import io.balsa.raft.shared.Threads;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;

/** One job in this process: the coordinator's rules without a log, and workers that are threads. */
public final class LocalRun {
    /**
     * How a job ended.
     *
     * @param outputs what the reduces wrote, in their order, by now under their own names if the job is done
     * @param skipped all records that were left out
     * @param cause   what the last attempt threw that failed
     */
    public record End(JobStatus status, List<OutputFile> outputs, List<SkippedRecord> skipped,
                      Optional<Throwable> cause) {
    }

    private LocalRun() {
    }

    /**
     * Runs a job and waits for its end.
     *
     * @param watch told several times a second how the job is, on another thread, and at last how it ended; not called
     *              any more when this returns
     * @throws InvalidJobException  when it cannot be run as it is, one line
     * @throws InterruptedException when the calling thread was interrupted: the job is given up, its files are removed
     */
    public static End run(JobSpec spec, TaskRunner tasks, TaskThreads threads, Consumer<JobStatus> watch)
        throws InterruptedException {
        return run(spec, tasks, threads, watch, AwakeClock.PROCESS);
    }

    static End run(JobSpec spec, TaskRunner tasks, TaskThreads threads, Consumer<JobStatus> watch, NanoClock taskClock)
        throws InterruptedException {
        final long id = JobId.draw();
        try (Coordinator coordinator = Coordinator.inProcess()) {
            final Ledger ledger = new Ledger(tasks, coordinator, spec.reduces() == 0);
            final JobClient client = coordinator.client();
            client.submitInterruptibly(id, spec);
            final Worker worker = Worker.ofThreads(ledger, ledger, CpuPermits.ofThisComputer(), threads, taskClock);
            coordinator.onFailure(worker::close);
            final AtomicBoolean willEnd = new AtomicBoolean(true);
            final AtomicBoolean lackedHeap = new AtomicBoolean();
            final Thread watcher = Thread.ofPlatform().daemon().name("mr-watch").start(ThreadGuard.ending(
                () -> watch(client, id, willEnd, status -> watch.accept(explained(status, worker))),
                thrown -> onWatchFailure(thrown, lackedHeap)));
            boolean isSettled = false;
            try (worker) {
                worker.run();
                if (worker.shortage().isPresent()) {
                    coordinator.ask(new Request.Cancel(id)).join(); // refused for a job that needs no more tasks
                }
                isSettled = true;
            } catch (InterruptedException | RuntimeException | Error e) {
                client.cancel(id); // its files go with the coordinator
                isSettled = true;
                throw e;
            } finally {
                willEnd.set(isSettled); // a full heap may have prevented the cancellation
                LockSupport.unpark(watcher);
                Threads.join(watcher);
            }
            if (lackedHeap.get()) {
                Warnings.log(List.of("the reports of a job's progress ended early, since the heap was full; give the "
                    + "process more (-Xmx)"));
            }
            return new End(explained(client.look(id), worker), ledger.outputs(), ledger.skipped(),
                ledger.lastFailure());
        }
    }

    /** Notes a full heap for a later warning, since the thread's handler could not print it. */
    private static void onWatchFailure(Throwable thrown, AtomicBoolean lackedHeap) {
        if (ThreadGuard.isFullHeap(thrown)) {
            lackedHeap.set(true);
        } else {
            LangUtil.rethrowUnchecked(thrown);
        }
    }

    /** A job that was cancelled for lack of carriers has failed. */
    private static JobStatus explained(JobStatus status, Worker worker) {
        return status.ended() == Ended.CANCELLED
            ? worker.shortage().map(why -> StatusReports.failed(status, why)).orElse(status) : status;
    }

    private static void watch(JobClient client, long id, AtomicBoolean willEnd, Consumer<JobStatus> watch) {
        try {
            client.await(id, status -> {
                watch.accept(status);
                if (!willEnd.get()) {
                    Thread.currentThread().interrupt();
                }
            });
        } catch (InterruptedException e) {
            // the caller of run() gets the reason
        }
    }
}
