package io.balsa.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.node.ExitStatus;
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

    @Option(names = "--all", description = "with --check: only if all members do, learners included")
    private boolean all;

    /** Refuses options that do not go together. */
    public void validate() {
        if (json && check) {
            throw new UsageException("--json and --check: one of them");
        }
        if (all && !check) {
            throw new UsageException("--all belongs to --check");
        }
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
     * @param messages takes what JSON has no place for
     */
    public int print(Poll poll, Consumer<String> messages) throws InterruptedException {
        final List<StatusAnswer> answers = poll.ask();
        final List<NodeStatus> nodes = StatusAnswer.statuses(answers);
        if (check && nodes.isEmpty()) {
            System.out.println("not ok: no node answers");
        } else if (check) {
            final ClusterHealth health = judge(nodes, poll);
            System.out.println(health.line(all));
            return health.isGood(all) ? ExitStatus.OK : ExitStatus.NEGATIVE;
        } else if (json) {
            printJson(answers, messages);
        } else {
            StatusTable.lines(answers).forEach(System.out::println);
        }
        return nodes.isEmpty() ? ExitStatus.UNAVAILABLE : ExitStatus.OK;
    }

    static ClusterHealth judge(List<NodeStatus> first, Poll poll) throws InterruptedException {
        final long deadlineNs = System.nanoTime() + CATCH_UP_TIMEOUT_NS;
        ClusterHealth health = ClusterHealth.of(first, first);
        while (health.mayImprove() && System.nanoTime() - deadlineNs < 0) {
            Thread.sleep(PAUSE_MS);
            health = ClusterHealth.of(first, StatusAnswer.statuses(poll.ask()));
        }
        return health;
    }

    private static void printJson(List<StatusAnswer> answers, Consumer<String> messages) {
        final List<String> objects = new ArrayList<>();
        for (final StatusAnswer answer : answers) {
            switch (answer) {
                case StatusAnswer.Answered(String object) -> objects.add(object);
                case StatusAnswer.Unreachable(String reason) -> messages.accept(reason);
            }
        }
        System.out.println("{\"nodes\":[" + String.join(",", objects) + "]}");
    }
}
