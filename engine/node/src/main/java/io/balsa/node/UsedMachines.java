package io.balsa.node;

import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.WrapsMachine;
import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps a replay or rescue away from state machines that are not new. It would overwrite the state of a running member,
 * and without a snapshot to restore it would add its commands to those that a machine has already applied.
 */
@NullMarked
final class UsedMachines {
    /** Both sides are weak, since a machine may refer to its node. */
    private static final Map<RaftNode<?>, WeakReference<Object>> STARTED = new WeakHashMap<>();
    /** A list, since a machine's own {@code hashCode} may follow its state. */
    private static final List<WeakReference<Object>> USED = new ArrayList<>();

    private UsedMachines() {
    }

    static synchronized void add(RaftNode<?> node, StateMachine<?> machine) {
        STARTED.put(node, new WeakReference<>(WrapsMachine.innermost(machine)));
        add(machine);
    }

    /** Notes that {@code machine} may hold more than its first state. */
    static synchronized void add(StateMachine<?> machine) {
        final Object own = WrapsMachine.innermost(machine);
        USED.removeIf(used -> used.refersTo(null) || used.refersTo(own));
        USED.add(new WeakReference<>(own));
    }

    /** Throws {@code IllegalArgumentException} if a member or a replay has used {@code machine}. */
    static synchronized void refuseUsed(StateMachine<?> machine, Path directory) {
        final Object own = WrapsMachine.innermost(machine);
        // A lambda that captures nothing has no state, and its place in the code never gives a new instance.
        final boolean isStateless = own.getClass().isHidden() && own.getClass().getDeclaredFields().length == 0;
        if (!isStateless && USED.stream().anyMatch(used -> used.refersTo(own))) {
            throw new IllegalArgumentException("this " + own.getClass().getName() + " was used before, and no snapshot"
                + " in " + directory + " replaces its state before entry 1; give a new instance");
        }
    }

    /** Throws {@code IllegalArgumentException} if a member that has not ended runs {@code machine}. */
    static synchronized void refuseRunning(StateMachine<?> machine) {
        final Object own = WrapsMachine.innermost(machine);
        STARTED.forEach((node, used) -> {
            if (used.refersTo(own) && !node.ended().isDone()) {
                throw new IllegalArgumentException("member " + node.name() + " runs this " + own.getClass().getName()
                    + ", and would lose its state; give a new instance");
            }
        });
    }
}
