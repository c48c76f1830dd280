package io.balsa.mapreduce.cli;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;

import io.balsa.admin.Json;
import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.Endpoint;
import io.balsa.cli.Clusters;
import io.balsa.cli.StatusReport;
import io.balsa.cli.StatusTable;
import io.balsa.mapreduce.InvalidJobException;
import io.balsa.mapreduce.wire.Answer;
import io.balsa.mapreduce.wire.CoordinatorUnavailable;
import io.balsa.mapreduce.wire.Ended;
import io.balsa.mapreduce.wire.JobClient;
import io.balsa.mapreduce.wire.JobId;
import io.balsa.mapreduce.wire.JobStatus;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.mapreduce.wire.WorkerStatus;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows jobs, workers and coordinators. */
@Command(name = "status",
    description = "Shows the status of one job, or of all that the service remembers, its workers and coordinators.")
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

    @Option(names = "--workers", description = "only the live workers, as the leader sees them")
    private boolean workers;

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
        if (workers && (ofGroup || keys || job != null)) {
            throw new IllegalArgumentException("--workers shows workers; leave --members, --check, --keys and the job "
                + "out");
        }
        try (RemoteCoordination coordination = ofGroup ? service.connect(timeout) : connectToSelected()) {
            if (keys) {
                return printKeys(coordination);
            }
            if (ofGroup) {
                final int status = report.print(() -> statuses(coordination), Main::say);
                if (report.isCheck() && status == ExitStatus.OK) {
                    warnWithoutWorkers(coordination);
                }
                return status;
            }
            if (job == null && (workers || report.isJson()) && service.hasSeveralAddresses()) {
                warnOfTwoServices(coordination);
            }
            if (workers) {
                return printWorkers(new JobClient(coordination).lookAtService().workers());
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

    /** Connects to the coordinators that show the id of {@code --cluster-id}, and without that option to all. */
    private RemoteCoordination connectToSelected() throws InterruptedException {
        final Optional<String> id = report.choice().id();
        if (id.isEmpty()) {
            return service.connect(timeout);
        }
        final Set<String> ours;
        try (RemoteCoordination all = service.connect(timeout)) {
            ours = Clusters.of(all.statuses(timeout)).addresses().get(id.get());
        }
        if (ours == null) {
            throw new CoordinatorUnavailable("no coordinator of cluster " + id.get()
                + " answers; 'mr status --members --json' shows the ids");
        }
        return service.connect(List.copyOf(ours), timeout);
    }

    private List<StatusAnswer> statuses(RemoteCoordination coordination) throws InterruptedException {
        final List<StatusAnswer> answers = coordination.statuses(timeout);
        if (StatusAnswer.statuses(answers).isEmpty()) {
            coordination.keyAdvice().ifPresent(Main::say);
        }
        return answers;
    }

    private List<StatusAnswer> statusesSoon(RemoteCoordination coordination) throws InterruptedException {
        return coordination.statuses(Collections.min(List.of(timeout, SHORT_TIMEOUT)));
    }

    private void warnOfTwoServices(RemoteCoordination coordination) throws InterruptedException {
        Clusters.of(statusesSoon(coordination)).conflict().ifPresent(line -> Main.say("warning: " + line));
    }

    private void printJobs(JobClient client) {
        final Answer.Seen seen =
            job == null ? client.lookAtService() : new Answer.Seen(List.of(client.look(JobId.parse(job))));
        final List<JobStatus> jobs = seen.jobs();
        (report.isJson() ? List.of(StatusText.json(jobs)) : StatusText.table(jobs)).forEach(System.out::println);
        if (!report.isJson() && seen.workers().isPresent()) {
            System.out.println();
            StatusText.workers(seen.workers().get()).forEach(System.out::println);
        }
    }

    private int printWorkers(Optional<List<WorkerStatus>> listed) {
        final List<WorkerStatus> all = listed.orElseThrow(() -> new CoordinatorUnavailable(
            "only a leader lists the workers; see 'mr status --members'"));
        (report.isJson() ? List.of(Json.write(all)) : StatusText.workers(all)).forEach(System.out::println);
        return ExitStatus.OK;
    }

    /** The check's line and status judge the coordinators alone, since scripts await them before workers start. */
    private void warnWithoutWorkers(RemoteCoordination all) throws InterruptedException {
        try (RemoteCoordination selected = report.choice().id().isPresent() ? connectToSelected() : null) {
            final Answer.Seen seen = new JobClient(selected == null ? all : selected).lookAtService();
            if (seen.workers().filter(List::isEmpty).isPresent()) {
                seen.jobs().stream().filter(each -> each.ended() == Ended.RUNNING && !each.message().isEmpty()).limit(1)
                    .forEach(each -> Main.say("warning: job " + JobId.format(each.job()) + " " + each.message()));
            }
        } catch (CoordinatorUnavailable | InvalidJobException e) {
            Main.say("warning: the workers cannot be listed: " + e.getMessage());
        }
    }

    private void printCoordinators(RemoteCoordination coordination) throws InterruptedException {
        final List<StatusAnswer> answers = report.choice().filter(statusesSoon(coordination));
        if (!StatusAnswer.statuses(answers).isEmpty()) {
            System.out.println();
            StatusTable.lines(answers).forEach(System.out::println);
        }
    }

    private int printKeys(RemoteCoordination coordination) throws InterruptedException {
        final Map<Endpoint, Optional<String>> reports = coordination.keyReports();
        if (reports.values().stream().filter(Optional::isPresent).count() > 1) {
            warnOfTwoServices(coordination);
        }
        final String advice = coordination.keyAdvice().map(" "::concat).orElse("");
        reports.forEach((address, report) -> System.out.println(
            address + ": " + report.orElse("no answer; is it running, and with the same cluster key?" + advice)));
        return reports.values().stream().anyMatch(Optional::isPresent) ? ExitStatus.OK : ExitStatus.UNAVAILABLE;
    }
}
