package io.balsa.kv.cli;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;

import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.cli.StatusReport;
import io.balsa.cli.StatusTable;
import io.balsa.kv.KvException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "status",
    description = "Shows every node as it sees itself. Ends with status 3 when none can be asked.")
final class StatusCommand implements Callable<Integer> {
    /** Through a tunnel, the members that were not named are out of reach. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

    @Mixin
    private ClientOptions options;

    @Mixin
    private StatusReport report;

    @Override
    public Integer call() throws InterruptedException {
        report.validate();
        return report.print(this::poll, Messages::error);
    }

    /** A check also asks the members that were not named: first the leader, then those that it hears. */
    private List<StatusAnswer> poll() throws InterruptedException {
        final List<StatusAnswer> answers = new ArrayList<>(
            StatusRequests.poller(options.timeout(), options.credentials()).ask(options.cluster(), this::printCauses));
        if (report.isCheck()) {
            answers.addAll(ask(leadersNotAsked(selected(answers)), options.timeout()));
            try {
                answers.addAll(ask(followersNotAsked(selected(answers)),
                    Collections.min(List.of(options.timeout(), SHORT_TIMEOUT))));
            } catch (KvException.Refused e) {
                // the leader reports on those that this client cannot ask
            }
        }
        return answers;
    }

    /** A founder with a wrong key can be the only node that listens, since the others wait for it. */
    private void printCauses(List<StatusAnswer> failures) {
        if (!report.isCheck() && !report.isJson()) {
            StatusTable.lines(failures).forEach(Results::line);
        }
    }

    private List<NodeStatus> selected(List<StatusAnswer> answers) {
        return StatusAnswer.statuses(report.choice().filter(answers));
    }

    private List<StatusAnswer> ask(List<String> addresses, Duration timeout) throws InterruptedException {
        return StatusRequests.ask(addresses, timeout, options.credentials());
    }

    /** Without a leader all known members are asked, so that the check can name the silent ones. */
    private List<String> followersNotAsked(List<NodeStatus> nodes) {
        final boolean hasLeader = nodes.stream().anyMatch(NodeStatus::leads);
        return nodes.stream().filter(node -> node.leads() || !hasLeader).flatMap(node -> node.peers().stream())
            .filter(peer -> peer.connected() && nodes.stream().noneMatch(node -> node.id() == peer.id()))
            .map(NodeStatus.Peer::resp).filter(address -> !address.isEmpty() && !options.cluster().contains(address))
            .distinct().toList();
    }

    private static List<String> leadersNotAsked(List<NodeStatus> nodes) {
        return nodes.stream().anyMatch(NodeStatus::leads) ? List.of()
            : nodes.stream().flatMap(node -> node.peers().stream().filter(peer -> peer.id() == node.leader()))
                .map(NodeStatus.Peer::resp).filter(address -> !address.isEmpty()).distinct().toList();
    }
}
