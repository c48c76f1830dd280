package io.balsa.mapreduce.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;

import io.balsa.mapreduce.data.Tasks;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.mapreduce.worker.Capacity;
import io.balsa.mapreduce.worker.CpuPermits;
import io.balsa.mapreduce.worker.Worker;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** One worker, until its service ends, or SIGTERM. */
@Command(name = "worker", description = "Runs tasks of a service, until that ends.")
final class WorkerCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ServiceOptions service;

    @Option(names = "--slots", paramLabel = "N",
        description = "how many tasks to run at a time (default: one for each processor, as far as they fit the heap)")
    private Integer slots;

    @Option(names = "--patience", defaultValue = "10m", paramLabel = "TIME",
        description = "end when no coordinator has answered for this long (default: ${DEFAULT-VALUE})")
    private Duration patience;

    @Option(names = "--until-stdin-ends",
        description = "exit when stdin closes, so that the worker ends with its parent")
    private boolean untilStdinEnds;

    @Override
    public Integer call() throws InterruptedException {
        JobLog.install();
        final AtomicBoolean orphaned = new AtomicBoolean();
        final boolean deaf;
        try (RemoteCoordination coordination = service.connect(patience);
             Worker worker = slots == null ? Worker.ofProcess(coordination, new Tasks(), Capacity.ofThisProcess())
                 : Worker.ofProcess(coordination, new Tasks(), CpuPermits.ofThisComputer(), slots)) {
            coordination.onOutage(
                why -> Main.say("warning: this worker waits until its --patience ends: " + Main.translate(why)));
            Runtime.getRuntime().addShutdownHook(new Thread(() -> leave(worker, coordination), "close-worker"));
            if (untilStdinEnds) {
                Thread.ofPlatform().daemon().name("mr-stdin").start(() -> endWithStdin(worker, orphaned));
            }
            worker.run();
            deaf = worker.mustBeReplaced();
        }
        if (deaf && !orphaned.get()) {
            Main.say("a task of this worker does not end, so a new worker takes the place of this process");
            Successor.takeOver(spec.root().commandLine().getParseResult().originalArgs());
            Main.say("this system cannot replace a process; start the worker again");
            return ExitStatus.FAILED;
        }
        if (orphaned.get()) {
            Main.say("the parent of this worker is gone, so the worker ends");
            return ExitStatus.UNAVAILABLE;
        }
        return ExitStatus.OK;
    }

    /** What a link leaves takes memory until the next start. Told first, the worker does not say that it is closed. */
    private static void leave(Worker worker, RemoteCoordination coordination) {
        worker.close();
        coordination.close();
    }

    private static void endWithStdin(Worker worker, AtomicBoolean orphaned) {
        try {
            while (System.in.read() >= 0) {
                // whatever it says
            }
        } catch (IOException e) {
            // then nobody is there either
        }
        orphaned.set(true);
        worker.close();
    }
}
