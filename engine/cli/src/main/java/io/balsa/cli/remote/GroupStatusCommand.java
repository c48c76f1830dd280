package io.balsa.cli.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.balsa.admin.Json;
import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.SealStatus;
import io.balsa.cli.StatusPoller;
import io.balsa.cli.StatusReport;
import io.balsa.client.Admin;
import io.balsa.client.AdminException;
import io.balsa.client.BalsaClient;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Storage;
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

    @Override
    public Integer call() throws InterruptedException {
        report.validate();
        try (BalsaClient client = options.open()) {
            return report.print(() -> poll(client.admin()), reason -> System.err.println("balsa: " + reason));
        }
    }

    private List<StatusAnswer> poll(Admin admin) throws InterruptedException {
        final List<StatusAnswer> answers =
            new ArrayList<>(new StatusPoller<>(port -> json(admin.status(port, options.timeout())),
                AdminException.class, AdminException::isRefusal).ask(options.ports()));
        final List<NodeStatus> nodes = StatusAnswer.statuses(answers);
        if (report.isCheck() && nodes.stream().noneMatch(NodeStatus::leads)
            && nodes.stream().anyMatch(node -> node.leader() >= 0)) {
            answers.add(leader(admin));
        }
        return answers;
    }

    /** Asks a leader that was not named, which reports on the other members. */
    private StatusAnswer leader(Admin admin) {
        try {
            return new StatusAnswer.Answered(json(admin.leaderStatus(options.timeout())));
        } catch (AdminException e) {
            return new StatusAnswer.Unreachable(e.getMessage());
        }
    }

    /** A member that the group counts as a voter, and that does not vote, is being rebuilt. */
    private static String json(RaftStatus status) {
        final boolean isVoter =
            status.members().membership().find(status.nodeId()).filter(Membership.Member::votes).isPresent();
        return Json.write(NodeStatus.of(status, isVoter ? Storage.Standing.REBUILDING : Storage.Standing.JOINING,
            SealStatus.NONE, NodeStatus.Store.NONE, List.of()));
    }
}
