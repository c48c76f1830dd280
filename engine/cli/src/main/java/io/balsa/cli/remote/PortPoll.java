package io.balsa.cli.remote;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import com.google.gson.JsonObject;
import io.balsa.admin.Json;
import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.Endpoint;
import io.balsa.aeron.SealStatus;
import io.balsa.cli.Clusters;
import io.balsa.cli.StatusPoller;
import io.balsa.client.Admin;
import io.balsa.client.AdminException;
import io.balsa.client.BalsaClient;
import io.balsa.client.shared.HostAddresses;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Storage;

/**
 * Asks client ports that may belong to several clusters. A client keeps to the first cluster that it hears and refuses
 * the others, so each of those is asked through a new client on the same link.
 */
final class PortPoll implements AutoCloseable {
    private static final Executor AFTER_HEAD_START = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

    private final BalsaClient client;
    private final String group;
    private final Duration timeout;
    /** {@link BalsaClient#group} returns one client for a name until that is closed. */
    private final Lock newClient = new ReentrantLock();
    private final Set<String> unknownHosts = ConcurrentHashMap.newKeySet();
    private final HostAddresses hosts = new HostAddresses(this::lookUp, Thread::startVirtualThread, System::nanoTime);

    /** Holds a port for each address that the given ports stand for, and the answers in the same order. */
    record Polled(List<String> ports, List<StatusAnswer> answers, Set<String> unknownHosts) {
        /** Returns a line for each port that gave no status, which says why. */
        List<String> failures() {
            final List<String> lines = new ArrayList<>();
            for (int i = 0; i < ports.size(); i++) {
                if (answers.get(i) instanceof StatusAnswer.Unreachable(String reason)) {
                    final String port = ports.get(i);
                    lines.add(port + ": " + (unknownHosts.contains(Endpoint.parse(port).host())
                        ? "the name does not resolve; check --cluster and the name server" : reason));
                }
            }
            return lines;
        }
    }

    /** Owns the client from here on. */
    PortPoll(BalsaClient client, String group, Duration timeout) {
        this.client = client;
        this.group = group;
        this.timeout = timeout;
    }

    Polled statuses(List<String> ports) throws InterruptedException {
        return ask(ports, Optional.empty(), port -> json(status(port)));
    }

    /** Finds the clusters, also with only the right {@code backup}, which shows a cluster id and no status. */
    Clusters clustersForBackup(List<String> ports, Optional<String> at) throws InterruptedException {
        return Clusters.of(ask(ports, at, port -> {
            try {
                return json(status(port));
            } catch (AdminException e) {
                if (!e.isRefusal()) {
                    throw e;
                }
                return Json.write(Map.of("clusterId", Long.toHexString(client.admin().clusterId(port, timeout))));
            }
        }).answers());
    }

    /** Asks the leader that the member at {@code port} follows. */
    StatusAnswer leaderOf(String port) {
        try {
            return new StatusAnswer.Answered(port, json(withNewClient(admin -> {
                admin.status(port, timeout); // binds the client to that member's cluster
                return admin.leaderStatus(timeout);
            })));
        } catch (AdminException e) {
            return new StatusAnswer.Unreachable(e.getMessage());
        }
    }

    <T> T withNewClient(Function<Admin, T> call) {
        newClient.lock();
        try (BalsaClient unbound = client.group(group)) {
            return call.apply(unbound.admin());
        } finally {
            newClient.unlock();
        }
    }

    @Override
    public void close() {
        client.close();
    }

    private RaftStatus status(String port) {
        try {
            return client.admin().status(port, timeout);
        } catch (AdminException e) {
            if (!e.isRefusal()) {
                throw e;
            }
            return withNewClient(admin -> admin.status(port, timeout));
        }
    }

    /** Asks every address of the given ports, and {@code single} as it is written. */
    private Polled ask(List<String> given, Optional<String> single, UnaryOperator<String> json)
        throws InterruptedException {
        final Map<String, CompletableFuture<String>> asked = new ConcurrentHashMap<>();
        final Function<String, CompletableFuture<String>> askOnce = port -> asked.computeIfAbsent(port,
            any -> CompletableFuture.supplyAsync(() -> json.apply(port), Thread::startVirtualThread));
        final NamedPorts named = new NamedPorts(askOnce::apply, AFTER_HEAD_START);
        final List<CompletableFuture<List<String>>> chosen = Stream.concat(
            given.stream().map(port -> addressesOf(Endpoint.parse(port)).thenCompose(all -> named.choose(port, all))),
            single.stream().map(port -> named.choose(port, List.of(Endpoint.parse(port))))).toList();
        final List<String> ports = chosen.stream().flatMap(some -> some.join().stream()).distinct().toList();
        // The poller's own future unwraps what join throws.
        return new Polled(ports,
            new StatusPoller<>(port -> askOnce.apply(port).join(), AdminException.class, AdminException::isRefusal)
                .ask(ports),
            Set.copyOf(unknownHosts));
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        unknownHosts.remove(host);
        try {
            return InetAddress.getAllByName(host);
        } catch (UnknownHostException e) {
            unknownHosts.add(host);
            throw e;
        }
    }

    private CompletableFuture<List<Endpoint>> addressesOf(Endpoint port) {
        return hosts.resolve(port).completeOnTimeout(List.of(port), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A member that the group counts as a voter, and that does not vote, is being rebuilt. */
    private static String json(RaftStatus status) {
        final boolean isVoter =
            status.members().membership().find(status.nodeId()).filter(Membership.Member::votes).isPresent();
        final JsonObject fields = Json.tree(NodeStatus.of(status,
            isVoter ? Storage.Standing.REBUILDING : Storage.Standing.JOINING,
            SealStatus.NONE, NodeStatus.Store.NONE, List.of()));
        final long founding = status.members().membership().founding();
        // The next leader may replace a founding that is not committed.
        if (founding != Membership.NO_FOUNDING && status.members().index() <= status.commitIndex()) {
            fields.addProperty("founding", Long.toHexString(founding));
        }
        if (status.members().membership().version() > 0) {
            fields.addProperty("version", status.members().membership().version());
        }
        return Json.write(fields);
    }
}
