package io.balsa.mapreduce.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.RequestLink;

/** Asks coordinators for their status, all at once, and also the members that their answers name. For one use. */
final class StatusPoll {
    private static final byte[] STATUS = GroupMessages.encode(List.of(GroupMessages.GROUP, GroupMessages.STATUS));
    /** What the others get once the leader, and all that it hears, have answered. */
    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final RequestLink link;
    private final Duration timeout;
    private final BlockingQueue<Map.Entry<Endpoint, String>> arrivals = new LinkedBlockingQueue<>();
    private final Set<Endpoint> asked = new HashSet<>();
    private final Set<Endpoint> silent = new LinkedHashSet<>();
    /** By id, since a coordinator may be known by two addresses. */
    private final SortedMap<Integer, StatusAnswer> answers = new TreeMap<>();

    StatusPoll(RequestLink link, Duration timeout) {
        this.link = link;
        this.timeout = timeout;
    }

    /** Returns the answers in the order of ids, and then the addresses that gave none. */
    List<StatusAnswer> of(List<Endpoint> addresses) throws InterruptedException {
        addresses.forEach(this::ask);
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (!silent.isEmpty()) {
            final Map.Entry<Endpoint, String> arrival =
                arrivals.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (arrival == null) {
                break;
            }
            take(arrival.getKey(), arrival.getValue());
            if (isComplete()) {
                deadlineNs = Math.min(deadlineNs, System.nanoTime() + GRACE_NS);
            }
        }
        final List<StatusAnswer> all = new ArrayList<>(answers.values());
        silent.forEach(address -> all
            .add(new StatusAnswer.Unreachable(link.obstacle(address).orElse(address + " does not answer"))));
        return all;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failure leaves the address silent
    private void ask(Endpoint address) {
        if (asked.add(address)) {
            silent.add(address);
            link.ask(address, STATUS, timeout)
                .thenAccept(json -> arrivals.add(Map.entry(address, new String(json, UTF_8))));
        }
    }

    private void take(Endpoint address, String json) {
        final NodeStatus node = NodeStatus.parse(json);
        silent.remove(address);
        answers.put(node.id(), new StatusAnswer.Answered(json));
        if (!node.removed()) {
            node.peers().stream().filter(peer -> !peer.resp().isEmpty() && !answers.containsKey(peer.id()))
                .forEach(peer -> ask(Endpoint.parse(peer.resp())));
        }
    }

    private boolean isComplete() {
        return answers.values().stream().flatMap(answer -> answer.status().stream()).anyMatch(node -> node.leads()
            && node.peers().stream().allMatch(peer -> !peer.connected() || answers.containsKey(peer.id())));
    }
}
