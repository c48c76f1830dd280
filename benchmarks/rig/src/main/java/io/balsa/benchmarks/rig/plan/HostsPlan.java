package io.balsa.benchmarks.rig.plan;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.load.Subject;
import io.balsa.benchmarks.rig.peers.Contender;

/**
 * Holds the options of the layout hosts, and fits the loads to a link.
 *
 * @param links      the links, in the order in which they are measured
 * @param asked      what is measured; empty for the default
 * @param rmemMax    limits of socket buffers, or {@link #MACHINE}: the first for all systems, the others for Balsa
 * @param tcp        TCP's congestion control; empty for that of the computer
 * @param largeBytes the length of a large value; 0 to fit the link
 * @param stateBytes the length of a snapshot; 0 to fit the link
 */
public record HostsPlan(List<Link> links, List<Trial> asked, List<String> rmemMax, String tcp, int largeBytes,
                        int stateBytes) {
    /** Stands for the bypassed link, which gives the loopback figure. */
    public static final Link LOOPBACK = new Link("loopback", Long.MAX_VALUE, 0, 0, 0);
    /** Stands for the computer's own limit of socket buffers. */
    public static final String MACHINE = "machine";
    /** The length of the values that are pipelined, and that make up a snapshot. */
    public static final int VALUE_BYTES = 64_000;
    static final int MAX_LARGE_BYTES = 1_000_000;
    public static final int MAX_STATE_BYTES = 1000 * VALUE_BYTES;

    /** By default a member is down only on links that lose packets. */
    public List<Trial> trials(Link link) {
        return Arrays.stream(Trial.values())
            .filter(trial -> asked.isEmpty() ? trial != Trial.DOWN || link.loss() > 0 : asked.contains(trial)).toList();
    }

    public boolean has(Trial trial) {
        return links.stream().anyMatch(link -> trials(link).contains(trial));
    }

    /** Further limits of socket buffers repeat only Balsa's rates: the kernel sizes TCP's buffers regardless. */
    public boolean includes(Contender system, String limit, Trial trial) {
        return has(trial) && trial.appliesTo(system) && (limit.equals(rmemMax.getFirst())
            || (system.isBalsa() && (trial == Trial.PIPELINED || trial == Trial.SNAPSHOT)));
    }

    /** Returns the options that narrow the plan for each process of a system, one for each limit that it takes. */
    public List<List<String>> narrowed(Contender system) {
        final List<List<String>> processes = new ArrayList<>();
        for (String limit : rmemMax) {
            final String trials = Arrays.stream(Trial.values()).filter(trial -> includes(system, limit, trial))
                .map(Trial::toString).collect(Collectors.joining(","));
            if (!trials.isEmpty()) {
                processes.add(limit.equals(rmemMax.getFirst()) ? List.of("--rmem-max", limit)
                    : List.of("--rmem-max", limit, "--measures", trials));
            }
        }
        return processes;
    }

    /** By default what the link carries in 160 ms: 200 KB at 10 Mbit/s. */
    public int largeBytes(Link link) {
        return largeBytes > 0 ? largeBytes : (int) Math.min(MAX_LARGE_BYTES, link.bytesPerSecond() * 160 / 1000);
    }

    /** By default what the link carries in two seconds, in whole values. */
    public int stateBytes(Link link) {
        final int bytes = stateBytes > 0 ? stateBytes : (int) Math.min(MAX_STATE_BYTES, 2 * link.bytesPerSecond());
        return bytes - bytes % VALUE_BYTES;
    }

    /** Returns how many pipelined values keep the link busy for two round trips, and 80 ms of disks and pauses. */
    public static int outstanding(Link link) {
        final double bytes = link.bytesPerSecond() * (2 * link.roundTripNs() / 1e9 + 0.08);
        return Math.clamp(Math.round(bytes / (Subject.NODES - 1) / VALUE_BYTES), 4, 1024);
    }
}
