package io.balsa.cli.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.cli.StatusReport;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the members of an embedded group. */
@Command(name = "status",
    description = "Shows each member of --cluster as it sees itself. Ends with status 3 when none can be asked.")
final class GroupStatusCommand implements Callable<Integer> {
    @Mixin
    private PortOptions options;

    @Mixin
    private StatusReport report;

    /** Why ports gave no status in the last poll. */
    private List<String> failures = List.of();

    @Override
    public Integer call() throws InterruptedException {
        report.validate();
        try (PortPoll ports = options.poll(options.timeout())) {
            final int status = report.print(() -> poll(ports), GroupCommand::say);
            if (report.isCheck() && status != ExitStatus.OK) {
                failures.forEach(GroupCommand::say);
            }
            return status;
        }
    }

    /** A check also asks a leader that was not named, which reports on the other members. */
    private List<StatusAnswer> poll(PortPoll ports) throws InterruptedException {
        final PortPoll.Polled polled = ports.statuses(options.ports());
        failures = polled.failures();
        final List<StatusAnswer> answers = new ArrayList<>(polled.answers());
        final List<StatusAnswer> ours = report.choice().filter(answers);
        if (report.isCheck() && StatusAnswer.statuses(ours).stream().noneMatch(NodeStatus::leads)) {
            ours.stream().filter(answer -> answer.status().filter(node -> node.leader() >= 0).isPresent()).findFirst()
                .map(follower -> ports.leaderOf(((StatusAnswer.Answered) follower).address())).ifPresent(answers::add);
        }
        return answers;
    }
}
