package io.balsa.cli;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.balsa.node.GroupMembers;
import io.balsa.raft.shared.Threads;
import io.balsa.raft.spi.Levels;

/** Waits for the cluster of {@code --join}, on behalf of an empty directory. */
public final class ClusterWait {
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** A cluster stays at level 1 until its last founder has started. */
    private static final int POLLS_AT_LEVEL_1 = 30;

    private ClusterWait() {
    }

    /**
     * Returns the members, however long the cluster takes to start.
     *
     * @param silence what {@code members} throws where no leader answers; anything else, as a refusal, ends the wait
     */
    public static GroupMembers await(Supplier<GroupMembers> members, Class<? extends RuntimeException> silence,
                                     Consumer<String> out) {
        return await(members, silence, out, () -> Threads.pause(PAUSE.toNanos()));
    }

    static GroupMembers await(Supplier<GroupMembers> members, Class<? extends RuntimeException> silence,
                              Consumer<String> out, Runnable pause) {
        String said = "";
        for (int polls = 0;; pause.run()) {
            String why;
            try {
                final GroupMembers group = members.get();
                if (group.level() >= Levels.MEMBERS || ++polls >= POLLS_AT_LEVEL_1) {
                    return group;
                }
                why = "it is at level 1, as until all its founders have started";
            } catch (RuntimeException e) {
                if (!silence.isInstance(e)) {
                    throw e;
                }
                why = String.valueOf(e.getMessage());
            }
            if (!why.equals(said)) {
                said = why;
                out.accept("waiting for the cluster of --join: " + why);
            }
        }
    }
}
