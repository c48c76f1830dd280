package io.balsa.cli.remote;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Has members of an embedded group take snapshots. */
@Command(name = "snapshot", modelTransformer = PortOptions.ForSnapshots.class,
    description = "Has each member of --cluster write a snapshot, one after the other, and prints its index. It ends "
        + "at the first that fails.")
final class GroupSnapshotCommand implements Runnable {
    @Mixin
    private PortOptions options;

    @Override
    public void run() {
        options.administer(admin -> {
            for (final String port : options.ports()) {
                System.out.println(port + " snapshot " + admin.takeSnapshot(port, options.timeout()));
                System.out.flush();
            }
            return null;
        });
    }
}
