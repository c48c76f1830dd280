package io.balsa.kv.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.balsa.node.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "status",
    description = "Shows every node as it sees itself. Ends with status 3 when none can be asked.")
final class StatusCommand implements Callable<Integer> {
    @Mixin
    private ClientOptions options;

    @Option(names = "--json", description = "print {\"nodes\":[...]}, one object a node that answered")
    private boolean json;

    @Option(names = "--check",
        description = "print one line, and end with status 0 if there is a leader and a majority of the members is "
            + "well, else with status 1")
    private boolean check;

    @Option(names = "--all", description = "with --check: only if all members are well")
    private boolean all;

    @Override
    public Integer call() throws InterruptedException {
        if (json && check) {
            throw new UsageException("--json and --check: one of them");
        }
        if (all && !check) {
            throw new UsageException("--all belongs to --check");
        }
        final List<NodeStatus> nodes = NodeStatus.ask(options.cluster(), options.timeout(), options.credentials());
        final boolean answered = nodes.stream().anyMatch(NodeStatus::answered);
        if (check) {
            return answered ? printHealth(nodes) : printSilence();
        }
        if (json) {
            printJson(nodes);
        } else {
            printTable(nodes);
        }
        return answered ? ExitStatus.OK : ExitStatus.UNAVAILABLE;
    }

    private int printHealth(List<NodeStatus> nodes) throws InterruptedException {
        final ClusterHealth health = ClusterHealth.of(withLeader(nodes));
        Results.line(health.line(all));
        return health.isGood(all) ? ExitStatus.OK : ExitStatus.NEGATIVE;
    }

    private static int printSilence() {
        Results.line("not ok: no node answers");
        return ExitStatus.UNAVAILABLE;
    }

    /** Also asks the leader that the others name, where it was not among those asked. */
    private List<JsonObject> withLeader(List<NodeStatus> nodes) throws InterruptedException {
        final List<JsonObject> answers = new ArrayList<>(answers(nodes));
        if (answers.stream().noneMatch(node -> node.get("role").getAsString().equals("leader"))) {
            final List<String> leaders = answers.stream().flatMap(node -> node.getAsJsonArray("peers").asList().stream()
                .map(JsonElement::getAsJsonObject).filter(peer -> peer.get("id").equals(node.get("leader")))
                .map(peer -> peer.get("resp").getAsString())).filter(address -> !address.isEmpty()).distinct().toList();
            answers.addAll(answers(NodeStatus.ask(leaders, options.timeout(), options.credentials())));
        }
        return answers;
    }

    private static List<JsonObject> answers(List<NodeStatus> nodes) {
        return nodes.stream().filter(NodeStatus.Answered.class::isInstance)
            .map(node -> ((NodeStatus.Answered) node).fields()).toList();
    }

    private static void printJson(List<NodeStatus> nodes) {
        final List<String> objects = new ArrayList<>();
        for (final NodeStatus node : nodes) {
            switch (node) {
                case NodeStatus.Answered answered -> objects.add(answered.json());
                case NodeStatus.Unreachable(String reason) -> Messages.error(reason);
            }
        }
        Results.line("{\"nodes\":[" + String.join(",", objects) + "]}");
    }

    private static void printTable(List<NodeStatus> nodes) {
        final StatusTable table = new StatusTable();
        for (final NodeStatus node : nodes) {
            switch (node) {
                case NodeStatus.Answered answered -> table.add(answered.fields());
                case NodeStatus.Unreachable(String reason) -> table.addUnreachable(reason);
            }
        }
        table.lines().forEach(Results::line);
    }
}
