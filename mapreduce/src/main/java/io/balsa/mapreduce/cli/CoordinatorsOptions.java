package io.balsa.mapreduce.cli;

import java.time.Duration;
import java.util.function.Function;

import io.balsa.admin.Group;
import io.balsa.cli.GroupOptions;
import io.balsa.mapreduce.wire.RemoteCoordination;
import io.balsa.node.GroupMembers;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Lets the shared commands reach the coordinators' group. */
final class CoordinatorsOptions implements GroupOptions {
    @Mixin
    private ServiceOptions service;

    @Option(names = "--timeout", defaultValue = "10s", paramLabel = "TIME",
        description = "how long to look for a coordinator that answers (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    @Override
    public GroupMembers ask(Function<Group, GroupMembers> call) {
        try (RemoteCoordination coordination = service.connect(timeout)) {
            return call.apply(coordination.group());
        }
    }
}
