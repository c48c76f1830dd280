package io.balsa.client.internal.caller;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

import io.balsa.aeron.Endpoint;

/** Keeps the ports that any group of one client has learned, and which ports are silent. Any thread. */
final class SharedPorts {
    /** A search connects to each of these ports, and a connection takes buffers. */
    static final int MAX_PORTS = 128;
    /** No request waits for a candidate that was silent within this time. After it, the host may have returned. */
    static final long SILENCE_KEPT_NS = 30_000_000_000L;

    private final LongSupplier clock;
    /** The port that was named last comes last. */
    private final SequencedSet<Endpoint> learned = new LinkedHashSet<>();
    private final Map<Endpoint, Long> silentNs = new ConcurrentHashMap<>();

    SharedPorts(LongSupplier clock) {
        this.clock = clock;
    }

    synchronized void learn(Endpoint port) {
        learned.addLast(port);
        if (learned.size() > MAX_PORTS) {
            learned.removeFirst();
        }
    }

    synchronized List<Endpoint> learned() {
        return List.copyOf(learned);
    }

    void onHeard(Endpoint port) {
        silentNs.remove(port);
    }

    void onSilent(Endpoint port) {
        if (silentNs.put(port, clock.getAsLong()) == null) {
            silentNs.keySet().removeIf(other -> !isSilent(other));
        }
    }

    boolean isSilent(Endpoint port) {
        final Long thenNs = silentNs.get(port);
        return thenNs != null && clock.getAsLong() - thenNs < SILENCE_KEPT_NS;
    }
}
