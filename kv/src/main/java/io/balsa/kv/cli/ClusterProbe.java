package io.balsa.kv.cli;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;
import io.balsa.cli.UsageException;
import io.balsa.kv.Credentials;
import io.balsa.kv.KvClient;
import io.balsa.kv.KvException;
import io.balsa.raft.spi.Levels;

/** Finds out whether a cluster serves. */
final class ClusterProbe {
    private static final byte[] ANY_KEY = {};

    /** Who leads, since which term, and whether the cluster has committed a level above the first. */
    record Leader(long id, long term, boolean isRaised) {
        static Leader of(NodeStatus node) {
            return new Leader(node.id(), node.term(),
                node.level() > Levels.FIRST && node.commitIndex() >= node.membersIndex());
        }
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
        return StatusAnswer.statuses(StatusRequests.ask(addresses, timeout, credentials)).stream()
            .filter(NodeStatus::leads).map(Leader::of)
            .max(Comparator.comparingLong(Leader::term));
    }
}
