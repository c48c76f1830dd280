package io.balsa.kv.server.forward;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.locks.LockSupport;

import io.balsa.kv.resp.HostPort;

/**
 * Limits the TLS handshakes that a node makes at once to forward requests. A handshake costs a young JVM as much as
 * dozens of rounds, so a crowd of clients is served sooner by the connections that come free. For any thread.
 */
final class HandshakePace {
    /** One for each usual sender of the shared routes. */
    static final int MAX_RUNNING = 4;

    private record Turn(HostPort address, long startNs) {
    }

    /** The threads that wait for a connection, the oldest first. The limit on clients bounds them. */
    private final SequencedSet<Thread> waiting = new LinkedHashSet<>();
    private final Map<Thread, Turn> running = new HashMap<>();

    /** Puts {@code thread} in line for {@link #wakeOne}, or keeps its place. It must {@link #leave} in the end. */
    synchronized void join(Thread thread) {
        waiting.add(thread);
    }

    /**
     * Tells whether {@code thread} may begin a handshake, which then counts until it leaves. It counts for
     * {@code ConnectPace.MAX_TURN_NS} at most, since it may hang on a path that works again for new connections.
     */
    synchronized boolean tryBegin(Thread thread, HostPort address, long nowNs) {
        running.values().removeIf(turn -> nowNs - turn.startNs >= ConnectPace.MAX_TURN_NS);
        if (running.values().stream().filter(turn -> turn.address.equals(address)).count() >= MAX_RUNNING) {
            return false;
        }
        waiting.remove(thread);
        running.put(thread, new Turn(address, nowNs));
        return true;
    }

    /** Ends the wait or the handshake of {@code thread}, if it has one. */
    synchronized void leave(Thread thread) {
        waiting.remove(thread);
        if (running.remove(thread) != null) {
            wakeOne();
        }
    }

    /** Wakes the thread that has waited longest, so that it looks for a connection or a turn. */
    synchronized void wakeOne() {
        if (!waiting.isEmpty()) {
            LockSupport.unpark(waiting.removeFirst());
        }
    }
}
