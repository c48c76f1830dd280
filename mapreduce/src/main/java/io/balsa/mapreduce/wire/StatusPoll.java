package io.balsa.mapreduce.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.shared.RequestLink;

/** Asks coordinators for their status, all at once, and also the members that their answers name. For one use. */
final class StatusPoll {
    static final byte[] STATUS = GroupMessages.encode(List.of(GroupMessages.GROUP, GroupMessages.STATUS));
    /** What the others get once each cluster's leader, and all that it hears, have answered. */
    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Replaces the grace for an address that no answer names, since it may belong to a second cluster. */
    private static final long STRANGER_GRACE_NS = TimeUnit.SECONDS.toNanos(2);

    private final RequestLink link;
    private final Duration timeout;
    private final KnownCoordinators known;
    /** The cluster of the addresses that were learned before this poll; empty if it is unknown. */
    private final String learnedIn;
    private final List<StatusAnswer> foreign = new ArrayList<>();
    private final BlockingQueue<Map.Entry<Endpoint, String>> arrivals = new LinkedBlockingQueue<>();
    private final Set<Endpoint> asked = new HashSet<>();
    private final Set<Endpoint> silent = new LinkedHashSet<>();
    private final Map<Endpoint, Identity> named = new HashMap<>();
    /** By identity, since a coordinator may be known by two addresses. */
    private final SortedMap<Identity, StatusAnswer> answers =
        new TreeMap<>(Comparator.comparing(Identity::cluster).thenComparingInt(Identity::node));

    private record Identity(String cluster, int node) {
        static Identity inClusterOf(NodeStatus member, int node) {
            return new Identity(Objects.requireNonNullElse(member.clusterId(), ""), node);
        }
    }

    StatusPoll(RequestLink link, Duration timeout, KnownCoordinators known, OptionalLong learnedIn) {
        this.link = link;
        this.timeout = timeout;
        this.known = known;
        this.learnedIn = learnedIn.isPresent() ? Long.toHexString(learnedIn.getAsLong()) : "";
    }

    /** Returns the answers in the order of ids, and then the addresses that gave none. */
    List<StatusAnswer> of(KnownCoordinators.Resolved addresses) throws InterruptedException {
        addresses.usual().forEach(this::ask);
        addresses.spare().forEach(this::send);
        final long endNs = System.nanoTime() + timeout.toNanos();
        long deadlineNs = endNs;
        while (!silent.isEmpty()) {
            final Map.Entry<Endpoint, String> arrival =
                arrivals.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (arrival == null) {
                break;
            }
            take(arrival.getKey(), arrival.getValue());
            final long graceNs = named.keySet().containsAll(silent) ? GRACE_NS : STRANGER_GRACE_NS;
            deadlineNs = isComplete() ? Math.min(deadlineNs, System.nanoTime() + graceNs) : endNs;
        }
        // Behind published ports a coordinator answers at a given address, and is silent at the one that peers name.
        named.forEach((address, member) -> {
            if (answers.containsKey(member) && !known.given().contains(address)) {
                silent.remove(address);
            }
        });
        final List<StatusAnswer> all = new ArrayList<>(answers.values());
        all.addAll(foreign);
        silent.forEach(address -> all
            .add(new StatusAnswer.Unreachable(link.obstacle(address).orElse(address + " does not answer"))));
        return all;
    }

    private void ask(Endpoint address) {
        if (asked.add(address)) {
            silent.add(address);
            send(address);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failure leaves the address silent
    private void send(Endpoint address) {
        link.ask(address, STATUS, timeout)
            .thenAccept(json -> arrivals.add(Map.entry(address, new String(json, UTF_8))));
    }

    private void take(Endpoint address, String json) {
        final NodeStatus node = NodeStatus.parse(json);
        final Identity identity = Identity.inClusterOf(node, node.id());
        final String expected = named.containsKey(address) ? named.get(address).cluster : learnedIn;
        if (!known.isGiven(address) && !expected.isEmpty() && !identity.cluster.isEmpty()
            && !expected.equals(identity.cluster)) {
            silent.remove(address);
            foreign.add(new StatusAnswer.Answered(address.toString(), json)); // a second cluster fails a check
            foreign.add(new StatusAnswer.Unreachable(OtherCluster.describe(address, identity.cluster, expected)));
            return;
        }
        if (silent.remove(address) || !answers.containsKey(identity)) {
            answers.put(identity, new StatusAnswer.Answered(address.toString(), json));
        }
        if (!node.removed()) {
            node.peers().stream().filter(peer -> !peer.resp().isEmpty()).forEach(peer -> learn(node, peer));
        }
    }

    private void learn(NodeStatus node, NodeStatus.Peer peer) {
        final Endpoint address = Endpoint.parse(peer.resp());
        named.put(address, Identity.inClusterOf(node, peer.id()));
        if (!hasAnswered(node, peer)) {
            ask(address);
        }
    }

    private boolean isComplete() {
        final List<NodeStatus> nodes = StatusAnswer.statuses(List.copyOf(answers.values()));
        final List<String> complete = nodes.stream().filter(NodeStatus::leads)
            .filter(node -> node.peers().stream().allMatch(peer -> !peer.connected() || hasAnswered(node, peer)))
            .map(NodeStatus::clusterId).toList();
        return !nodes.isEmpty() && nodes.stream().map(NodeStatus::clusterId).allMatch(complete::contains);
    }

    private boolean hasAnswered(NodeStatus node, NodeStatus.Peer peer) {
        return answers.containsKey(Identity.inClusterOf(node, peer.id()));
    }
}
