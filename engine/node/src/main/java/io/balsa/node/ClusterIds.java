package io.balsa.node;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.balsa.raft.spi.GroupId;

/**
 * Chooses a member's cluster id from what {@link BalsaNode#cluster} and {@link BalsaNode#clusterId} were given.
 *
 * @param ofName     follows from the name
 * @param given      was given as a number
 * @param isNameLast whether the name came after the number. Programs of that order have directories with the name's id
 */
record ClusterIds(OptionalLong ofName, OptionalLong given, boolean isNameLast) {
    static final ClusterIds NONE = new ClusterIds(OptionalLong.empty(), OptionalLong.empty(), false);

    ClusterIds withName(String name) {
        return new ClusterIds(OptionalLong.of(BalsaNode.idOf(name)), given, true);
    }

    /** Replaces the name's id by that of one of its generations. A given number still counts first. */
    ClusterIds withGeneration(GroupId group) {
        return new ClusterIds(OptionalLong.of(group.clusterId()), given, isNameLast);
    }

    ClusterIds withId(long id) {
        return new ClusterIds(ofName, OptionalLong.of(id), false);
    }

    /**
     * Returns the id that the directory must have; empty for any.
     *
     * @param stored   reads the id that the member has on disk
     * @param warnings takes one line when the number is passed over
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

    /** Reads an id as the tools print it. */
    static long parse(String printed) {
        if (!printed.matches("(0x)?\\p{XDigit}{1,16}")) {
            throw new IllegalArgumentException("clusterId: '" + printed + "' is no number of 1 to 16 hexadecimal "
                + "digits; copy it from where it was printed, and give a name to cluster");
        }
        return Long.parseUnsignedLong(printed.replace("0x", ""), 16);
    }
}
