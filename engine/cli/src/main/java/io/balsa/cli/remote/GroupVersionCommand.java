package io.balsa.cli.remote;

import java.util.List;

import io.balsa.admin.Json;
import io.balsa.client.Admin;
import io.balsa.client.AdminException;
import io.balsa.raft.ChangeOutcome;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows or raises the version of an embedded group's rules. */
@Command(name = "version",
    description = "Raises the version of the state machine's rules, and prints which versions each member knows and "
        + "has stored. Without an argument it only prints.")
final class GroupVersionCommand implements Runnable {
    @Mixin
    private PortOptions options;

    @Option(names = "--json", description = "print one JSON object")
    private boolean json;

    @Parameters(paramLabel = "VERSION", arity = "0..1",
        description = "1 to 65535, which every member must know; older releases cannot run the group afterwards")
    private Integer version;

    @Override
    public void run() {
        final VersionReport report = options.administer(admin -> version == null ? report(admin) : raise(admin));
        (json ? List.of(Json.write(report)) : report.lines()).forEach(System.out::println);
    }

    private VersionReport raise(Admin admin) {
        requireRaised(admin.raiseVersion(version, options.timeout()), version);
        return RemoteGroup.listAfter("raise", () -> report(admin));
    }

    /** Throws what gives the command its exit status, unless the raise is done. */
    static void requireRaised(ChangeOutcome outcome, int version) {
        if (outcome instanceof ChangeOutcome.Unknown) {
            throw new AdminException("the raise to version " + version + " is not confirmed, and may go on or be"
                + " complete; keep the new release on all members, and repeat the command", false);
        }
        RemoteGroup.membersAfter(outcome);
    }

    private VersionReport report(Admin admin) {
        return VersionReport.of(admin.leaderStatus(options.timeout()), admin.versions(options.timeout()));
    }
}
