package io.balsa.typed;

import static io.balsa.harness.Poll.PATIENCE;

import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;

import io.balsa.harness.Poll;
import io.balsa.node.LocalGroup;
import io.balsa.raft.RaftConfig;

/** Sets up groups whose leader changes only by a hand-over, also when the JVM pauses for seconds. */
final class SteadyLeader {
    /** Lost messages are sent again after an election timeout, so several must fit into one wait. */
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(15);

    private SteadyLeader() {
    }

    /** Lets member 0 win the first election soon. It never steps down, and the others are slow to campaign. */
    static void timeouts(RaftConfig.Builder raft) {
        raft.heartbeatInterval(Duration.ofMillis(50));
        if (raft.build().nodeId() == 0) {
            raft.electionTimeout(Duration.ofMillis(300)).checkQuorum(false);
        } else {
            raft.electionTimeout(LONG_TIMEOUT);
        }
    }

    /** Starts three members. Member 1 leads, since the steps of a change or a stop also have an election timeout. */
    static <C, R> LocalGroup<TypedNode<C, R>> start(Path dir, LocalGroup.Starter<TypedNode<C, R>> starter) {
        final LocalGroup<TypedNode<C, R>> group =
            LocalGroup.start(3, dir, member -> starter.start(member.raft(SteadyLeader::timeouts)));
        try {
            Poll.await("member 1 leads", () -> {
                group.leader().raft().handOver(OptionalInt.of(1), PATIENCE);
                return group.leaderId() == 1;
            });
            return group;
        } catch (RuntimeException | Error e) {
            group.close();
            throw e;
        }
    }
}
