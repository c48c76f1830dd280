package io.balsa.cli.remote;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.balsa.cli.UsageException;
import io.balsa.raft.spi.Membership;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows or sets the priorities and the lease of an embedded group. */
final class PolicyCommands {
    private PolicyCommands() {
    }

    @Command(name = "priority",
        description = "Says which members should lead, and prints each member's priority. Without arguments it only "
            + "prints.")
    static final class Priority implements Runnable {
        @Spec
        private CommandSpec spec;

        @Mixin
        private PortOptions options;

        @Parameters(paramLabel = "ID=PRIORITY", description = "0 to 255; members that are left out get 0")
        private Map<Integer, Integer> priorities;

        @Override
        public void run() {
            final List<String> pairs = spec.positionalParameters().getFirst().originalStringValues();
            if (priorities != null && priorities.size() < pairs.size()) { // the parser keeps an id's last value
                throw new UsageException("'" + String.join(" ", pairs) + "' repeats an id; name each member once");
            }
            final Membership after = options.administer(admin -> priorities == null
                ? admin.leaderStatus(options.timeout()).members().membership()
                : RemoteGroup.membersAfter(admin.setPriorities(priorities, options.timeout())));
            after.members().forEach(one -> System.out.println("node " + one.id() + " priority " + one.priority()));
        }
    }

    @Command(name = "lease",
        description = "Sets the lease, within which the leader answers reads that opt in without a round trip, and "
            + "prints it. Without an argument it only prints.")
    static final class Lease implements Runnable {
        @Mixin
        private PortOptions options;

        @Parameters(paramLabel = "TIME", arity = "0..1",
            description = "such as 250ms, up to the election timeout; 0ms ends the lease")
        private Duration length;

        @Override
        public void run() {
            final Membership after = options.administer(admin -> length == null
                ? admin.leaderStatus(options.timeout()).members().membership()
                : RemoteGroup.membersAfter(admin.setLease(length, options.timeout())));
            System.out.println(after.lease().isZero() ? "no lease" : "lease " + after.lease().toMillis() + "ms");
        }
    }
}
