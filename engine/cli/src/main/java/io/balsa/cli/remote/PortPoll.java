package io.balsa.cli.remote;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.UnaryOperator;

import com.google.gson.JsonObject;
import io.balsa.admin.Json;
import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.aeron.SealStatus;
import io.balsa.cli.Clusters;
import io.balsa.cli.StatusPoller;
import io.balsa.client.Admin;
import io.balsa.client.AdminException;
import io.balsa.client.BalsaClient;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.spi.Membership;
import io.balsa.raft.spi.Storage;

/**
 * Asks client ports that may belong to several clusters. A client keeps to the first cluster that it hears and refuses
 * the others, so each of those is asked through a new client on the same link.
 */
final class PortPoll implements AutoCloseable {
    private final BalsaClient client;
    private final String group;
    private final Duration timeout;
    /** {@link BalsaClient#group} returns one client for a name until that is closed. */
    private final Lock newClient = new ReentrantLock();

    /** Owns the client from here on. */
    PortPoll(BalsaClient client, String group, Duration timeout) {
        this.client = client;
        this.group = group;
        this.timeout = timeout;
    }

    List<StatusAnswer> statuses(List<String> ports) throws InterruptedException {
        return ask(ports, port -> json(status(port)));
    }

    /** Finds the clusters, also with only the right {@code backup}, which shows a cluster id and no status. */
    Clusters clustersForBackup(List<String> ports) throws InterruptedException {
        return Clusters.of(ask(ports, port -> {
            try {
                return json(status(port));
            } catch (AdminException e) {
                if (!e.isRefusal()) {
                    throw e;
                }
                return Json.write(Map.of("clusterId", Long.toHexString(client.admin().clusterId(port, timeout))));
            }
        }));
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

    private static List<StatusAnswer> ask(List<String> ports, UnaryOperator<String> json) throws InterruptedException {
        return new StatusPoller<>(json, AdminException.class, AdminException::isRefusal).ask(ports);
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
        return Json.write(fields);
    }
}
