package io.balsa.raft.shared;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

import org.jspecify.annotations.NullMarked;

/**
 * Tells the monitors of a client port's nodes that the port has failed, although a program starts the two apart. It
 * keeps neither the port nor a node in memory. Any thread may call it.
 */
@NullMarked
public final class PortHealth {
    private static final Map<Object, Set<PortHealth>> BY_NODE = new WeakHashMap<>();

    private volatile boolean hasFailed;

    /** Marks the handler of a port, whose link then reports its failure. */
    public interface Owner {
        PortHealth health();
    }

    /** Returns whether a port of this node has failed, and has not been closed since. */
    public static boolean hasFailedFor(Object node) {
        synchronized (BY_NODE) {
            return BY_NODE.getOrDefault(node, Set.of()).stream().anyMatch(port -> port.hasFailed);
        }
    }

    public void onServing(Object node) {
        synchronized (BY_NODE) {
            BY_NODE.computeIfAbsent(node, any -> new HashSet<>()).add(this);
        }
    }

    /** Notes the failure without allocating. */
    public void onFailure() {
        hasFailed = true;
    }

    public void onClosed() {
        synchronized (BY_NODE) {
            BY_NODE.values().forEach(ports -> ports.remove(this));
        }
    }
}
