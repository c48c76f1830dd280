package io.balsa.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.balsa.admin.Json;
import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the statuses of a group's nodes as a table, as JSON or as a verdict. A mixin for {@code status}. */
public final class StatusReport {
    /** How far a member may trail, as for {@code /ready}. */
    private static final long CATCH_UP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long PAUSE_MS = 200;

    /** Asks the nodes of a group for their status. */
    @FunctionalInterface
    public interface Poll {
        List<StatusAnswer> ask() throws InterruptedException;
    }

    @Option(names = "--json", description = "print {\"nodes\":[...]}, one object a node that answered",
        descriptionKey = "status.json")
    private boolean json;

    @Option(names = "--check",
        description = "print one line, and end with status 0 if a leader commits and a majority of the voters "
            + "keeps up and serves, else with status 1")
    private boolean check;

    @Option(names = "--all", description = "with --check: only if all members do, learners included, and no member's "
        + "last snapshot has failed")
    private boolean all;

    @Mixin
    private final ClusterChoice choice = new ClusterChoice();

    /** Refuses options that do not go together. */
    public void validate() {
        if (json && check) {
            throw new UsageException("--json and --check: one of them");
        }
        if (all && !check) {
            throw new UsageException("--all belongs to --check");
        }
    }

    public ClusterChoice choice() {
        return choice;
    }

    public boolean isJson() {
        return json;
    }

    public boolean isCheck() {
        return check;
    }

    /**
     * Asks, prints the answers, and returns the exit status. A check asks again while members trail.
     *
     * @param messages takes the lines for stderr
     */
    public int print(Poll poll, Consumer<String> messages) throws InterruptedException {
        final List<StatusAnswer> ofAllClusters = poll.ask();
        choice.leftOut(Clusters.of(ofAllClusters)).ifPresent(messages);
        final List<StatusAnswer> answers = choice.filter(ofAllClusters);
        final List<NodeStatus> nodes = StatusAnswer.statuses(answers);
        if (check && nodes.isEmpty()) {
            System.out.println("not ok: " + choice.silence());
        } else if (check) {
            return printVerdict(answers, poll);
        } else if (json) {
            printJson(answers, messages);
        } else {
            StatusTable.lines(answers).forEach(System.out::println);
        }
        if (!check && nodes.isEmpty() && choice.id().isPresent()) {
            messages.accept(choice.silence());
        }
        return nodes.isEmpty() ? ExitStatus.UNAVAILABLE : ExitStatus.OK;
    }

    private int printVerdict(List<StatusAnswer> first, Poll poll) throws InterruptedException {
        final long deadlineNs = System.nanoTime() + CATCH_UP_TIMEOUT_NS;
        boolean needsSecondReading = StatusAnswer.statuses(first).stream().anyMatch(ClusterHealth::mayHang);
        for (List<StatusAnswer> latest = first;; latest = choice.filter(poll.ask())) {
            // Two clusters may each answer in only one of the readings.
            final Optional<String> conflict =
                Clusters.of(Stream.concat(first.stream(), latest.stream()).toList()).conflict();
            if (conflict.isPresent()) {
                System.out.println("not ok: " + conflict.get());
                return ExitStatus.NEGATIVE;
            }
            final ClusterHealth health = ClusterHealth.of(StatusAnswer.statuses(first), StatusAnswer.statuses(latest));
            if (!(health.mayImprove(all) || needsSecondReading) || System.nanoTime() - deadlineNs >= 0) {
                System.out.println(health.line(all));
                return health.isGood(all) ? ExitStatus.OK : ExitStatus.NEGATIVE;
            }
            needsSecondReading = false;
            Thread.sleep(PAUSE_MS);
        }
    }

    private static void printJson(List<StatusAnswer> answers, Consumer<String> messages) {
        final List<String> objects = new ArrayList<>();
        for (final StatusAnswer answer : answers) {
            switch (answer) {
                case StatusAnswer.Answered answered -> objects.add(answered.json());
                case StatusAnswer.Unreachable(String reason) -> messages.accept(reason);
            }
        }
        final Clusters clusters = Clusters.of(answers);
        clusters.conflict().ifPresent(line -> messages.accept("warning: " + line));
        System.out.println("{\"nodes\":[" + String.join(",", objects) + "]"
            + (clusters.conflict().isPresent() ? ",\"clusters\":" + Json.write(clusters.addresses()) : "") + "}");
    }
}
