package io.balsa.client.internal.caller;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

import io.balsa.aeron.Endpoint;
import io.balsa.client.internal.message.PortAnswer;
import io.balsa.client.internal.message.PortList;
import io.balsa.client.internal.message.Result;
import io.balsa.client.shared.Failover;

/** Keeps the ports that a client knows, and chooses the one to ask first: the leader's, where it answers. */
final class KnownPorts {
    /** A port that was silent is left out of the rotation for so many election timeouts: an election takes as long. */
    private static final int SKIPPED = 2;
    /** A port counts as awake for so many election timeouts after an answer. */
    private static final int AWAKE = 4;
    /** While another member serves, a port that disappointed is tried again after so many election timeouts. */
    private static final int AVOIDED = 100;

    private final PortAddresses addresses;
    private final SharedPorts shared;
    private final Map<Endpoint, Long> heardNs = new HashMap<>();
    private final Map<Endpoint, Long> silentNs = new HashMap<>();
    private final Map<Endpoint, Long> followedNs = new HashMap<>();
    private final Map<Endpoint, Long> closedNs = new HashMap<>();
    /** When each port was first asked in vain by a call that ended before its turn did. */
    private final Map<Endpoint, Long> unansweredNs = new HashMap<>();
    private final Comparator<Endpoint> bySilence = Comparator.comparingLong(port -> silentNs.getOrDefault(port, -1L));
    private List<Endpoint> ports;
    private long resolvedNs;
    /** The first port that has answered since all were silent. */
    private Optional<Endpoint> proven = Optional.empty();
    private Endpoint preferred;
    private long timeoutNs = PortAnswer.DEFAULT_TIMEOUT_NS;

    KnownPorts(PortAddresses addresses, SharedPorts shared) {
        this.addresses = addresses;
        this.shared = shared;
        ports = addresses.resolve(proven);
        preferred = ports.stream().filter(port -> !shared.isSilent(port)).findFirst().orElse(ports.getFirst());
    }

    Endpoint preferred() {
        return preferred;
    }

    List<Endpoint> all() {
        return ports;
    }

    /** Returns the ports that only other groups of the client know. */
    List<Endpoint> candidates() {
        return addresses.unknownAmong(shared.learned());
    }

    /** Adds a candidate that has answered for the group, and prefers it to the ports that have failed. */
    void onFound(Endpoint port, long nowNs) {
        addresses.onFound(port);
        resolve(nowNs);
        prefer(port);
    }

    void prefer(Endpoint port) {
        preferred = leastSilent(addresses.askedAs(port));
    }

    /** As {@link PortAddresses#shouldServe}. */
    boolean shouldServe(Endpoint port) {
        return addresses.shouldServe(port);
    }

    /** As {@link PortAddresses#isAdvertised}. */
    boolean isAdvertised(Endpoint port) {
        return addresses.isAdvertised(port);
    }

    /** As {@link PortAddresses#clusterOf}. */
    OptionalLong clusterOf(Endpoint port) {
        return addresses.clusterOf(port);
    }

    /** As {@link PortAddresses#lastList}. */
    PortList lastList() {
        return addresses.lastList();
    }

    long electionTimeoutNs() {
        return timeoutNs;
    }

    /** Returns the ports that a request may go to after {@code last}, and that one. */
    List<Endpoint> rotation(Endpoint last, long nowNs) {
        if (nowNs - resolvedNs >= Failover.PAUSE_NS) {
            resolve(nowNs);
        }
        final List<Endpoint> awake =
            ports.stream().filter(port -> port.equals(last) || !isRecent(silentNs, port, SKIPPED, nowNs)).toList();
        return awake.size() > 1 ? awake : ports;
    }

    /** Any answer has come from this port. */
    void onHeard(Endpoint port, long nowNs) {
        if (hasJustClosed(port, nowNs)) {
            return;
        }
        if (proven.isEmpty()) {
            proven = Optional.of(port);
            resolve(nowNs);
        }
        heardNs.put(port, nowNs);
        silentNs.remove(port);
        unansweredNs.remove(port);
        shared.onHeard(port);
    }

    /** A port says that it closes. Returns another that is worth a try at once. */
    Optional<Endpoint> onClosing(Endpoint port, long nowNs) {
        final List<Endpoint> turns = rotation(port, nowNs);
        closedNs.put(port, nowNs);
        shared.onSilent(port);
        silentNs.put(port, nowNs);
        if (port.equals(preferred)) {
            preferred = leastSilent(turns);
        }
        return Optional.of(preferred).filter(next -> !isRecent(silentNs, next, SKIPPED, nowNs));
    }

