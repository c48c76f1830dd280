package io.balsa.client.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.balsa.aeron.Endpoint;

/** Keeps the ports that a client knows, and chooses the one to ask first: the leader's, where it answers. */
final class KnownPorts {
    /** The default of a member, which holds until an answer tells. */
    static final long DEFAULT_TIMEOUT_NS = 300_000_000;

    /** So many ports are learned from answers, beside those that the client was given. */
    private static final int MOST_LEARNED = 63;
    /** A port that was silent is left out of the rotation for so many election timeouts: an election takes as long. */
    private static final int SKIPPED = 2;
    /** A port counts as awake for so many election timeouts after an answer. */
    private static final int AWAKE = 4;
    /** While another member serves, a port that disappointed is tried again after so many election timeouts. */
    private static final int AVOIDED = 100;

    private final List<Endpoint> ports;
    private final int given;
    private final Map<Endpoint, Long> heardNs = new HashMap<>();
    private final Map<Endpoint, Long> silentNs = new HashMap<>();
    private final Map<Endpoint, Long> followedNs = new HashMap<>();
    private Endpoint preferred;
    private long timeoutNs = DEFAULT_TIMEOUT_NS;

    KnownPorts(List<Endpoint> addresses) {
        ports = new ArrayList<>(addresses.stream().distinct().toList());
        given = ports.size();
        preferred = ports.getFirst();
    }

    Endpoint preferred() {
        return preferred;
    }

    List<Endpoint> all() {
        return ports;
    }

    long electionTimeoutNs() {
        return timeoutNs;
    }

    /** Returns the ports that a request may go to after {@code last}, and that one. */
    List<Endpoint> rotation(Endpoint last, long nowNs) {
        final List<Endpoint> awake =
            ports.stream().filter(port -> port.equals(last) || !isRecent(silentNs, port, SKIPPED, nowNs)).toList();
        return awake.size() > 1 ? awake : ports;
    }

    /** Any answer has come from this port. */
    void onHeard(Endpoint port, long nowNs) {
        heardNs.put(port, nowNs);
        silentNs.remove(port);
    }

    /** Returns whether this port has answered anything of late, and has not fallen silent since. */
    boolean isAwake(Endpoint port, long nowNs) {
        return isRecent(heardNs, port, AWAKE, nowNs) && !silentNs.containsKey(port);
    }

    /** A request leaves the port that it was sent to at {@code sentNs} for another. */
    void onLeft(Endpoint port, long sentNs, Endpoint next, long nowNs) {
        final Long heard = heardNs.get(port);
        if (heard == null || heard - sentNs < 0) {
            silentNs.put(port, nowNs);
            if (port.equals(preferred)) {
                preferred = next;
            }
        }
    }

    /** Takes the election timeout from an answer of a member. */
    void learnTimeout(PortAnswer answer) {
        timeoutNs = answer.electionTimeoutMs() * 1_000_000L;
    }

    /** A member of the client's group has answered. Returns the leader's port, if that is worth a try. */
    Optional<Endpoint> onMember(Endpoint port, PortAnswer answer, long nowNs) {
        final boolean isDone = answer.result().status() == Result.Status.DONE;
        if (answer.role() != PortAnswer.Role.FOLLOWS) {
            preferred = isDone ? port : preferred;
            return Optional.empty();
        }
        final Optional<Endpoint> leader = learn(answer.leader());
        if (isDone) {
            followedNs.put(port, nowNs);
            preferred = (leader.isPresent() ? leader.stream()
                : ports.stream().filter(other -> !isRecent(followedNs, other, AVOIDED, nowNs)))
                .filter(other -> !isRecent(silentNs, other, AVOIDED, nowNs)).findFirst().orElse(port);
        }
        return leader.filter(other -> !isRecent(silentNs, other, SKIPPED, nowNs));
    }

    private Optional<Endpoint> learn(String address) {
        if (address.isEmpty()) {
            return Optional.empty();
        }
        final Endpoint port;
        try {
            port = Endpoint.parse(address);
        } catch (IllegalArgumentException noAddress) { // the leader advertises something else
            return Optional.empty();
        }
        if (!ports.contains(port)) {
            if (ports.size() == given + MOST_LEARNED) {
                final Endpoint oldest = ports.remove(given);
                List.of(heardNs, silentNs, followedNs).forEach(times -> times.remove(oldest));
            }
            ports.add(port);
        }
        return Optional.of(port);
    }

    private boolean isRecent(Map<Endpoint, Long> times, Endpoint port, int timeouts, long nowNs) {
        final Long thenNs = times.get(port);
        return thenNs != null && nowNs - thenNs < timeouts * timeoutNs;
    }
}
