package io.balsa.node;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.balsa.raft.shared.GroupId;

/**
 * Chooses a member's cluster id from what {@link BalsaNode#cluster} and {@link BalsaNode#clusterId} were given.
 *
 * @param ofName the id that is derived from the group's name; empty if no name was set
 * @param given the id that was set as a number; empty if none was
 * @param isNameLast whether the name was set after the number. Programs that call the setters in that order have
 *     directories with the id {@code ofName}
 */
record ClusterIds(OptionalLong ofName, OptionalLong given, boolean isNameLast) {
    static final ClusterIds NONE = new ClusterIds(OptionalLong.empty(), OptionalLong.empty(), false);

    ClusterIds withName(String name) {
        return new ClusterIds(OptionalLong.of(BalsaNode.idOf(name)), given, true);
    }

    ClusterIds withGeneration(GroupId group) {
        return new ClusterIds(OptionalLong.of(group.clusterId()), given, isNameLast);
    }

    ClusterIds withId(long id) {
        return new ClusterIds(ofName, OptionalLong.of(id), false);
    }

    /**
     * Returns the id that the directory must have, or empty if any is accepted. If the name was set last, {@code given}
     * counts only for a member that has that id already.
     *
     * @param stored reads the id that the member has on disk
     * @param warnings receives one line when {@code given} is ignored in favour of a different {@code ofName}
     */
    OptionalLong choose(Supplier<Optional<Long>> stored, Consumer<String> warnings) {
        if (given.isEmpty()) {
            return ofName;
        }
        if (!isNameLast || given.equals(ofName) || stored.get().equals(Optional.of(given.getAsLong()))) {
            return given;
        }
        warnings.accept("cluster was called after clusterId, and the directory is not of cluster "
            + Long.toHexString(given.getAsLong()) + ": the name's id " + Long.toHexString(ofName.getAsLong())
            + " counts. For a member of a restored group, call clusterId last; otherwise leave it out");
        return ofName;
    }

    static long parse(String printed) {
        if (!printed.matches("(0x)?\\p{XDigit}{1,16}")) {
            throw new IllegalArgumentException("clusterId: '" + printed + "' is no number of 1 to 16 hexadecimal "
                + "digits; copy it from where it was printed, and give a name to cluster");
        }
        return Long.parseUnsignedLong(printed.replace("0x", ""), 16);
    }
}
