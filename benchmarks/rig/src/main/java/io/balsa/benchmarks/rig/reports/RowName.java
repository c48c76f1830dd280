package io.balsa.benchmarks.rig.reports;

import java.math.BigDecimal;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.MapKind;
import io.balsa.benchmarks.rig.plan.Build;
import io.balsa.benchmarks.rig.plan.Plan;

/**
 * Splits the name of a row, such as {@code typed/state-map+snapshots:10s@former}. A part after the system includes
 * its mark, and is empty unless the run compares several of its kind.
 */
public record RowName(String system, String map, String snapshots, String build) {
    private static final Pattern PARTS =
        Pattern.compile("([a-z]+)(/[a-z-]+)?(\\+snapshots:[0-9.]+s)?(" + Build.MARK + ".*)?");

    /** Returns the part that names one of the plan's maps. */
    public static String ofMap(Plan plan, MapKind kind) {
        return plan.maps().size() == 1 ? "" : "/" + kind;
    }

    /** Returns the part that names one of the plan's intervals between snapshots. */
    public static String ofSnapshots(Plan plan, long everyNs) {
        return plan.snapshotsNs().size() == 1 || everyNs == 0 ? ""
            : "+snapshots:" + BigDecimal.valueOf(everyNs, 9).stripTrailingZeros().toPlainString() + 's';
    }

    static RowName parse(String name) {
        final Matcher parts = PARTS.matcher(name);
        if (!parts.matches()) {
            throw new IllegalArgumentException("'" + name + "' names no row: give --from the files that the rig wrote");
        }
        return new RowName(parts.group(1), Objects.toString(parts.group(2), ""), Objects.toString(parts.group(3), ""),
            Objects.toString(parts.group(4), ""));
    }

    /** Returns all that follows the system. */
    String suffix() {
        return map + snapshots + build;
    }

    /** Tells whether a report gives the ratio of this row to the other. */
    boolean isComparedWith(RowName other) {
        if (!snapshots.equals(other.snapshots)) {
            return other.equals(new RowName(system, map, "", build));
        }
        if (!map.equals(other.map)) {
            return map.equals("/" + MapKind.STATE_MAP) && system.equals(other.system) && build.equals(other.build);
        }
        if (system.equals(other.system)) {
            return build.isEmpty() && !other.build.isEmpty();
        }
        final Contender ours = Contender.named(system);
        final Contender theirs = Contender.named(other.system);
        if (theirs == Contender.TYPED && build.isEmpty() && other.build.isEmpty()) {
            return ours == Contender.TYPEDCALLS || ours == Contender.TYPEDZGC;
        }
        return ours.counterpart().filter(theirs::equals).isPresent();
    }
}
