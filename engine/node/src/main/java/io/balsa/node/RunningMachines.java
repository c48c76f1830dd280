package io.balsa.node;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;

import io.balsa.raft.RaftNode;
import io.balsa.raft.shared.WrapsMachine;
import io.balsa.raft.spi.StateMachine;
import org.jspecify.annotations.NullMarked;

/** Keeps a replay or rescue away from the state machine of a running member, whose state it would overwrite. */
@NullMarked
final class RunningMachines {
    /** Both sides are weak, since a machine may refer to its node. */
    private static final Map<RaftNode<?>, WeakReference<Object>> STARTED = new WeakHashMap<>();

    private RunningMachines() {
    }

    static synchronized void add(RaftNode<?> node, StateMachine<?> machine) {
        STARTED.put(node, new WeakReference<>(WrapsMachine.innermost(machine)));
    }

    /** Throws {@code IllegalArgumentException} if a member that has not ended runs {@code machine}. */
    static synchronized void refuse(StateMachine<?> machine) {
        final Object own = WrapsMachine.innermost(machine);
        STARTED.forEach((node, used) -> {
            if (used.refersTo(own) && !node.ended().isDone()) {
                throw new IllegalArgumentException("member " + node.name() + " runs this " + own.getClass().getName()
                    + ", and would lose its state; give a new instance");
            }
        });
    }
}
