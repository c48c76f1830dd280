package io.balsa.kv.cli;

import java.util.ArrayList;
import java.util.List;

import io.balsa.cli.ConstantName;
import io.balsa.kv.OptionsBuilder;
import io.balsa.raft.spi.Durability;
import picocli.CommandLine.Option;

/** When a write counts, and what to do where too many of those that counted may be lost. */
final class DurabilityOptions {
    private static final String UNSAFE_RECOVER = "--unsafe-recover";

    @Option(names = "--durability", paramLabel = "MODE", converter = Name.class,
        description = "when a write is acknowledged: forced (to the disks of a majority) or memory-quorum (in the "
            + "memory of a majority, the force follows); the same on every node, chosen when its directory is made "
            + "(default: forced)")
    private Durability durability;

    @Option(names = UNSAFE_RECOVER,
        description = "with memory-quorum, when too many nodes ended at once without a clean stop: go on with the "
            + "longest log that is left. Writes that were acknowledged and that no disk kept are lost. For one start "
            + "of all nodes")
    private boolean unsafeRecover;

    void addTo(OptionsBuilder options) {
        options.unsafeRecovery(unsafeRecover);
        if (durability != null) {
            options.durability(durability);
        }
    }

    /** The same options for another process. */
    List<String> asArguments() {
        final List<String> arguments = new ArrayList<>();
        if (durability != null) {
            arguments.addAll(List.of("--durability", ConstantName.of(durability)));
        }
        if (unsafeRecover) {
            arguments.add(UNSAFE_RECOVER);
        }
        return arguments;
    }

    private static final class Name extends ConstantName<Durability> {
        Name() {
            super(Durability.class);
        }
    }
}
