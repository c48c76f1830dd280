package io.balsa.kv.cli;

import java.util.OptionalInt;
import java.util.concurrent.Callable;

import com.google.gson.JsonParser;
import io.balsa.node.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Who leads a cluster. */
@Command(name = "leader", description = "Changes the leader of a cluster.", subcommands = LeaderCommand.Move.class)
final class LeaderCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "move is missing");
    }

    @Command(name = "move",
        description = "Transfers leadership without the pause of an election, and prints the new leader.")
    static final class Move implements Callable<Integer> {
        @Mixin
        private ClientOptions options;

        @Option(names = "--json", description = "print one JSON object")
        private boolean json;

        @Parameters(paramLabel = "ID", arity = "0..1",
            description = "the node (default: the one that has most of the log)")
        private Integer id;

        @Override
        public Integer call() {
            final String answer = options.group().moveLeader(id == null ? OptionalInt.empty() : OptionalInt.of(id));
            Results.line(json ? answer
                : "node " + JsonParser.parseString(answer).getAsJsonObject().get("leader") + " leads");
            return ExitStatus.OK;
        }
    }
}
