package io.balsa.cli;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;

/**
 * Holds which clusters have answered at a list of addresses.
 *
 * @param addresses by hexadecimal cluster id, in the order of the answers
 */
public record Clusters(Map<String, Set<String>> addresses) {
    /** Groups the answers that name a cluster. */
    public static Clusters of(List<StatusAnswer> answers) {
        final Map<String, Set<String>> addresses = new LinkedHashMap<>();
        for (final StatusAnswer answer : answers) {
            if (answer instanceof StatusAnswer.Answered answered) {
                idOf(answer).ifPresent(
                    id -> addresses.computeIfAbsent(id, any -> new LinkedHashSet<>()).add(answered.address()));
            }
        }
        return new Clusters(addresses);
    }

    static Optional<String> idOf(StatusAnswer answer) {
        return answer.status().map(NodeStatus::clusterId);
    }

    /** Returns a line with all ids, their addresses and the cure, if there is more than one cluster. */
    public Optional<String> conflict() {
        return addresses.size() < 2 ? Optional.empty() : Optional.of("the addresses belong to " + addresses.size()
            + " clusters: " + describe() + "; name the nodes of one, or select it with --cluster-id");
    }

    Clusters without(String id) {
        final Map<String, Set<String>> others = new LinkedHashMap<>(addresses);
        others.remove(id);
        return new Clusters(others);
    }

    boolean contains(String address) {
        return addresses.values().stream().anyMatch(its -> its.contains(address));
    }

    String describe() {
        return addresses.entrySet().stream()
            .map(cluster -> "cluster " + cluster.getKey() + " at " + String.join(",", cluster.getValue()))
            .collect(Collectors.joining(" and "));
    }
}
