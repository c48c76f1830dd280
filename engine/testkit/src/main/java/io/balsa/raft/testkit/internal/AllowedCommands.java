package io.balsa.raft.testkit.internal;

import java.util.function.Supplier;

import io.balsa.raft.shared.KnownVersions;

/** Draws commands that the version of a group allows. */
public final class AllowedCommands {
    private static final int MAX_DRAWS = 10_000;

    private AllowedCommands() {
    }

    /** Draws until a group at {@code version} takes the command, or throws {@code IllegalArgumentException}. */
    public static byte[] draw(KnownVersions versions, int version, Supplier<byte[]> commands) {
        for (int draws = 0; draws < MAX_DRAWS; draws++) {
            final byte[] command = commands.get();
            if (versions.allows(version, command)) {
                return command;
            }
        }
        throw new IllegalArgumentException("commands: " + MAX_DRAWS + " in a row need a version above " + version
            + "; also draw commands of each version that the machine knows");
    }
}
