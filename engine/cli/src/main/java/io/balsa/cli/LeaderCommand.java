package io.balsa.cli;

import java.util.OptionalInt;

import io.balsa.admin.Json;
import io.balsa.node.GroupMembers;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Changes the leader of a running group. */
@Command(name = "leader", description = "Changes the leader of a cluster.", subcommands = LeaderCommand.Move.class)
public final class LeaderCommand extends ParentCommand {
    @Command(name = "move",
        description = "Transfers leadership without the pause of an election, and prints the new leader.")
    static final class Move implements Runnable {
        @Mixin
        private GroupOptions options;

        @Option(names = "--json", description = "print one JSON object")
        private boolean json;

        @Parameters(paramLabel = "ID", arity = "0..1",
            description = "the node (default: the best successor)")
        private Integer id;

        @Override
        public void run() {
            final GroupMembers after =
                options.ask(group -> group.handOver(id == null ? OptionalInt.empty() : OptionalInt.of(id)));
            System.out.println(json ? Json.write(after) : "node " + after.leader() + " leads");
        }
    }
}
