package io.balsa.cli.remote;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.balsa.admin.Json;
import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.SealStatus;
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

    /** Asks all at once, so that silent members cost one timeout together. */
    private List<StatusAnswer> poll(Admin admin) {
        final List<CompletableFuture<RaftStatus>> asked = options.ports().stream().map(port -> CompletableFuture
            .supplyAsync(() -> admin.status(port, options.timeout()), Thread::startVirtualThread)).toList();
        final List<StatusAnswer> answers = new ArrayList<>();
        AdminException refusal = null;
        for (final CompletableFuture<RaftStatus> status : asked) {
            try {
                answers.add(answer(status.join()));
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof AdminException failure)) {
                    throw e.getCause() instanceof RuntimeException cause ? cause : e;
                }
                refusal = failure.isRefusal() ? failure : refusal;
                answers.add(new StatusAnswer.Unreachable(failure.getMessage()));
            }
        }
        final List<NodeStatus> nodes = StatusAnswer.statuses(answers);
        if (refusal != null && nodes.isEmpty()) {
            throw refusal;
        }
        if (report.isCheck() && nodes.stream().noneMatch(NodeStatus::leads)
            && nodes.stream().anyMatch(node -> node.leader() >= 0)) {
            answers.add(leader(admin));
        }
        return answers;
    }

    /** Asks a leader that was not named, which reports on the other members. */
    private StatusAnswer leader(Admin admin) {
        try {
            return answer(admin.leaderStatus(options.timeout()));
        } catch (AdminException e) {
            return new StatusAnswer.Unreachable(e.getMessage());
        }
    }

    /** A member that the group counts as a voter, and that does not vote, is being rebuilt. */
    private static StatusAnswer answer(RaftStatus status) {
        final boolean isVoter =
            status.members().membership().find(status.nodeId()).filter(Membership.Member::votes).isPresent();
        return new StatusAnswer.Answered(Json.write(NodeStatus.of(status,
            isVoter ? Storage.Standing.REBUILDING : Storage.Standing.JOINING, SealStatus.NONE, NodeStatus.Store.NONE,
            List.of())));
    }
}
