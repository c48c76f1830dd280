package io.balsa.cli;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

import io.balsa.admin.StatusAnswer;
import io.balsa.client.AdminException;
import io.balsa.raft.spi.RaftException;
import picocli.CommandLine.Option;

/** Selects one cluster where the addresses belong to several. A mixin for the commands that ask every address. */
public final class ClusterChoice {
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);
    /** With a selection, the command fails unless a node shows its id in time. */
    private static final Duration SELECTING_TIMEOUT = Duration.ofSeconds(10);

    @Option(names = "--cluster-id", paramLabel = "HEX", converter = Hexadecimal.class,
        description = "heed only the nodes of this cluster, where the addresses belong to several")
    private Long selected;

    /** Returns the selected id as a status shows it. */
    public Optional<String> id() {
        return Optional.ofNullable(selected).map(Long::toHexString);
    }

    /** Returns how long a snapshot or a backup waits for the cluster id of a silent address. */
    public Duration timeoutWithin(Duration ofCommand) {
        return Collections.min(List.of(ofCommand, selected == null ? SHORT_TIMEOUT : SELECTING_TIMEOUT));
    }

    /** Drops the answers that name another cluster than the selected one. */
    public List<StatusAnswer> filter(List<StatusAnswer> answers) {
        return id().map(id -> answers.stream().filter(answer -> Clusters.idOf(answer).orElse(id).equals(id)).toList())
            .orElse(answers);
    }

    /**
     * Returns the addresses at which to take snapshots. A snapshot harms no cluster, so a second one only draws a
     * warning, and silent addresses stay in the list.
     */
    public List<String> forSnapshots(List<String> addresses, Clusters found, Consumer<String> messages) {
        conflict(found).ifPresent(line -> messages.accept("warning: " + line));
        if (selected == null) {
            return addresses;
        }
        final Set<String> ours = requireSelected(found);
        leftOut(found).ifPresent(messages);
        return addresses.stream().filter(address -> ours.contains(address) || !found.contains(address)).toList();
    }

    /**
     * Returns the addresses that a backup may ask, or throws if it is unclear which cluster is meant. With a selection,
     * those are only the ones that have shown its id.
     *
     * @param at the node to take the backup from, which {@code found} covers too
     */
    public List<String> forBackup(List<String> addresses, Optional<String> at, Clusters found,
                                  Consumer<String> messages) {
        conflict(found).ifPresent(line -> {
            throw new RaftException("nothing was saved, since " + line);
        });
        if (selected == null) {
            return addresses;
        }
        final Set<String> ours = requireSelected(found);
        if (at.isPresent() && !ours.contains(at.get())) {
            throw new AdminException("--at " + at.get() + " does not answer for cluster " + id().orElseThrow()
                + "; name one of " + String.join(",", ours), found.contains(at.get()));
        }
        leftOut(found).ifPresent(messages);
        return List.copyOf(ours);
    }

    private Optional<String> conflict(Clusters found) {
        return id().map(found::conflictWithin).orElseGet(found::conflict);
    }

    private Set<String> requireSelected(Clusters found) {
        final Set<String> ours = found.addresses().get(id().orElseThrow());
        if (ours == null) {
            throw new AdminException(silence() + leftOut(found).map(line -> "; " + line).orElse(""), false);
        }
        return ours;
    }

    String silence() {
        return "no node " + id().map(id -> "of cluster " + id + " ").orElse("") + "answers";
    }

    /** Returns a line that names the clusters beside the selected one. */
    Optional<String> leftOut(Clusters found) {
        return id().map(found::without).filter(others -> !others.addresses().isEmpty())
            .map(others -> "--cluster-id leaves out " + others.describe());
    }
}
