package io.balsa.cli;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

import io.balsa.admin.Json;
import io.balsa.admin.NodeStatus;
import io.balsa.admin.StatusAnswer;

/**
 * Holds which clusters have answered at a list of addresses.
 *
 * @param addresses by hexadecimal cluster id, in the order of the answers
 * @param foundings by address, where the answer names one. They tell groups apart that have the same cluster id
 */
public record Clusters(Map<String, Set<String>> addresses, Map<String, String> foundings) {
    /** Holds the field that the status of an embedded group's member adds. */
    private record Origin(String founding) {
    }

    /** Groups the answers that name a cluster. */
    public static Clusters of(List<StatusAnswer> answers) {
        final Map<String, Set<String>> addresses = new LinkedHashMap<>();
        final Map<String, String> foundings = new LinkedHashMap<>();
        for (final StatusAnswer answer : answers) {
            if (answer instanceof StatusAnswer.Answered answered) {
                idOf(answer).ifPresent(
                    id -> addresses.computeIfAbsent(id, any -> new LinkedHashSet<>()).add(answered.address()));
                Optional.ofNullable(Json.read(answered.json(), Origin.class).founding())
                    .ifPresent(founding -> foundings.put(answered.address(), founding));
            }
        }
        return new Clusters(addresses, foundings);
    }

    static Optional<String> idOf(StatusAnswer answer) {
        return answer.status().map(NodeStatus::clusterId);
    }

    /** Returns a line with all ids, their addresses and the cure, if there is more than one cluster. */
    public Optional<String> conflict() {
        if (addresses.size() < 2) {
            return addresses.keySet().stream().findFirst().flatMap(this::conflictWithin);
        }
        return Optional.of("the addresses belong to " + addresses.size()
            + " clusters: " + describe() + "; name the nodes of one, or select it with --cluster-id");
    }

    /** Returns such a line if groups that were founded separately share this id. */
    Optional<String> conflictWithin(String id) {
        final Map<String, String> groups = addresses.getOrDefault(id, Set.of()).stream().filter(foundings::containsKey)
            .collect(Collectors.groupingBy(foundings::get, LinkedHashMap::new, Collectors.joining(",")));
        return groups.size() < 2 ? Optional.empty() : Optional.of("the addresses belong to " + groups.size()
            + " groups that were founded separately as cluster " + id + ": at "
            + String.join(" and at ", groups.values()) + "; name the nodes of one");
    }

    Clusters without(String id) {
        final Map<String, Set<String>> others = new LinkedHashMap<>(addresses);
        others.remove(id);
        return new Clusters(others, foundings);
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
