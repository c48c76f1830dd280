package io.balsa.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.balsa.mmap.MmapStorage;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Finds the ids that an option of {@code N=VALUE} pairs names more than once. The parser keeps the last value. */
public final class RepeatedIds {
    private RepeatedIds() {
    }

    /** Throws {@link UsageException} if {@code option} of the parsed command repeats an id. */
    public static void refuse(CommandSpec command, String option) {
        describe(command.findOption(option)).ifPresent(fault -> {
            throw new UsageException(fault + "; name each member once, with an id of its own");
        });
    }

    /**
     * Refuses repeated {@code --members} for an empty directory, and warns of other repetitions. A member with data
     * must start, since its cluster may have been founded with the mistake.
     */
    public static void checkMember(CommandSpec command, Path dir, Consumer<String> warnings) {
        describe(command.findOption("--http-peers"))
            .ifPresent(fault -> warnings.accept(fault + ", and only the last counts; name each member once"));
        describe(command.findOption("--members")).ifPresent(fault -> {
            if (MmapStorage.isEmpty(dir)) {
                refuse(command, "--members");
            }
            warnings.accept(fault + ", and only the last counts, so the cluster may lack a member; name those that "
                + "'member list' shows, and add a missing one with --join");
        });
    }

    private static Optional<String> describe(OptionSpec option) {
        final SortedMap<Integer, List<String>> values = new TreeMap<>();
        for (final String given : option.originalStringValues()) {
            final List<String> pairs =
                option.splitRegex().isEmpty() ? List.of(given) : List.of(given.split(option.splitRegex()));
            for (final String pair : pairs) {
                final String[] idAndValue = pair.split("=", 2);
                values.computeIfAbsent(Integer.valueOf(idAndValue[0]), id -> new ArrayList<>()).add(idAndValue[1]);
            }
        }
        final String repeated = values.entrySet().stream().filter(id -> id.getValue().size() > 1)
            .map(id -> "id " + id.getKey() + " to " + String.join(" and ", id.getValue()))
            .collect(Collectors.joining(", and "));
        return repeated.isEmpty() ? Optional.empty() : Optional.of(option.longestName() + " gives " + repeated);
    }
}
