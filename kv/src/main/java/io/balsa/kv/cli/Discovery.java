package io.balsa.kv.cli;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import io.balsa.admin.NodeStatus;
import io.balsa.kv.KvException;
import io.balsa.kv.KvNode.Options;
import io.balsa.kv.resp.HostPort;
import io.balsa.mmap.MmapStorage;
import io.balsa.raft.shared.Causes;
import io.balsa.raft.shared.Threads;

/**
 * Decides what an empty directory is: that of a member whose disk was lost, or that of a founder. Silent peers prove
 * neither, so the node waits until a peer shows a log or the operator sets the {@link FoundingMarker}.
 */
final class Discovery {
    static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final List<String> peers;
    private final UnaryOperator<String> statusAt;
    private final Consumer<String> out;
    private final Set<String> said = new HashSet<>();
    /** Stays set when the peer falls silent. */
    private boolean hasSeenLog;
    /** The peers whose last answer was a refusal, such as of a wrong key. Each may hold a log. */
    private final Set<String> refusing = new HashSet<>();
    /** Describes each cluster that has a place for the node, by id. It stays here when its peers fall silent. */
    private final Map<String, String> offers = new LinkedHashMap<>();

    /** Takes the client addresses of the members, and a function that asks one for its status as JSON. */
    Discovery(List<String> peers, UnaryOperator<String> statusAt, Consumer<String> out) {
        peers.forEach(HostPort::parse);
        this.peers = peers;
        this.statusAt = statusAt;
        this.out = out;
    }

    /** Returns the options to start with, once they are known. Until then it holds the {@link WaitingLock}. */
    Options await(Options options) {
        try (WaitingLock lock = new WaitingLock(options.dir())) {
            for (boolean hasWaited = false;; hasWaited = true) {
                if (!peers.isEmpty() && isUndecided(options)) {
                    hold(lock, options);
                }
                final Optional<Options> decided = decide(options);
                if (decided.isPresent() && hasWaited && isHalfRestored(options.dir())) {
                    sayOnce("node " + options.id() + " waits for the restore into " + options.dir()
                        + "; if that was interrupted, repeat it");
                } else if (decided.isPresent()) {
                    return decided.get();
                }
                Threads.pause(PAUSE.toNanos());
            }
        }
    }

    /** A restore moves its files out of a folder named {@code *.restoring} one by one, and the vote last. */
    private static boolean isHalfRestored(Path dir) {
        if (MmapStorage.isEmpty(dir) || MmapStorage.isFormatted(dir)) {
            return false;
        }
        try (DirectoryStream<Path> unfinished = Files.newDirectoryStream(dir, "*.restoring")) {
            return unfinished.iterator().hasNext();
        } catch (final IOException unreadable) {
            return false; // the start reports a directory that it cannot use
        }
    }

    /** A failure does not end the wait, since the directory may become writable before the node needs it. */
    private void hold(WaitingLock lock, Options options) {
        try {
            lock.hold();
        } catch (final IOException e) {
            sayOnce("warning: directory " + options.dir() + " cannot be written (" + Causes.of(e)
                + "); check its path and rights");
        }
    }

    /** A node that is no member has nothing to wait for: its start refuses it. */
    private static boolean isUndecided(Options options) {
        return MmapStorage.isEmpty(options.dir()) && !options.joining() && options.members().containsKey(options.id());
    }

    Optional<Options> decide(Options options) {
        if (!isUndecided(options)) {
            return Optional.of(options);
        }
        final Map<String, NodeStatus> fitting = new LinkedHashMap<>();
        for (final String peer : peers) {
            final Optional<NodeStatus> status = ask(peer).filter(its -> its.lastIndex() > 0);
            if (status.isPresent()) {
                hasSeenLog = true;
                new FoundingMarker(options.dir()).clear(); // or a restart beside silent peers would found a cluster
            }
            status.filter(its -> hasPlace(options, peer, its)).ifPresent(its -> fitting.put(peer, its));
        }
        fitting.forEach((peer, its) -> offers.putIfAbsent(its.clusterId(), its.clusterId() + " at " + peer));
        if (offers.size() > 1) {
            sayOnce("node " + options.id() + " waits, since it fits the clusters "
                + String.join(" and ", offers.values()) + ": restart it with --cluster-id, or correct --discover");
            return Optional.empty();
        }
        if (!fitting.isEmpty()) {
            return fitting.entrySet().stream().findFirst().map(at -> rebuilt(options, at.getKey(), at.getValue()));
        }
        final boolean mayHaveHistory = hasSeenLog || !refusing.isEmpty() || options.rebuild();
        if (!mayHaveHistory && (options.bootstrap() || new FoundingMarker(options.dir()).isSet())) {
            return Optional.of(options.withBootstrap(true));
        }
        if (peers.isEmpty()) {
            return Optional.of(options);
        }
        sayOnce("directory " + options.dir() + " is empty: node " + options.id() + " waits for a member with its log"
            + (mayHaveHistory ? ""
                : ". If the whole cluster is new, run 'balsa init " + options.dir() + "' at each node"));
        return Optional.empty();
    }

    private Optional<NodeStatus> ask(String peer) {
        try {
            final String status = statusAt.apply(peer);
            refusing.remove(peer);
            return Optional.of(NodeStatus.parse(status));
        } catch (final KvException e) {
            if (e instanceof KvException.Refused) {
                refusing.add(peer);
            }
            sayOnce("looking for the cluster: " + e.getMessage());
            return Optional.empty();
        }
    }

    private boolean hasPlace(Options options, String peer, NodeStatus status) {
        final String cluster = status.clusterId();
        final long clusterId = Long.parseUnsignedLong(cluster, 16);
        if (options.clusterId().orElse(clusterId) != clusterId
            || status.peers().stream().noneMatch(member -> member.id() == options.id())) {
            sayOnce("cluster " + cluster + " at " + peer + " has no place for node " + options.id()
                + ": check --discover, --id and --cluster-id, or add the node with --join");
            return false;
        }
        return true;
    }

    private Options rebuilt(Options options, String peer, NodeStatus status) {
        final String cluster = status.clusterId();
        out.accept("directory " + options.dir() + " is empty and " + peer + " holds the log of cluster " + cluster
            + ": node " + options.id() + " is rebuilt from the others");
        return options.withBootstrap(false).withRebuild(true).withClusterId(Long.parseUnsignedLong(cluster, 16))
            .withDurability(status.durability());
    }

    private void sayOnce(String line) {
        if (said.add(line)) {
            out.accept(line);
        }
    }
}
