package io.balsa.mapreduce.cli;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.Endpoint;
import io.balsa.cli.StatusReport;
import io.balsa.cli.StatusTable;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.node.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows jobs and coordinators. */
@Command(name = "status",
    description = "Shows the status of one job, or of all that the service remembers and of its coordinators.")
final class StatusCommand implements Callable<Integer> {
    /** Below the jobs, a coordinator that is silent must not hold the answer up. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

    @Parameters(paramLabel = "JOB-ID", arity = "0..1", description = "as 'mr submit' printed it (default: all)")
    private String job;

    @Mixin
    private ServiceOptions service;

    @Mixin
    private StatusReport report;

    @Option(names = "--members", description = "only the coordinators, each as it sees itself")
    private boolean members;

    @Option(names = "--keys",
        description = "instead of jobs, a line for each coordinator: its cluster key's fingerprint and the datagrams "
            + "it has dropped")
    private boolean keys;

    @Option(names = "--timeout", defaultValue = "10s", paramLabel = "TIME",
        description = "how long to look for a coordinator that answers (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    @Override
    public Integer call() throws InterruptedException {
        report.validate();
        final boolean ofGroup = members || report.isCheck();
        if (keys && (report.isJson() || job != null)) {
            throw new IllegalArgumentException("--keys shows coordinators as text; leave --json and the job out");
        }
        if (ofGroup && (keys || job != null)) {
            throw new IllegalArgumentException("--members and --check show coordinators; leave --keys and the job out");
        }
        try (RemoteCoordination coordination = service.connect(timeout)) {
            if (keys) {
                return printKeys(coordination.keyReports());
            }
            if (ofGroup) {
                return report.print(() -> coordination.statuses(timeout), Main::say);
            }
            try {
                printJobs(new JobClient(coordination));
            } finally { // also without a leader: the coordinators then show why there is none
                if (job == null && !report.isJson()) {
                    printCoordinators(coordination);
                }
            }
            return ExitStatus.OK;
        }
    }

    private void printJobs(JobClient client) {
        final List<JobStatus> jobs = job == null ? client.lookAtAll() : List.of(client.look(JobId.parse(job)));
        (report.isJson() ? List.of(StatusText.json(jobs)) : StatusText.table(jobs)).forEach(System.out::println);
    }

    private void printCoordinators(RemoteCoordination coordination) throws InterruptedException {
        final List<StatusAnswer> answers = coordination.statuses(Collections.min(List.of(timeout, SHORT_TIMEOUT)));
        if (!StatusAnswer.statuses(answers).isEmpty()) {
            System.out.println();
            StatusTable.lines(answers).forEach(System.out::println);
        }
    }

    private static int printKeys(Map<Endpoint, Optional<String>> reports) {
        reports.forEach((address, report) -> System.out.println(
            address + ": " + report.orElse("no answer; is it running, and with the same cluster key?")));
        return reports.values().stream().anyMatch(Optional::isPresent) ? ExitStatus.OK : ExitStatus.UNAVAILABLE;
    }
}
