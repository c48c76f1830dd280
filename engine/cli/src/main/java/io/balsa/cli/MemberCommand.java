package io.balsa.cli;

import java.util.ArrayList;
import java.util.List;

import com.google.gson.JsonObject;
import io.balsa.admin.Group;
import io.balsa.admin.Json;
import io.balsa.node.GroupMembers;
import io.balsa.raft.Change;
import io.balsa.raft.spi.Levels;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows or changes the members of a running group. Each command prints the members as they are when it ends. */
@Command(name = "member",
    description = "Shows or changes the members of a running cluster. A change continues if its command times out, and "
        + "is safe to repeat.",
    subcommands = {MemberCommand.ListAll.class, MemberCommand.Add.class, MemberCommand.Replace.class,
        MemberCommand.Remove.class, MemberCommand.Move.class, MemberCommand.Cancel.class, MemberCommand.Upgrade.class})
public final class MemberCommand extends ParentCommand {
    private static final String ADDRESS = "HOST:PORT";
    private static final String ADDRESS_HELP = "where its peers reach it";

    /** Returns a line for each member, and one for the whole where there is something to say. */
    static List<String> lines(GroupMembers group, int version, boolean showsLevel) {
        final List<String> lines = new ArrayList<>();
        for (final GroupMembers.Member member : group.members()) {
            lines.add("node " + member.id() + " " + Json.name(member.role())
                + (member.address().isEmpty() ? "" : " " + member.address())
                + (member.id() == group.leader() ? " leads" : ""));
        }
        final String changing = "a change of members is under way";
        if (showsLevel || version > 0 || group.level() < Levels.newest()) {
            lines.add("level " + group.level() + (version > 0 ? ", version " + version : "")
                + (group.changing() ? ", " + changing : ""));
        } else if (group.changing()) {
            lines.add(changing);
        }
        return lines;
    }

    private static String json(GroupMembers group, int version) {
        final JsonObject fields = Json.tree(group);
        if (version > 0) {
            fields.addProperty("version", version);
        }
        return Json.write(fields);
    }

    /** Makes one call, and prints the members. */
    abstract static class Printing implements Runnable {
        @Mixin
        private GroupOptions options;

        @Option(names = "--json", description = "print one JSON object")
        private boolean json;

        private int version;

        abstract GroupMembers call(Group group);

        @Override
        public void run() {
            final GroupMembers members = options.ask(group -> {
                final GroupMembers after = call(group);
                version = group.version();
                return after;
            });
            (json ? List.of(json(members, version)) : lines(members, version, this instanceof Upgrade))
                .forEach(System.out::println);
        }
    }

    @Command(name = "list", description = "Prints the members, one a line, as the leader knows them.")
    static final class ListAll extends Printing {
        @Override
        GroupMembers call(Group group) {
            return group.list();
        }
    }

    @Command(name = "add", modelTransformer = GroupOptions.ForChanges.class,
        description = "Makes a server a member that votes, once it holds the log. The store's 'node --join' does this "
            + "by itself.")
    static final class Add extends Printing {
        @Option(names = "--learner", description = "it is sent the log and does not vote: a standby")
        private boolean learner;

        @Parameters(index = "0", paramLabel = "ID")
        private int id;

        @Parameters(index = "1", paramLabel = ADDRESS, description = ADDRESS_HELP)
        private String address;

        @Override
        GroupMembers call(Group group) {
            return group.apply(learner ? Change.addLearner(id, address) : Change.add(id, address));
        }
    }

    @Command(name = "replace", modelTransformer = GroupOptions.ForChanges.class,
        description = "Puts a server in the place of a member, which may be dead. The store's 'node --join --replace' "
            + "does this by itself.")
    static final class Replace extends Printing {
        @Parameters(index = "0", paramLabel = "OLD_ID")
        private int leaving;

        @Parameters(index = "1", paramLabel = "ID")
        private int id;

        @Parameters(index = "2", paramLabel = ADDRESS, description = ADDRESS_HELP)
        private String address;

        @Override
        GroupMembers call(Group group) {
            return group.apply(Change.replace(leaving, id, address));
        }
    }

    @Command(name = "remove", modelTransformer = GroupOptions.ForChanges.class,
        description = "Takes a member out of the cluster. Its process goes on, and may be stopped afterwards.")
    static final class Remove extends Printing {
        @Parameters(paramLabel = "ID")
        private int id;

        @Override
        GroupMembers call(Group group) {
            return group.apply(Change.remove(id));
        }
    }

    @Command(name = "move", modelTransformer = GroupOptions.ForChanges.class,
        description = "Tells the cluster where a member is found now. One that is started with another --raft says so "
            + "by itself.")
    static final class Move extends Printing {
        @Parameters(index = "0", paramLabel = "ID")
        private int id;

        @Parameters(index = "1", paramLabel = ADDRESS, description = ADDRESS_HELP)
        private String address;

        @Override
        GroupMembers call(Group group) {
            return group.apply(Change.move(id, address));
        }
    }

    @Command(name = "cancel", modelTransformer = GroupOptions.ForChanges.class,
        description = "Abandons the nodes that are still joining, and keeps those that they were to replace.")
    static final class Cancel extends Printing {
        @Override
        GroupMembers call(Group group) {
            return group.apply(Change.cancel());
        }
    }

    @Command(name = "upgrade", modelTransformer = GroupOptions.ForChanges.class,
        description = "Raises the cluster to the newest level; older versions are refused from then on. Run it once "
            + "all nodes run the new version.")
    static final class Upgrade extends Printing {
        @Override
        GroupMembers call(Group group) {
            return group.apply(Change.upgrade());
        }
    }
}
