package io.balsa.benchmarks.rig.peers;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Says how each system drops its log under {@code --trim}. */
public final class Trimming {
    /** Names the seconds between the snapshots of a node; only the cells of a trimming run have it. */
    public static final String FIGURE = "trimSeconds";

    private Trimming() {
    }

    /** Returns one line that names the means of each of these systems. */
    public static String line(List<Contender> systems, double seconds) {
        return systems.stream().map(system -> system.label() + ": " + of(system))
            .collect(Collectors.joining("; ", String.format(Locale.ROOT, "logs trimmed every %s s: ", seconds), ""));
    }

    private static String of(Contender system) {
        return switch (system) {
            case BALSA, TYPED, TYPEDCALLS, TYPEDZGC, STREAM, FOLLOWERSTREAM, SEALED, CALLS, BATCHED, CLIENT ->
                "keeps " + (BalsaMember.KEPT_BYTES >> 20) + " MiB";
            case JGROUPS, JGROUPSTYPED, JGROUPSZGC, JGROUPSSTREAM -> "cuts its one file at the commit index";
            case AERON -> "purges the archive's segments before the snapshot";
            case SOFAJRAFT -> "keeps the log since the last snapshot but one";
            case RATIS, RATISCLIENT -> "purges the segments that all members have committed";
            case ETCD -> String.format(Locale.ROOT, "cannot keep that pace, so it takes a snapshot every %,d entries, "
                + "and deletes files every 30 s", EtcdProgram.TRIM_ENTRIES);
            case REDIS, FOLLOWER, COUNTER, SCRIPT, FILES, MAPPED, UDP, TCP -> "not trimmed";
        };
    }
}
