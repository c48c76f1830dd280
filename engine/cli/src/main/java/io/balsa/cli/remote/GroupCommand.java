package io.balsa.cli.remote;

import io.balsa.cli.GroupOptions;
import io.balsa.cli.LeaderCommand;
import io.balsa.cli.MemberCommand;
import io.balsa.cli.ParentCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Administers a group that a program embeds. */
@Command(name = "group", description = "Administers a group that your own program embeds, through its client ports.",
    subcommands = {GroupStatusCommand.class, MemberCommand.class, LeaderCommand.class, PolicyCommands.Priority.class,
        PolicyCommands.Lease.class, GroupVersionCommand.class, GroupSnapshotCommand.class, GroupBackupCommand.class,
        ClientKeygenCommand.class})
public final class GroupCommand extends ParentCommand {
    /** Returns the command, whose shared subcommands find their group by its client ports. */
    public static CommandLine commandLine() {
        return new CommandLine(GroupCommand.class, GroupOptions.factory(PortOptions::new));
    }

    static void say(String line) {
        System.err.println("balsa: " + line);
    }
}