    /** The last answers of a port may follow its word that it closes. */
    private boolean hasJustClosed(Endpoint port, long nowNs) {
        return isRecent(closedNs, port, 1, nowNs);
    }

    /** Returns whether this port has answered anything of late, and has not fallen silent since. */
    boolean isAwake(Endpoint port, long nowNs) {
        return isRecent(heardNs, port, AWAKE, nowNs) && !silentNs.containsKey(port);
    }

    boolean isSilent(Endpoint port) {
        return silentNs.containsKey(port);
    }

    /** A request leaves the port that it was sent to at {@code sentNs} for another. */
    void onLeft(Endpoint port, long sentNs, Endpoint next, long nowNs) {
        final Long heard = heardNs.get(port);
        if (heard == null || heard - sentNs < 0) {
            silentNs.put(port, nowNs);
            shared.onSilent(port);
            if (port.equals(preferred)) {
                preferred = next;
            }
            if (silentNs.keySet().containsAll(ports)) {
                proven = Optional.empty();
            }
        }
    }

    /** Adds up the silence that calls meet whose timeouts are shorter than a turn, or they would all ask one port. */
    void onTurnCutShort(Endpoint port, long sentNs, long nowNs) {
        final long sinceNs = unansweredNs.merge(port, sentNs, Math::min);
        if (nowNs - sinceNs >= timeoutNs) {
            unansweredNs.remove(port);
            final List<Endpoint> turns = rotation(port, nowNs);
            onLeft(port, sinceNs, turns.get((turns.indexOf(port) + 1) % turns.size()), nowNs);
        }
    }

    /** Takes the election timeout from an answer of a member. */
    void learnTimeout(PortAnswer answer) {
        timeoutNs = answer.electionTimeoutMs() * 1_000_000L;
    }

    /** A member of the client's group has answered. Returns the leader's port, if that is worth a try. */
    Optional<Endpoint> onMember(Endpoint port, PortAnswer answer, long nowNs) {
        if (answer.ports().isPresent()) {
            answer.ports().ports().forEach(shared::learn);
            addresses.learn(answer.ports(), answer.clusterId(), answer.role() == PortAnswer.Role.LEADS);
            resolve(nowNs);
        }
        final boolean isDone = answer.result().status() == Result.Status.DONE && !hasJustClosed(port, nowNs);
        if (answer.role() != PortAnswer.Role.FOLLOWS) {
            preferred = isDone ? leastSilent(addresses.askedAs(port)) : preferred;
            return Optional.empty();
        }
        final Optional<Endpoint> leader =
            PortList.address(answer.leader()).map(named -> learn(named, answer.clusterId(), nowNs));
        if (isDone) {
            followedNs.put(port, nowNs);
            preferred = (leader.isPresent() ? leader.stream()
                : ports.stream().filter(other -> !isRecent(followedNs, other, AVOIDED, nowNs)))
                .filter(other -> !isRecent(silentNs, other, AVOIDED, nowNs)).findFirst().orElse(port);
        }
        return leader.filter(other -> !isRecent(silentNs, other, SKIPPED, nowNs));
    }

    private Endpoint learn(Endpoint leader, long clusterId, long nowNs) {
        if (addresses.learn(leader, clusterId)) {
            shared.learn(leader);
            resolve(nowNs);
        }
        return leastSilent(addresses.askedAs(leader));
    }

    /** Returns the first port that is not silent, or else the one whose silence is longest ago. */
    private Endpoint leastSilent(List<Endpoint> some) {
        return Collections.min(some, bySilence);
    }

    private void resolve(long nowNs) {
        final List<Endpoint> before = ports;
        ports = addresses.resolve(proven);
        resolvedNs = nowNs;
        if (!ports.equals(before)) {
            List.of(heardNs, silentNs, followedNs, closedNs, unansweredNs)
                .forEach(times -> times.keySet().retainAll(ports));
        }
    }

    private boolean isRecent(Map<Endpoint, Long> times, Endpoint port, int timeouts, long nowNs) {
        final Long thenNs = times.get(port);
        return thenNs != null && nowNs - thenNs < timeouts * timeoutNs;
    }
}
