package io.balsa.kv.cli;

import java.util.concurrent.Callable;

import io.balsa.node.ExitStatus;
import io.balsa.raft.Change;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Who belongs to a cluster that runs. Each command prints the members as they are when it ends. */
@Command(name = "member",
    description = "Shows or changes the members of a running cluster. A change continues if its command times out, and "
        + "is safe to repeat.",
    subcommands = {MemberCommand.ListAll.class, MemberCommand.Add.class, MemberCommand.Replace.class,
        MemberCommand.Remove.class, MemberCommand.Move.class, MemberCommand.Cancel.class, MemberCommand.Upgrade.class})
final class MemberCommand implements Runnable {
    private static final String ADDRESS = "HOST:PORT";
    private static final String ADDRESS_HELP = "where its peers reach it";

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(),
            "one of list, add, replace, remove, move, cancel and upgrade is missing");
    }

    @Command(name = "list", description = "Prints the members, one a line, as the leader knows them.")
    static final class ListAll implements Callable<Integer> {
        @Mixin
        private ClientOptions options;

        @Option(names = "--json", description = "print one JSON object")
        private boolean json;

        @Override
        public Integer call() {
            GroupAnswer.print(options.group().members(), json);
            return ExitStatus.OK;
        }
    }

    /** A command that changes the members. */
    abstract static class Changing implements Callable<Integer> {
        @Mixin
        private ClientOptions options;

        @Option(names = "--json", description = "print one JSON object")
        private boolean json;

        abstract Change change();

        @Override
        public Integer call() {
            GroupAnswer.print(options.group().change(change()), json);
            return ExitStatus.OK;
        }
    }

    @Command(name = "add", modelTransformer = ClientOptions.ForChanges.class,
        description = "Makes a server a member that votes, once it holds the log. 'node --join' does this by itself.")
    static final class Add extends Changing {
        @Option(names = "--learner", description = "it is sent the log and does not vote: a standby")
        private boolean learner;

        @Parameters(index = "0", paramLabel = "ID")
        private int id;

        @Parameters(index = "1", paramLabel = ADDRESS, description = ADDRESS_HELP)
        private String address;

        @Override
        Change change() {
            return learner ? Change.addLearner(id, address) : Change.add(id, address);
        }
    }

    @Command(name = "replace", modelTransformer = ClientOptions.ForChanges.class,
        description = "Puts a server in the place of a member, which may be dead. 'node --join --replace' does this by "
            + "itself.")
    static final class Replace extends Changing {
        @Parameters(index = "0", paramLabel = "OLD_ID")
        private int leaving;

        @Parameters(index = "1", paramLabel = "ID")
        private int id;

        @Parameters(index = "2", paramLabel = ADDRESS, description = ADDRESS_HELP)
        private String address;

        @Override
        Change change() {
            return Change.replace(leaving, id, address);
        }
    }

    @Command(name = "remove", modelTransformer = ClientOptions.ForChanges.class,
        description = "Takes a member out of the cluster. Its process goes on, and may be stopped afterwards.")
    static final class Remove extends Changing {
        @Parameters(paramLabel = "ID")
        private int id;

        @Override
        Change change() {
            return Change.remove(id);
        }
    }

    @Command(name = "move", modelTransformer = ClientOptions.ForChanges.class,
        description = "Tells the cluster where a member is found now. One that is started with another --raft says so "
            + "by itself.")
    static final class Move extends Changing {
        @Parameters(index = "0", paramLabel = "ID")
        private int id;

        @Parameters(index = "1", paramLabel = ADDRESS, description = ADDRESS_HELP)
        private String address;

        @Override
        Change change() {
            return Change.move(id, address);
        }
    }

    @Command(name = "cancel", modelTransformer = ClientOptions.ForChanges.class,
        description = "Abandons the nodes that are still joining, and keeps those that they were to replace.")
    static final class Cancel extends Changing {
        @Override
        Change change() {
            return Change.cancel();
        }
    }

    @Command(name = "upgrade", modelTransformer = ClientOptions.ForChanges.class,
        description = "Raises the cluster to the newest level; older versions are refused from then on. Run it once "
            + "all nodes run the new version.")
    static final class Upgrade extends Changing {
        @Override
        Change change() {
            return Change.upgrade();
        }
    }
}
