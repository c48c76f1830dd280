package io.balsa.kv.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

import io.balsa.cli.ParentCommand;
import io.balsa.cli.UsageException;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and changes the users of a cluster. */
@Command(name = "user", description = "Shows and changes who may read, write and administer.",
    subcommands = {UserCommand.ListAll.class, UserCommand.SetOne.class, UserCommand.Delete.class})
final class UserCommand extends ParentCommand {
    @Command(name = "list", description = "Prints the users, one a line, as rules of ACL SETUSER.")
    static final class ListAll implements Runnable {
        @Mixin
        private ClientOptions options;

        @Override
        public void run() {
            options.group().users().list().forEach(Results::line);
        }
    }

    @Command(name = "set", modelTransformer = ClientOptions.ForChanges.class,
        description = "Makes or changes a user. Clients need no password until the user 'default' has one or is off.")
    static final class SetOne implements Runnable {
        @Mixin
        private ClientOptions options;

        @Parameters(paramLabel = "NAME")
        private String name;

        @Option(names = "--rights", split = ",", paramLabel = "RIGHT",
            description = "replace the user's rights: read, write, admin, all or none")
        private List<String> rights;

        @Option(names = "--new-password-file", paramLabel = "FILE",
            description = "replace the user's passwords by the one in this file, which may be /dev/stdin; implies --on")
        private Path passwordFile;

        @Option(names = "--on", description = "let the user in")
        private boolean on;

        @Option(names = "--off", description = "keep the user out, also on open connections")
        private boolean off;

        @Override
        public void run() {
            if (on && off) {
                throw new UsageException("--on and --off: one of them");
            }
            final List<String> rules = new ArrayList<>();
            if (passwordFile != null) {
                rules.addAll(List.of("on", "resetpass", ">" + CredentialOptions.password(passwordFile)));
            }
            if (rights != null) {
                rules.addAll(List.of("~*", "-@all"));
                rights.forEach(right -> rules.add(rule(right)));
            }
            if (on || off) {
                rules.add(on ? "on" : "off");
            }
            if (rules.isEmpty()) {
                throw new UsageException("nothing to set; give --rights, --new-password-file, --on or --off");
            }
            options.group().users().set(name, rules.toArray(String[]::new));
        }

        private static String rule(String right) {
            return switch (right) {
                case "read", "write", "admin", "all" -> "+@" + right;
                case "none" -> "-@all";
                default -> throw new UsageException("--rights: read, write, admin, all or none, not '" + right + "'");
            };
        }
    }

    @Command(name = "delete", description = "Deletes a user. Ends with status 1 when there is no such user.")
    static final class Delete implements Callable<Integer> {
        @Mixin
        private ClientOptions options;

        @Parameters(paramLabel = "NAME")
        private String name;

        @Override
        public Integer call() {
            if (!options.group().users().delete(name)) {
                Messages.error("there is no user " + name);
                return ExitStatus.NEGATIVE;
            }
            return ExitStatus.OK;
        }
    }
}
