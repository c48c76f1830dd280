package io.balsa.kv.cli;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.gson.JsonObject;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;

/** Finds out whether a cluster serves. */
final class ClusterProbe {
    private static final byte[] ANY_KEY = {};

    /** Who leads, and since which term. */
    record Leader(long id, long term) {
    }

    private final List<String> addresses;
    private final Duration timeout;
    private final Credentials credentials;

    ClusterProbe(ClusterLayout layout, Duration timeout, Credentials credentials) {
        this.addresses = IntStream.range(0, layout.nodes()).mapToObj(layout::respAddress).toList();
        this.timeout = timeout;
        this.credentials = credentials;
    }

    /** Reads through the cluster, then asks who answered: a leader that cannot serve reads is none yet. */
    Optional<Leader> askForLeader() throws InterruptedException {
        try (KvClient client = KvClient.connect(addresses, timeout, credentials)) {
            client.exists(ANY_KEY);
        } catch (final KvException.Refused e) {
            throw new UsageException("the nodes cannot let each other in; a store with users needs "
                + "--cluster-key-file, and a certificate must name 127.0.0.1: " + e.getMessage());
        } catch (final KvException e) {
            return Optional.empty();
        }
        return NodeStatus.ask(addresses, timeout, credentials).stream()
            .flatMap(ClusterProbe::leaderIn)
            .max(Comparator.comparingLong(Leader::term));
    }

    private static Stream<Leader> leaderIn(NodeStatus status) {
        if (status instanceof NodeStatus.Answered answered) {
            final JsonObject node = answered.fields();
            if (node.get("role").getAsString().equals("leader")) {
                return Stream.of(new Leader(node.get("id").getAsLong(), node.get("term").getAsLong()));
            }
        }
        return Stream.empty();
    }
}
