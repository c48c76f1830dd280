package io.balsa.raft.shared;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Gives Balsa's other modules those calls of a member that are no part of the API. {@code RaftNode} and
 * {@code RaftAgent} provide them when their classes are initialised, which precedes any instance. Both depend on this
 * package, so the parameters cannot name them.
 */
public final class MemberAccess {
    private static volatile BiPredicate<Object, Duration> stopPreparation;
    private static volatile ToLongFunction<Object> replayCount;
    private static volatile Function<Object, Optional<String>> difference;

    private MemberAccess() {
    }

    public static void provideStopPreparation(BiPredicate<Object, Duration> call) {
        stopPreparation = call;
    }

    public static void provideReplayCount(ToLongFunction<Object> call) {
        replayCount = call;
    }

    public static void provideStateDifference(Function<Object, Optional<String>> call) {
        difference = call;
    }

    /**
     * Does what {@code RaftNode.stop} does before it refuses commands, and leaves a part of {@code timeout} for the
     * rest. The caller must then close the node. Returns whether the log was long; otherwise nothing was done.
     */
    public static boolean prepareStop(Object raftNode, Duration timeout) {
        return stopPreparation.test(raftNode, timeout);
    }

    /** Returns how many commands an agent has applied from the log that it started with. Its loop calls this. */
    public static long replayedCommands(Object raftAgent) {
        return replayCount.applyAsLong(raftAgent);
    }

    /** Returns what a node's metrics would have as {@code stateDifference}, for an agent. Its loop calls this. */
    public static Optional<String> stateDifference(Object raftAgent) {
        return difference.apply(raftAgent);
    }
}
