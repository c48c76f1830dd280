package io.balsa.mapreduce.cli;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.balsa.aeron.Endpoint;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.node.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** How jobs are. */
@Command(name = "status", description = "Shows the status of one job, or of all that the service remembers.")
final class StatusCommand implements Callable<Integer> {
    @Parameters(paramLabel = "JOB-ID", arity = "0..1", description = "as 'mr submit' printed it (default: all)")
    private String job;

    @Mixin
    private ServiceOptions service;

    @Option(names = "--json", description = "as JSON, see docs/mapreduce.md")
    private boolean json;

    @Option(names = "--keys",
        description = "instead of jobs, a line for each coordinator: its cluster key's fingerprint and the datagrams "
            + "it has dropped")
    private boolean keys;

    @Option(names = "--timeout", defaultValue = "10s", paramLabel = "TIME",
        description = "how long to look for a coordinator that answers (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    @Override
    public Integer call() {
        if (keys && (json || job != null)) {
            throw new IllegalArgumentException("--keys shows coordinators as text; leave --json and the job out");
        }
        try (RemoteCoordination coordination = service.connect(timeout)) {
            if (keys) {
                return printKeys(coordination.keyReports());
            }
            final JobClient client = new JobClient(coordination);
            final List<JobStatus> jobs = job == null ? client.lookAtAll() : List.of(client.look(JobId.parse(job)));
            if (json) {
                System.out.println(StatusText.json(jobs));
            } else {
                StatusText.table(jobs).forEach(System.out::println);
            }
            return ExitStatus.OK;
        }
    }

    private static int printKeys(Map<Endpoint, Optional<String>> reports) {
        reports.forEach((address, report) -> System.out.println(
            address + ": " + report.orElse("no answer; is it running, and with the same cluster key?")));
        return reports.values().stream().anyMatch(Optional::isPresent) ? ExitStatus.OK : ExitStatus.UNAVAILABLE;
    }
}
