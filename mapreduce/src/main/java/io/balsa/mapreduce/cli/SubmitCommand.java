package io.balsa.mapreduce.cli;

import java.time.Duration;
import java.util.concurrent.Callable;

import io.balsa.mapreduce.code.HeldJars;
import io.balsa.mapreduce.internal.JobSpec;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.mapreduce.worker.Capacity;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Hands a job to a service. */
@Command(name = "submit", description = "Hands a job to a service and prints its id.")
final class SubmitCommand implements Callable<Integer> {
    @Mixin
    private JobOptions job;

    @Mixin
    private ServiceOptions service;

    @Option(names = "--slots", paramLabel = "N",
        description = "how many tasks share the memory of a worker (default: 2; with --memory, one for each "
            + "processor here that has 128m of it)")
    private Integer slots;

    @Option(names = "--wait", description = "wait until it has ended, with progress on a terminal")
    private boolean wait;

    @Option(names = "--timeout", defaultValue = "30s", paramLabel = "TIME",
        description = "how long to look for a coordinator that answers (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    @Override
    public Integer call() throws InterruptedException {
        try (HeldJars jars = job.holdJars()) {
            final int sharers = slots == null ? Math.max(2, job.sharers(Capacity.ofThisProcess())) : slots;
            return submit(job.spec(sharers, jars).requireLocal());
        }
    }

    private int submit(JobSpec spec) throws InterruptedException {
        try (RemoteCoordination coordination = service.connect(timeout)) {
            final JobClient client = new JobClient(coordination);
            final long id = JobId.draw();
            client.submit(id, spec);
            System.out.println(JobId.format(id));
            return wait ? Ending.tell(client.await(id, ProgressBar.onTerminal())) : ExitStatus.OK;
        }
    }
}
