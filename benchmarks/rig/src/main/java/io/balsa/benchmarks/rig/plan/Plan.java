package io.balsa.benchmarks.rig.plan;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.balsa.benchmarks.hosts.Link;
import io.balsa.benchmarks.rig.peers.Contender;
import io.balsa.benchmarks.rig.peers.Layout;
import io.balsa.benchmarks.rig.peers.MapKind;
import org.agrona.SystemUtil;

/**
 * What to measure, as the command line says it.
 *
 * @param systems     which systems and floors
 * @param outstanding how many operations are kept under way, one after the other
 * @param sizes       command lengths in bytes
 * @param layouts     where the nodes run
 * @param durable     true: every commit forced to disk on a majority; false: in the memory of a majority
 * @param rates       open loop, operations a second
 * @param reads       whether linearizable reads are measured as well
 * @param writesOnly  whether reads, PING and idle time are left out, also at the sockets
 * @param kills       how often the leader is killed; 0: never
 * @param killed      the systems whose leaders are killed, of those that are measured
 * @param shortTimeouts whether the groups of those kills have short election timeouts, or their defaults
 * @param repeats     how often each system is started anew; between hosts, how often each figure is taken
 * @param rounds      how many turns each load has in one start
 * @param warmNs      the shortest warm-up; three times that where the nodes are processes, which warm up apart
 * @param warmCapNs   the time after which a warm-up ends although the system is not steady; likewise
 * @param measureNs   how long each figure is measured
 * @param rateNs      how long each open loop is measured, in all its turns together
 * @param snapshotsNs the times between the snapshots of a node, each for its own open loops; 0: none are asked for
 * @param trimNs      the same for all writes, with the log dropped behind each snapshot; 0: the logs may grow
 * @param from        the files of earlier runs, which are reported together instead of measuring
 * @param dir         where the nodes' data goes
 * @param out         where the results go: this with an ending
 * @param jvmOptions  more options for the measured JVMs
 * @param hosts       the options of the layout hosts
 * @param mtu         the MTU of each start's {@code OwnNetwork}; 0: the nodes use the computer's loopback
 * @param retries     how often a distrusted sample is repeated at most
 * @param batchNs     the batch interval of {@link Contender#BATCHED}
 * @param baselines   other checkouts, see {@link Build}
 * @param syscalls    whether a further turn of each closed loop counts system calls
 * @param emulations  what is emulated while the writes are measured, one after the other; all have the same disks
 * @param keys        the size of the typed systems' state, which is updated at random; 0: the small map of all systems
 * @param maps        how that state is kept; each gets its own start of each system
 * @param records     whether that state has a record for each key, in place of a number
 * @param burst       how many operations of an open loop are due at the same moment
 */
public record Plan(List<Contender> systems, List<Integer> outstanding, List<Integer> sizes, List<Layout> layouts,
                   List<Boolean> durable, List<Integer> rates, boolean reads, boolean writesOnly, int kills,
                   List<Contender> killed, boolean shortTimeouts, int repeats, int rounds, long warmNs, long warmCapNs,
                   long measureNs, long rateNs, List<Long> snapshotsNs, long trimNs, List<Path> from, Path dir,
                   Path out, List<String> jvmOptions, HostsPlan hosts, int mtu, int retries, long batchNs,
                   List<Path> baselines, boolean syscalls, List<Emulation> emulations, int keys, List<MapKind> maps,
                   boolean records, int burst) {
    /** A sample is distrusted when other processes and the hypervisor together took more. */
    public static final double MAX_FOREIGN_CORES = 0.3;

    /** Parses the options of a comparison, or throws an {@link IllegalArgumentException} of one line. */
    public static Plan parse(List<String> args) {
        final PlanOptions options = new PlanOptions();
        return options.plan(OptionParser.parse(options, args));
    }

    /** Of one process: this system alone, in this layout and durability. */
    public static List<String> narrowed(List<String> args, Contender system, Layout layout, boolean forced) {
        final List<String> all = new ArrayList<>(args);
        all.addAll(List.of("--systems", system.toString(), "--layout", layout.toString(), "--durability",
            durability(forced)));
        return all;
    }

    public static String durability(boolean forced) {
        return forced ? "forced" : "memory";
    }

    /** Returns the heap of each measured JVM: the last {@code -Xmx} of {@code --jvm}, or else 1 GiB. */
    public long heapBytes() {
        return jvmOptions.reversed().stream().filter(option -> option.matches("-Xmx[0-9]{1,12}[kmgKMG]?")).findFirst()
            .map(option -> SystemUtil.parseSize("-Xmx", option.substring("-Xmx".length()))).orElse(1L << 30);
    }

    public Layout layout() {
        return layouts.getFirst();
    }

    public boolean forced() {
        return durable.getFirst();
    }

    public long warmNs(Layout layout) {
        return layout == Layout.JVM ? warmNs : 3 * warmNs;
    }

    /** Returns whether the open loops are to measure a young JVM, before any other load. */
    public boolean startsCold() {
        return warmCapNs == 0;
    }

    public long warmCapNs(Layout layout) {
        return layout == Layout.JVM ? warmCapNs : 3 * warmCapNs;
    }

    /** Returns what is emulated during starts, warm-ups and reads. */
    public Emulation calm() {
        return emulations.getFirst().calm();
    }

    /** Returns how long an open loop runs before it is measured for {@code ns}. The watch starts meanwhile. */
    public static long rateSettleNs(long ns) {
        return Math.max(ns / 12, TimeUnit.MILLISECONDS.toNanos(150));
    }

    /** A median needs fewer writes than a rate does, and a 99th percentile needs more. */
    public long measureNs(Trial trial) {
        return switch (trial) {
            case SMALL, LARGE -> measureNs / 3;
            case PIPELINED, SNAPSHOT -> measureNs;
            case DOWN -> 2 * measureNs;
        };
    }

    /** How long a load runs before it is measured; windows grow with each round trip. */
    public long settleNs(Trial trial, Link link) {
        return measureNs / 4 + (trial == Trial.PIPELINED ? 20 * link.roundTripNs() : 0);
    }
}
