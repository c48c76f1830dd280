package io.balsa.raft.shared.member;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;

import io.balsa.raft.RaftAgent;
import io.balsa.raft.RaftConfig;
import io.balsa.raft.RaftNode;
import io.balsa.raft.internal.NodeRunner;
import io.balsa.raft.internal.Wiring;
import io.balsa.raft.shared.CommandGuard;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reaches the private members of the API's classes that this package needs. Java has no visibility between a package
 * and the world, and a public member would be API.
 */
@NullMarked
@SuppressWarnings("unchecked") // a node or agent has the type argument of its parts
final class Facades {
    private static final MethodHandle NEW_NODE;
    private static final VarHandle RUNNER;
    private static final VarHandle GUARD;
    private static final VarHandle PARTS;
    /** The builder's flag that the distance between snapshots grows with their length. */
    static final VarHandle FOLLOWS_SNAPSHOT_LENGTH;

    static {
        try {
            NEW_NODE = lookupIn(RaftNode.class).findConstructor(RaftNode.class,
                MethodType.methodType(void.class, NodeRunner.class, CommandGuard.class));
            RUNNER = field(RaftNode.class, "runner", NodeRunner.class);
            GUARD = field(RaftNode.class, "guard", CommandGuard.class);
            PARTS = field(RaftAgent.class, "parts", Wiring.class);
            FOLLOWS_SNAPSHOT_LENGTH = field(RaftConfig.Builder.class, "followsSnapshotLength", boolean.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("a member of the engine's API classes is missing", e);
        }
    }

    private Facades() {
    }

    private static MethodHandles.Lookup lookupIn(Class<?> owner) throws IllegalAccessException {
        return MethodHandles.privateLookupIn(owner, MethodHandles.lookup());
    }

    private static VarHandle field(Class<?> owner, String name, Class<?> type) throws ReflectiveOperationException {
        return lookupIn(owner).findVarHandle(owner, name, type);
    }

    static <R extends @Nullable Object> RaftNode<R> newNode(NodeRunner<R> runner, @Nullable CommandGuard guard) {
        try {
            return (RaftNode<R>) NEW_NODE.invokeExact(runner, guard);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError("the constructor declares no exception", e);
        }
    }

    static <R extends @Nullable Object> NodeRunner<R> runnerOf(RaftNode<R> node) {
        return (NodeRunner<R>) RUNNER.get(node);
    }

    static @Nullable CommandGuard guardOf(RaftNode<?> node) {
        return (CommandGuard) GUARD.get(node);
    }

    static <R extends @Nullable Object> Wiring<R> partsOf(RaftAgent<R> agent) {
        return (Wiring<R>) PARTS.get(agent);
    }
}
