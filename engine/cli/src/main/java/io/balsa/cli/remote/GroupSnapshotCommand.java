package io.balsa.cli.remote;

import java.util.concurrent.Callable;

import io.balsa.cli.ClusterChoice;
import io.balsa.cli.Clusters;
import io.balsa.node.shared.ExitStatus;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Has members of an embedded group take snapshots. */
@Command(name = "snapshot", modelTransformer = PortOptions.ForSnapshots.class,
    description = "Has each member of --cluster write a snapshot, one after the other, and prints its index. It ends "
        + "at the first that fails.")
final class GroupSnapshotCommand implements Callable<Integer> {
    @Mixin
    private PortOptions options;

    @Mixin
    private ClusterChoice choice;

    @Override
    public Integer call() throws InterruptedException {
        return options.namingGroup(() -> {
            try (PortPoll poll = options.poll(choice.timeoutWithin(options.timeout()))) {
                final PortPoll.Polled polled = poll.statuses(options.ports());
                final Clusters found = Clusters.of(polled.answers());
                for (final String port : choice.forSnapshots(polled.ports(), found, GroupCommand::say)) {
                    final long index = poll.withNewClient(admin -> admin.takeSnapshot(port, options.timeout()));
                    System.out.println(port + " snapshot " + index);
                    System.out.flush();
                }
            }
            return ExitStatus.OK;
        });
    }
}
